import DomainAccounts
import DomainCore
import DomainPositions
import KVStore

/// Finds free associates for searches, in one snapshot. A *free* associate is online, and has no open offer, order or
/// due assignment. A search also asks those who have not accepted their engagement yet.
///
/// It walks the positions in memory, nearest first, and reads the records of only those users whom it passes. If the
/// nearest users are of no use and the organization is small, it reads the organization's associates instead. Either
/// way, it reads no user's records twice.
struct CandidateFinder {
    let snapshot: Snapshot
    private let positions: Positions
    private let debtLimit: Int64
    /// The users who were looked up. The value is nil for one who is not free, or not engaged there.
    private var known: [Member: FreeAssociate?] = [:]
    /// The free associates of small organizations. The value is nil for a large one.
    private var pools: [OrganizationID: [UserID]?] = [:]
    private var isInDebt: [UserID: Bool] = [:]
    private var isBlocked: [UserID: Bool] = [:]
    /// The requests that are assigned to each associate.
    private var assigned: [UserID: [DispatchRequest]] = [:]
    private var taken: Set<UserID> = []

    private static let firstBatch = 32
    /// Each user takes two keys of a read.
    private static let maxBatch = 500
    private static let maxPool = 500

    struct Candidate {
        let user: UserID
        let meters: Double
        var lastOrderAt: Instant?

        /// The distance in steps of ``MatchingLimits/bandMeters``. Candidates in one band count as equally near.
        var band: Int { Int(meters / MatchingLimits.bandMeters) }
    }

    private struct Member: Hashable {
        let user: UserID
        let organization: OrganizationID
    }

    private struct FreeAssociate {
        let engagement: Engagement
        let qualification: Qualification
        let associate: Associate
    }

    init(_ snapshot: Snapshot, _ positions: Positions, debtLimit: Int) {
        self.snapshot = snapshot
        self.positions = positions
        self.debtLimit = Int64(debtLimit)
    }

    /// The number of users whose records have been read.
    var readCount: Int { known.count }

    /// Keeps an associate from being found again.
    mutating func take(_ user: UserID) { taken.insert(user) }

    /// Returns the associate to ask next: by distance band, rating, time without an order, and id. If no available
    /// associate is left unasked, those who let their offer expire take turns.
    mutating func best(for search: AssociateSearch) async throws -> Candidate? {
        var walk = walk(for: search)
        while let band = try await nextBand(of: &walk, search.firstRound) {
            for candidate in try await ranked(band) where try await mayWork(candidate.user, on: search) {
                return candidate
            }
        }
        return try await first(of: search.missed, for: search)
    }

    /// Returns up to `limit` free associates whose availability may be shown, nearest first.
    mutating func nearest(for search: AssociateSearch, limit: Int) async throws -> [Candidate] {
        var walk = walk(for: search)
        var found: [Candidate] = []
        while let band = try await nextBand(of: &walk, search) {
            for candidate in band {
                guard let free = known[Member(user: candidate.user, organization: search.organization)] ?? nil,
                    let shown = free.engagement.discloseAvailability(candidate),
                    try await mayWork(candidate.user, on: search)
                else { continue }
                found.append(shown)
                if found.count == limit { return found }
            }
        }
        return found
    }

    /// Returns whether a search could ask an associate now.
    mutating func mayAsk(_ user: UserID, for search: AssociateSearch) async throws -> Bool {
        try await first(of: [user], for: search) != nil
    }

    private mutating func first(of users: [UserID], for search: AssociateSearch) async throws -> Candidate? {
        let near = users.compactMap { locate($0, for: search) }
        if near.isEmpty { return nil }
        for candidate in try await qualified(near, for: search) where try await mayWork(candidate.user, on: search) {
            return candidate
        }
        return nil
    }

    // MARK: Walking

    private struct Walk {
        private var rest: AnyIterator<Candidate>
        /// The nearest user who has not been looked at.
        private(set) var ahead: Candidate?
        /// Qualified associates who have not been returned, nearest first.
        var found: [Candidate] = []
        var batchSize = CandidateFinder.firstBatch
        /// Whether the walk covers only a small organization's own associates instead of all users nearby.
        var isOfPool = false

        init(_ users: some Sequence<Candidate>) {
            rest = AnyIterator(users.makeIterator())
            ahead = rest.next()
        }

        /// Whether a user who has not been looked at may belong to the nearest band.
        var needsMore: Bool { ahead.map { $0.band <= (found.first?.band ?? .max) } ?? false }

        mutating func takeBatch() -> [Candidate] {
            var batch: [Candidate] = []
            while batch.count < batchSize, needsMore, let next = ahead {
                batch.append(next)
                ahead = rest.next()
            }
            batchSize = min(4 * batchSize, CandidateFinder.maxBatch)
            return batch
        }
    }

    private func walk(for search: AssociateSearch) -> Walk {
        if let pool = pools[search.organization] ?? nil { return walk(through: pool, for: search, from: nil) }
        let users = positions.nearest(to: search.place, withinMeters: Double(search.meters))
        return Walk(users.lazy.map { Candidate(user: $0.user, meters: $0.distanceMeters) })
    }

    private func walk(through pool: [UserID], for search: AssociateSearch, from start: Candidate?) -> Walk {
        let order = { (a: Candidate, b: Candidate) in (a.meters, a.user) < (b.meters, b.user) }
        let near = pool.compactMap { locate($0, for: search) }.filter { user in start.map { !order(user, $0) } ?? true }
        var walk = Walk(near.sorted(by: order))
        walk.isOfPool = true
        return walk
    }

    /// Returns all qualified associates of the nearest band that has any, or nil at the end of the walk.
    private mutating func nextBand(of walk: inout Walk, _ search: AssociateSearch) async throws -> [Candidate]? {
        while walk.needsMore {
            let batch = walk.takeBatch()
            walk.found += try await qualified(batch, for: search)
            guard walk.found.isEmpty, !walk.isOfPool, let ahead = walk.ahead,
                let pool = try await pool(of: search.organization)
            else { continue }
            walk = self.walk(through: pool, for: search, from: ahead)
        }
        guard let nearest = walk.found.first?.band else { return nil }
        let band = Array(walk.found.prefix { $0.band == nearest })
        walk.found.removeFirst(band.count)
        return band
    }

    private func locate(_ user: UserID, for search: AssociateSearch) -> Candidate? {
        guard let meters = positions.position(of: user)?.point.distanceMeters(to: search.place) else { return nil }
        return meters <= Double(search.meters) ? Candidate(user: user, meters: meters) : nil
    }

    // MARK: Records

    private mutating func qualified(_ users: [Candidate], for search: AssociateSearch) async throws -> [Candidate] {
        let open = users.filter { !taken.contains($0.user) && search.mayAsk($0.user) }
        try await load(open.map(\.user), of: search.organization)
        return open.compactMap { candidate in
            guard let free = known[Member(user: candidate.user, organization: search.organization)] ?? nil,
                free.qualification.covers(search)
            else { return nil }
            return Candidate(user: candidate.user, meters: candidate.meters, lastOrderAt: free.associate.lastOrderAt)
        }
    }

    private mutating func load(_ users: [UserID], of organization: OrganizationID) async throws {
        let missing = users.map { Member(user: $0, organization: organization) }.filter { known[$0] == nil }
        let keys = missing.flatMap {
            [MatchingKeys.associate($0.user), MatchingKeys.engagement(of: $0.user, in: organization)]
        }
        let entries = try await snapshot.entries(at: keys)
        for (member, index) in zip(missing, stride(from: 0, to: keys.count, by: 2)) {
            known.updateValue(nil, forKey: member)
            guard let first = entries[index], let second = entries[index + 1] else { continue }
            let associate = try Stored<Associate>(first, at: keys[index].bytes).record
            guard associate.isFree else { continue }
            let engagement = try Stored<Engagement>(second, at: keys[index + 1].bytes).record
            known[member] = FreeAssociate(
                engagement: engagement,
                qualification: Qualification(engagement),
                associate: associate
            )
        }
    }

    private mutating func pool(of organization: OrganizationID) async throws -> [UserID]? {
        if let pool = pools[organization] { return pool }
        let list = MatchingKeys.associates(of: organization)
        let page: Page<Stored<MatchingEntry>> = try await snapshot.records(
            under: list,
            PageRequest(limit: Self.maxPool)
        )
        var pool: [UserID]?
        if page.next == nil {
            let reachable = page.items.map { UserID($0.record.id) }.filter { positions.position(of: $0) != nil }
            try await load(reachable, of: organization)
            pool = reachable.filter { (known[Member(user: $0, organization: organization)] ?? nil) != nil }
        }
        pools.updateValue(pool, forKey: organization)
        return pool
    }

    private func ranked(_ band: [Candidate]) async throws -> [Candidate] {
        guard band.count > 1 else { return band }
        let ratings = try await snapshot.ratings(of: band.map(\.user), as: .associate)
        let ranks = zip(band, ratings).map { candidate, rating in
            let mean = rating.mean ?? MatchingLimits.defaultRating
            return (key: (-mean, candidate.lastOrderAt?.milliseconds ?? 0, candidate.user), candidate: candidate)
        }
        return ranks.sorted { $0.key < $1.key }.map(\.candidate)
    }

    private mutating func mayWork(_ user: UserID, on search: AssociateSearch) async throws -> Bool {
        if try await owesTooMuch(user) { return false }
        if try await isBooked(user, during: search) { return false }
        if isBlocked[user] == nil { isBlocked[user] = try await snapshot.isBlocked(user) }
        return isBlocked[user] == false
    }

    /// Reads the search's request only for an associate who has assignments.
    private mutating func isBooked(_ user: UserID, during search: AssociateSearch) async throws -> Bool {
        guard let free = known[Member(user: user, organization: search.organization)] ?? nil,
            !free.associate.assignments.isEmpty
        else { return false }
        if assigned[user] == nil { assigned[user] = try await snapshot.assignedRequests(of: free.associate) }
        return try await period(of: search)?.isTaken(by: assigned[user] ?? [], at: snapshot.timestamp.instant) ?? false
    }

    private func period(of search: AssociateSearch) async throws -> WorkPeriod? {
        let now = snapshot.timestamp.instant
        if let minutes = search.minutes { return WorkPeriod(neededAt: now, minutes: minutes, at: now) }
        let request = try await snapshot.dispatchRequest(DispatchRequestID(search.request))
        return request.map { WorkPeriod(of: $0.record, at: now) }
    }

    /// The limit applies to each currency separately.
    private mutating func owesTooMuch(_ user: UserID) async throws -> Bool {
        if let result = isInDebt[user] { return result }
        let limit = debtLimit
        let result = try await snapshot.associateBalances(of: user).contains { $0.amount < -limit }
        isInDebt[user] = result
        return result
    }
}
