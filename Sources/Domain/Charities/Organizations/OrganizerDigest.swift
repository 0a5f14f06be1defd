import DomainAccounts
import DomainCalendar
import DomainCore
import DomainEvents
import DomainNotifications
import KVStore

/// The income that the next notification of one frequency will report. While `sums` is not empty, an
/// ``OrganizerDigest`` job is scheduled.
struct PendingDigest: Record {
    var sums: [OrganizerNews.Sum] = []
    var lastSent: Instant?
    var unknownFields = UnknownFields()

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) {
        sums = try reader.records(1)
        lastSent = try reader.instant(ifPresent: 2)
    }

    func write(to writer: inout RecordWriter) {
        writer.records(1, sums)
        writer.instant(2, lastSent)
    }

    static func key(_ organization: OrganizationID, _ frequency: AlertFrequency) -> DomainKey {
        OrganizerNews.key(organization, UInt8(frequency.rawValue))
    }
}

/// Notifies the managers who chose one frequency of the gifts and ticket orders since their last notification. Owners
/// count as managers. One who has not chosen gets `often` if the organization has a profile, and otherwise nothing. The
/// sums include no offline gifts, and refunds are not subtracted.
struct OrganizerDigest: Job {
    static let kind = JobKind(139, "organizer-digest")
    let organization: OrganizationID
    let frequency: AlertFrequency
    var subject: UInt64 { organization.rawValue }
    var revision: UInt64 { frequency.rawValue }
    var unknownFields = UnknownFields()

    /// The least time between two notifications of the frequency `often`.
    private static let pause = Duration.minutes(15)
    private static let dailyHour = 7
    /// The most events that a notification lists. The notification's count covers all events.
    private static let listedEvents = 20
    /// The most sums in a ``PendingDigest``, which bounds its size. An event has one sum for its gifts and one for its
    /// tickets, and sums beyond the limit are not reported.
    private static let sumLimit = 2_000

    init(_ organization: OrganizationID, _ frequency: AlertFrequency) {
        self.organization = organization
        self.frequency = frequency
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        frequency = try reader.choice(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.choice(2, frequency)
    }

    /// Returns the handler that adds new income to the pending digests.
    static func collector() -> JobHandler {
        JobHandler.together(OrganizerNews.self) { jobs, group in
            { txn in
                for organization in Set(jobs.map(\.organization)).sorted() {
                    let sums = jobs.filter { $0.organization == organization }.flatMap(\.sums)
                    for frequency in [AlertFrequency.often, .daily] {
                        try await OrganizerDigest(organization, frequency).add(sums, at: group.now, txn)
                    }
                }
            }
        }
        .reading(OrganizerNews.self) {
            [PendingDigest.key($0.organization, .often), PendingDigest.key($0.organization, .daily)]
        }
        .sharingCommits()
    }

    private func add(_ sums: [OrganizerNews.Sum], at now: Instant, _ txn: Transaction) async throws {
        let key = PendingDigest.key(organization, frequency)
        var pending = try await txn.record(PendingDigest.self, at: key)?.record ?? PendingDigest()
        if pending.sums.isEmpty {
            try await txn.schedule(self, at: Home(of: organization), due: due(after: pending.lastSent, now, txn))
        }
        for sum in sums { sum.add(to: &pending.sums) }
        pending.sums = Array(pending.sums.prefix(Self.sumLimit))
        txn.put(pending, at: key)
    }

    private func due(after last: Instant?, _ now: Instant, _ txn: Transaction) async throws -> Instant {
        guard frequency == .daily else { return max(now, last?.advanced(by: Self.pause) ?? now) }
        let profile = try await txn.profile(of: organization)
        let zone = NamedTimeZone(storedOrUTC: profile?.timeZone)
        let today = LocalDateTime(zone.date(at: now), hour: Self.dailyHour)
        return zone.instant(of: zone.instant(of: today) > now ? today : today.adding(days: 1))
    }

    /// Returns the handler that sends a pending digest and empties it, even if no manager has chosen its frequency.
    static func sender() -> JobHandler {
        JobHandler.commit(OrganizerDigest.self) { job, run in
            let recipients = try await job.recipients(run.snapshot)
            let revisions = try await run.mint(2)
            return { txn in
                let key = PendingDigest.key(job.organization, job.frequency)
                guard var pending = try await txn.record(PendingDigest.self, at: key)?.record else { return }
                for (isSale, revision) in zip([false, true], revisions) {
                    let sums = pending.sums.filter { $0.isSale == isSale }
                    if sums.isEmpty || recipients.isEmpty { continue }
                    try await txn.notify(
                        recipients,
                        isSale ? Notices.newSales : Notices.newGifts,
                        about: NoticeSubject("organization-news", job.organization.rawValue),
                        facts: facts(of: sums, txn),
                        revision: revision,
                        at: run.now
                    )
                }
                pending.sums = []
                pending.lastSent = run.now
                txn.put(pending, at: key)
            }
        }
    }

    private func recipients(_ snapshot: Snapshot) async throws -> [UserID] {
        let managers = try await snapshot.staff(of: organization, atLeast: .manager).map(\.user)
        let standard = try await AlertFrequency.standard(of: organization, snapshot)
        let keys = managers.map { AlertChoice.key(of: $0, organization) }
        let chosen = try zip(keys, await snapshot.entries(at: keys)).map { key, entry in
            try entry.map { try Stored<AlertChoice>($0, at: key.bytes).record.frequency } ?? standard
        }
        return zip(managers, chosen).filter { $1 == frequency }.map(\.0)
    }

    /// Returns the notification's arguments. They name no donor, because an erasure would not find the name in other
    /// users' inboxes.
    private static func facts(of sums: [OrganizerNews.Sum], _ txn: Transaction) async throws -> [NoticeArgument] {
        let count: UInt64 = sums.reduce(0) { $0 + $1.count }
        var facts = [NoticeArgument("count", .text(String(count)))]
        for sum in sums.sorted(by: { ($1.count, $0.event) < ($0.count, $1.event) }).prefix(listedEvents) {
            let event = try await txn.event(sum.event)
            facts.append(NoticeArgument("events", .share(of: event?.details.name ?? sum.event.description, sum.money)))
        }
        return sums.count > listedEvents ? facts + [NoticeArgument("events", .text("…"))] : facts
    }
}
