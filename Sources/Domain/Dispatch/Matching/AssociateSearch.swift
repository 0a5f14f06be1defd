import DomainCore
import DomainPositions
import KVStore
import Synchronization  // impure: a briefly held lock around a hint, which only shortens scans

/// A searching request's entry in the ``SearchQueue``. It has all that choosing an associate depends on, except for the
/// time of the work.
struct AssociateSearch: Record, Hashable {
    let request: UInt64
    let createdAt: Instant
    let until: Instant
    /// False while an offer or an assignment is open, and once the search has made too many.
    let needsOffer: Bool
    let organization: OrganizationID
    let place: GeoPoint
    /// The radius of the search.
    let meters: Int
    /// The zone and the skills are folded: see ``Swift/String/searchable``.
    let zone: String
    let skills: [String]
    /// The users whom the search does not ask, unless they are also in ``missed``.
    let skipped: [UserID]
    /// See ``DispatchRequest/missed``.
    private(set) var missed: [UserID] = []
    /// The expected length of the work, for a search that has no request. It is not stored.
    private(set) var minutes: Int?
    var unknownFields = UnknownFields()

    /// Returns nil unless the request is searching.
    init?(_ request: DispatchRequest) {
        guard request.status == .searching, let place = request.details.place else { return nil }
        self.request = request.id.rawValue
        createdAt = request.createdAt
        until = request.searchUntil
        needsOffer = request.isWaiting && request.asked.count < MatchingLimits.offersPerSearch
        organization = request.terms.organization
        self.place = place
        meters = request.terms.rules.searchMeters
        zone = request.terms.zone.searchable
        skills = request.requiredSkills.map(\.searchable)
        skipped = [request.requester] + request.excluded + request.asked + request.avoided
        missed = request.missed
    }

    /// The search that a request for a service would begin.
    init(
        for service: DispatchService,
        in zone: ServiceZone,
        at place: GeoPoint,
        minutes: Int?,
        by user: UserID,
        now: Instant
    ) {
        request = 0
        createdAt = now
        until = .latest
        needsOffer = true
        organization = service.organization
        self.place = place
        meters = service.details.terms.searchMeters
        self.zone = zone.name.searchable
        skills = service.details.skills.map(\.searchable)
        skipped = [user]
        self.minutes = minutes ?? service.details.terms.minimumMinutes
    }

    func isWaiting(at now: Instant) -> Bool { needsOffer && now < until }

    func mayAsk(_ user: UserID) -> Bool { !skipped.contains(user) || missed.contains(user) }

    /// The search among the associates who have had no offer yet.
    var firstRound: AssociateSearch {
        var search = self
        search.missed = []
        return search
    }

    func isOlder(than other: AssociateSearch) -> Bool { (createdAt, request) < (other.createdAt, other.request) }

    init(from reader: inout RecordReader) throws(RecordError) {
        request = try reader.number(1)
        createdAt = try reader.instant(2)
        until = try reader.instant(3)
        needsOffer = try reader.flag(4)
        organization = try reader.id(5)
        place = try reader.point(6)
        meters = Int(try reader.signed(7))
        zone = try reader.text(8)
        skills = try reader.texts(9)
        skipped = try reader.numbers(10).map { UserID($0) }
        missed = try reader.numbers(11).map { UserID($0) }
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, request)
        writer.instant(2, createdAt)
        writer.instant(3, until)
        writer.flag(4, needsOffer)
        writer.id(5, organization)
        writer.number(6, place.packed)
        writer.signed(7, Int64(meters))
        writer.text(8, zone)
        writer.texts(9, skills)
        writer.numbers(10, skipped.map(\.rawValue))
        writer.numbers(11, missed.map(\.rawValue))
    }
}

/// An engagement's skills and zones, folded for comparison.
struct Qualification {
    private let skills: Set<String>
    private let zones: Set<String>?

    init(_ engagement: Engagement) {
        skills = Set(engagement.skills.map(\.searchable))
        zones = engagement.zones.map { Set($0.map(\.searchable)) }
    }

    func covers(_ search: AssociateSearch) -> Bool { covers(zone: search.zone, skills: search.skills) }

    func covers(_ request: DispatchRequest) -> Bool {
        covers(zone: request.terms.zone.searchable, skills: request.requiredSkills.map(\.searchable))
    }

    private func covers(zone: String, skills required: [String]) -> Bool {
        (zones?.contains(zone) ?? true) && required.allSatisfy(skills.contains)
    }
}

/// Reads the searching requests of all organizations.
///
/// Entries are keyed by the start of their search, so finished searches leave their deleted keys at the front. The
/// queue remembers where the first live entry was, and later scans begin there.
final class SearchQueue: Sendable {
    /// No entry exists, or will be written, whose search began before this time, in milliseconds.
    private let floor = Mutex<UInt64>(0)

    /// Longer than a transaction may take: one that began earlier can no longer add an entry.
    private static let lagMilliseconds: UInt64 = 120_000
    private static let pageSize = PageRequest.limits.upperBound

    /// Returns the waiting requests among one page of entries, oldest first, and the cursor of the next page.
    func waiting(in snapshot: Snapshot, after cursor: [UInt8]?) async throws -> ([AssociateSearch], next: [UInt8]?) {
        let prefix = MatchingKeys.searches
        let start = cursor ?? prefix.place(of: prefix.appending(floor.withLock { $0 }).bytes)
        let request = PageRequest(limit: Self.pageSize, after: start)
        let page: Page<Stored<AssociateSearch>> = try await snapshot.records(under: prefix, request)
        let now = snapshot.timestamp.instant
        if cursor == nil {
            let first = (page.places.first ?? page.next)?.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
            let settled = now.milliseconds - min(now.milliseconds, Self.lagMilliseconds)
            floor.withLock { $0 = max($0, min(first ?? settled, settled)) }
        }
        let waiting = page.items.map(\.record).filter { $0.isWaiting(at: now) }
        return (waiting.sorted { $0.isOlder(than: $1) }, page.next)
    }
}
