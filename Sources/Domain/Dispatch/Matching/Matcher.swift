import DomainConfiguration
import DomainCore
import DomainPositions
import KVStore
import Synchronization  // impure: a briefly held lock around a count, which only sheds optional work

/// Makes offers.
///
/// Associates are chosen in a snapshot. The commit of an offer reads the request and the associate again, and skips
/// a pair that is no longer free, so any number of nodes may match at once. Two things start a round:
///
/// - A new request, a declined offer, a shift change or a dismissal is followed by ``follow(request:associate:)``.
/// - A request that begins to wait schedules a ``MatchingPass``, which repeats until no request waits.
struct Matcher: Sendable {
    let services: Services
    let settings: ClusterSettings
    let positions: Positions
    let policy: SecurityPolicy
    private let queue = SearchQueue()
    private let choosers = Choosers()

    /// The most attempts after an operation, if other nodes take the chosen associates first.
    private static let maxRounds = 3
    private static let offersPerOperation = 3
    private static let offersPerPass = 200
    /// The times after which an operation or a pass begins no further commit. An operation keeps its client waiting,
    /// and a pass delays the other jobs of its home.
    private static let operationBudget = Duration.seconds(1)
    private static let passBudget = Duration.seconds(3)

    init(_ registry: ServiceRegistry) {
        services = registry.services
        settings = registry[ClusterSettings.self]
        positions = registry[Positions.self]
        policy = registry[SecurityPolicy.self]
    }

    func finder(_ snapshot: Snapshot) -> CandidateFinder {
        CandidateFinder(snapshot, positions, debtLimit: settings[Setting.dispatchDebtLimit])
    }

    func isReachable(_ user: UserID) -> Bool { positions.position(of: user) != nil }

    // MARK: After an operation

    /// Makes the offers that a request and an associate are due. An error is dropped: the operation has committed, and
    /// the next pass makes up for it.
    func follow(request: DispatchRequestID? = nil, associate: UserID? = nil) async {
        guard choosers.enter() else { return }
        defer { choosers.leave() }
        let deadline = services.now.advanced(by: Self.operationBudget)
        for _ in 0..<Self.maxRounds {
            guard let pairs = try? await choose(request, associate),
                let made = try? await commit(pairs, until: deadline), made < pairs.count, services.now < deadline
            else { return }
        }
    }

    private func choose(_ id: DispatchRequestID?, _ associate: UserID?) async throws -> [MatchingRound.Pair] {
        let snapshot = try await services.database.snapshot()
        var round = MatchingRound(finder(snapshot), queue, limit: Self.offersPerOperation)
        if let id, let request = try await snapshot.dispatchRequest(id)?.record, let search = AssociateSearch(request),
            search.isWaiting(at: snapshot.timestamp.instant)
        {
            try await round.serve(search)
        }
        if let associate, isReachable(associate) { try await round.employ(associate) }
        return round.pairs
    }

    // MARK: Passes

    /// Jobs that are due together make one pass and have one successor, so their chains merge.
    var handler: JobHandler {
        JobHandler.together(MatchingPass.self) { jobs, group in
            guard let first = jobs.first, let next = try await pass(after: jobs.compactMap(\.after).first, group) else {
                return { _ in }
            }
            return { txn in try txn.schedule(first.continued(after: next.cursor), at: group.home, due: next.due) }
        }
    }

    /// Serves one page of the queue, and returns when and where to go on, or nil if no request waits.
    private func pass(after cursor: [UInt8]?, _ group: JobGroup) async throws -> (due: Instant, cursor: [UInt8]?)? {
        let (waiting, next) = try await queue.waiting(in: group.snapshot, after: cursor)
        var finder = finder(group.snapshot)
        var pairs: [MatchingRound.Pair] = []
        for search in waiting where pairs.count < Self.offersPerPass {
            guard let candidate = try await finder.best(for: search) else { continue }
            finder.take(candidate.user)
            pairs.append(MatchingRound.Pair(search, candidate))
        }
        let made = try await commit(pairs, until: services.now.advanced(by: Self.passBudget))
        if pairs.count == Self.offersPerPass, made > 0 { return (group.now, cursor) }
        if let next { return (group.now, next) }
        guard cursor != nil || made < waiting.count else { return nil }
        return (MatchingPass.tick(after: max(group.now, services.now)), nil)
    }

    // MARK: Committing

    /// Returns the number of offers made. Each has its own commit: under load, a longer transaction would conflict or
    /// time out every time, and no offer would be made.
    private func commit(_ pairs: [MatchingRound.Pair], until deadline: Instant) async throws -> Int {
        if pairs.isEmpty { return 0 }
        var made = 0
        for (id, pair) in zip(try await services.ids.mint(pairs.count), pairs) {
            if try await makeOffer(DispatchOfferID(id), pair) { made += 1 }
            if services.now >= deadline { break }
        }
        return made
    }

    private func makeOffer(_ id: DispatchOfferID, _ pair: MatchingRound.Pair) async throws -> Bool {
        do {
            return try await services.database.transact { txn in
                var editor = try await DispatchRequestEditor(pair.request, in: txn)
                try await editor.giveUpIfBarred()
                let isMade = try await editor.makeOffer(id, to: pair.user, meters: pair.meters)
                try await editor.save()
                return isMade
            }.value
        } catch TransactionError.conflict {
            return false
        }
    }
}

/// Counts the operations of a node that are choosing associates. In a burst they would all choose the same ones and
/// conflict, so those beyond the limit leave their request to the next pass.
private final class Choosers: Sendable {
    private static let limit = 4
    private let count = Mutex(0)

    func enter() -> Bool {
        count.withLock { count in
            guard count < Self.limit else { return false }
            count += 1
            return true
        }
    }

    func leave() { count.withLock { $0 -= 1 } }
}

/// Chooses associates for one request, and for the older requests that would lose an associate to it.
struct MatchingRound {
    private var finder: CandidateFinder
    private let queue: SearchQueue
    private let limit: Int
    /// Read once an associate has been found.
    private var waiting: [AssociateSearch]?
    /// The requests that have got an associate, or can get none.
    private var settled: Set<UInt64> = []
    private(set) var pairs: [Pair] = []

    struct Pair {
        let request: DispatchRequestID
        let user: UserID
        let meters: Int

        init(_ search: AssociateSearch, _ candidate: CandidateFinder.Candidate) {
            request = DispatchRequestID(search.request)
            user = candidate.user
            meters = Int(candidate.meters.rounded())
        }
    }

    init(_ finder: CandidateFinder, _ queue: SearchQueue, limit: Int) {
        self.finder = finder
        self.queue = queue
        self.limit = limit
    }

    mutating func serve(_ search: AssociateSearch) async throws {
        // Each request in the stack is older than those below it.
        var stack = [search]
        while let current = stack.last, pairs.count < limit {
            if let candidate = try await finder.best(for: current) {
                if let older = try await oldestRequest(for: candidate.user), older.isOlder(than: current) {
                    stack.append(older)
                    continue
                }
                finder.take(candidate.user)
                pairs.append(Pair(current, candidate))
            }
            settled.insert(current.request)
            stack.removeLast()
        }
    }

    /// Serves the waiting requests that could ask an associate, oldest first, until one of them has chosen that user.
    mutating func employ(_ user: UserID) async throws {
        while pairs.count < limit, let search = try await oldestRequest(for: user) { try await serve(search) }
    }

    /// Considers the oldest page of the queue, because the operation's client is waiting. The next pass serves all
    /// pages.
    private mutating func oldestRequest(for user: UserID) async throws -> AssociateSearch? {
        if waiting == nil { waiting = try await queue.waiting(in: finder.snapshot, after: nil).0 }
        for search in waiting ?? [] where !settled.contains(search.request) {
            if try await finder.mayAsk(user, for: search) { return search }
        }
        return nil
    }
}
