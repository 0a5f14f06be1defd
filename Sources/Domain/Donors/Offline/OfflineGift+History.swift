package import DomainCore
package import KVStore

/// A gift from before the first day of the books is *history*: it counts for its donor and its cause, but not as
/// income. A gift that is in a deposit is not history, whatever its date.
///
/// Such a gift stores the first day, and then has no line. Changing the first day rewrites the affected gifts like any
/// other correction, so stored sums and closed months need no rule of their own, and the books show a part of the
/// change while it runs. Readers could not filter by the first day instead, because the stored sums have only the
/// booking day.
extension OfflineGift {
    /// Whether what happened to the gift on a day is in the books.
    package func isBooked(on day: CalendarDate) -> Bool { historyBefore.map { $0 <= day } ?? true }

    /// Marks the gift as history if it is older than `firstDay`, and otherwise clears the mark. Nil clears it too.
    package mutating func observe(firstDay: CalendarDate?) { historyBefore = firstDay.flatMap { date < $0 ? $0 : nil } }

    /// Whether the two gifts differ in more than the first day of the books, the note and the reference.
    package func differsForDonor(from other: OfflineGift?) -> Bool {
        var same = self
        same.historyBefore = other?.historyBefore
        same.note = other?.note
        same.reference = other?.reference
        return same != other
    }
}

extension RecordView {
    package func firstDayOfBooks(of organization: OrganizationID) async throws -> CalendarDate? {
        try await record(ContactBook.self, at: DonorKeys.book(of: organization))?.record.firstDay
    }

    /// Whether the books' first day is after a day, or has ever been.
    package func firstDayOfBooks(of organization: OrganizationID, wasAfter day: CalendarDate) async throws -> Bool {
        let book = try await record(ContactBook.self, at: DonorKeys.book(of: organization))?.record
        return [book?.firstDay, book?.withdrawnFirstDay].compactMap { $0 }.contains { day < $0 }
    }
}

extension OfflineGifts {
    /// Sets the first day of the books for gifts that are added from now on. ``applyFirstDay(_:to:of:in:)`` applies the
    /// day to existing gifts.
    package func setFirstDay(_ day: CalendarDate?, of organization: OrganizationID, in txn: Transaction) async throws {
        let key = DonorKeys.book(of: organization)
        var book = try await txn.record(ContactBook.self, at: key)?.record ?? ContactBook()
        if let former = book.firstDay, day.map({ $0 < former }) ?? true {
            book.withdrawnFirstDay = max(former, book.withdrawnFirstDay ?? former)
        }
        book.firstDay = day
        txn.put(book, at: key)
    }

    /// Marks or unmarks the gifts as history. The caller checks permissions, and passes a day only for gifts that are
    /// in no deposit.
    package func applyFirstDay(
        _ firstDay: CalendarDate?,
        to ids: [OfflineGiftID],
        of organization: OrganizationID,
        in txn: Transaction
    ) async throws {
        let book = try await DonorBook(of: organization, in: txn, context)
        try await book.update(ids: ids) { $0.observe(firstDay: firstDay) }
        try await book.save()
    }
}

extension Snapshot {
    /// Returns false only if no gift of history to these events was refunded on or after a day since 1970. The stored
    /// sums cannot tell, because they omit the refunds of a gift that has bounced.
    package func mayHaveRefundedHistory(
        at events: [EventID],
        of organization: OrganizationID,
        from day: Int
    ) async throws -> Bool {
        guard try await isReadable(OfflineGift.byReturn) else { return true }
        let days = max(0, day)...Int(Int32.max)
        var isFound = false
        try await forEachPage(in: events.map { DonorKeys.returns(at: $0, of: organization, days: days) }) { entries in
            if isFound { return }
            let ids = Set(try entries.map { try DonorKeys.listed($0.key).gift }).sorted()
            let gifts = try await listedOfflineGifts(ids, of: organization)
            isFound = gifts.contains { $0.isHistory && !$0.refunds.isEmpty }
        }
        return isFound
    }

    /// Returns a page of all offline gifts, in the order of their ids.
    package func offlineGiftRecords(
        of organization: OrganizationID,
        _ page: PageRequest
    ) async throws -> Page<OfflineGift> {
        try await records(OfflineGift.self, under: DonorKeys.rows(.offlineGifts, of: organization), page).map(\.record)
    }
}
