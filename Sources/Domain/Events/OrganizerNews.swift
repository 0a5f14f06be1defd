package import DomainCore
import KVStore

/// Adds new gifts and ticket orders to the digests that an organization's team has yet to receive.
///
///     receipt jobs in all homes ──▶ one job per batch, in the organization's home ──▶ digest ──▶ notifications
///
/// The jobs are blind inserts and one worker adds them up, so a busy cause has no contended key.
package struct OrganizerNews: Job {
    package static let kind = JobKind(137, "organizer-news")
    package let organization: OrganizationID
    package private(set) var sums: [Sum] = []
    /// Stored only in the job's key.
    package private(set) var revision: UInt64 = 0
    package var subject: UInt64 { organization.rawValue }
    package var unknownFields = UnknownFields()

    /// The gifts, or the ticket orders, of one event.
    package struct Sum: Record, Hashable {
        package let event: EventID
        /// Whether this is a sum of ticket orders rather than of gifts.
        package let isSale: Bool
        package private(set) var count: UInt64 = 1
        package private(set) var money: Money
        package var unknownFields = UnknownFields()

        package init(gift money: Money, to event: EventID) {
            self.event = event
            isSale = false
            self.money = money
        }

        package init(sale money: Money, of event: EventID) {
            self.event = event
            isSale = true
            self.money = money
        }

        package init(from reader: inout RecordReader) throws(RecordError) {
            event = try reader.id(1)
            isSale = try reader.flag(2)
            count = try reader.number(3)
            money = try reader.money(4)
        }

        package func write(to writer: inout RecordWriter) {
            writer.id(1, event)
            writer.flag(2, isSale)
            writer.number(3, count)
            writer.money(4, money)
        }

        package func add(to sums: inout [Sum]) {
            guard let index = sums.firstIndex(where: { $0.event == event && $0.isSale == isSale }) else {
                return sums.append(self)
            }
            sums[index].count += count
            let amount = Int64(clamping: Int128(sums[index].money.amount) + Int128(money.amount))
            sums[index].money = Money(amount, money.currency)
        }
    }

    /// Exists once anybody in the organization may want the news. Without it, a gift costs no further write.
    package struct Subscription: Record {
        package var unknownFields = UnknownFields()

        package init() {}

        package init(from reader: inout RecordReader) {}

        package func write(to writer: inout RecordWriter) {}

        package static func key(_ organization: OrganizationID) -> DomainKey { OrganizerNews.key(organization, 0) }
    }

    package static func key(_ organization: OrganizationID, _ part: UInt8) -> DomainKey {
        DomainKey(.organizerNews, in: Bucket(of: organization)).appending(organization).appending(byte: part)
    }

    private init(_ organization: OrganizationID, revision: UInt64) {
        self.organization = organization
        self.revision = revision
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        sums = try reader.records(2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.records(2, sums)
    }

    /// Returns the writes that pass gifts and orders on to the organizations that have subscribed.
    package static func report(
        _ items: [(organization: OrganizationID, sum: Sum)],
        _ group: JobGroup
    ) async throws -> JobChanges {
        guard !items.isEmpty else { return { _ in } }
        let organizations = Set(items.map(\.organization)).sorted()
        let found = try await group.snapshot.entries(at: organizations.map(Subscription.key))
        let subscribers = zip(organizations, found).filter { $1 != nil }.map(\.0)
        if subscribers.isEmpty { return { _ in } }
        let revision = try await group.mint(1)[0]
        let jobs = subscribers.map { organization in
            var job = OrganizerNews(organization, revision: revision)
            for item in items where item.organization == organization { item.sum.add(to: &job.sums) }
            return job
        }
        return { txn in
            for job in jobs { try txn.schedule(job, at: Home(of: job.organization), due: group.now) }
        }
    }
}
