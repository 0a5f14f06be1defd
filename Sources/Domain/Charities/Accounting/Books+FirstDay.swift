import DomainAccounts
import DomainCalendar
package import DomainCore
package import DomainDonors
import DomainPayments
import KVStore

extension Books {
    package func firstDay() async throws -> CalendarDate? { try await snapshot().firstDayOfBooks(of: organization) }

    /// Sets the first day of the books. Older offline gifts become *history*, which the books omit, unless they are in
    /// a deposit. Nil returns all gifts to the books.
    ///
    /// The method rebooks the first gifts before it returns, and a ``Rebooking`` job rebooks the rest.
    package func setFirstDay(_ day: CalendarDate?, offlineGifts: OfflineGifts) async throws {
        let job = Rebooking(organization: organization, subject: try await services.ids.mint(1)[0])
        _ = try await services.database.transact { txn in
            try await authorizeChange(in: txn)
            let today = try await txn.bookZone(of: organization).date(at: txn.now())
            if let day, day.year < 1970 || day > today.adding(days: 1) {
                throw DomainError.invalid("/firstDay", "out-of-range", "must be a day from 1970 to today")
            }
            try await offlineGifts.setFirstDay(day, of: organization, in: txn)
            try txn.schedule(job, at: Home(of: organization), due: services.now)
            let action = ActivityAction("first-day-changed", "changed the first day of the books")
            try await services.recordActivity(action, by: user, for: organization, in: txn)
        }
        _ = try? await job.step(offlineGifts, services.database)
    }
}

/// Applies the books' first day to the gifts that were recorded before that day was set. Any step can be repeated.
struct Rebooking: Job {
    static let kind = JobKind(148, "books-first-day")
    /// A gift costs about ten operations, and four more for each block of sums that it touches.
    private static let giftsPerCommit = 20
    private static let giftsPerStep = 100

    let organization: OrganizationID
    let subject: UInt64
    var cursor: [UInt8]?
    var unknownFields = UnknownFields()

    static func handler(_ offlineGifts: OfflineGifts, _ services: Services) -> JobHandler {
        .commit(Self.self) { job, run in
            guard let cursor = try await job.step(offlineGifts, services.database) else { return { _ in } }
            let next = Self(organization: job.organization, subject: try await run.mint(1)[0], cursor: cursor)
            return { try $0.schedule(next, at: run.home, due: run.now) }
        }
    }

    /// - Returns: The cursor of the next step, or nil after the last gift.
    fileprivate func step(_ offlineGifts: OfflineGifts, _ database: Database) async throws -> [UInt8]? {
        let snapshot = try await database.snapshot()
        let firstDay = try await snapshot.firstDayOfBooks(of: organization)
        let request = PageRequest(limit: PageRequest.limits.upperBound, after: cursor)
        let page = try await snapshot.offlineGiftRecords(of: organization, request)
        let outdated = page.items.indices.filter { index in
            var gift = page.items[index]
            gift.observe(firstDay: firstDay)
            return gift.historyBefore != page.items[index].historyBefore
        }
        let taken = outdated.prefix(Self.giftsPerStep)
        for start in stride(from: 0, to: taken.count, by: Self.giftsPerCommit) {
            let ids = taken[start...].prefix(Self.giftsPerCommit).map { page.items[$0].id }
            _ = try await database.transact { txn in
                var free: [OfflineGiftID] = []
                for id in ids where try await txn.get(BookKeys.deposit(holding: id, of: organization).bytes) == nil {
                    free.append(id)
                }
                let current = try await txn.firstDayOfBooks(of: organization)
                try await offlineGifts.applyFirstDay(current, to: free, of: organization, in: txn)
            }
        }
        return taken.count < outdated.count ? taken.last.map { page.places[$0] } : page.next
    }
}

extension Rebooking {
    init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        subject = try reader.number(2)
        cursor = try reader.bytes(ifPresent: 3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.number(2, subject)
        writer.bytes(3, cursor)
    }
}
