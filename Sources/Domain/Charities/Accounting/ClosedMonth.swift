package import DomainCore
import KVStore

/// A *closing*, which closes all days after the previous closing up to the end of a month. The record never changes.
///
/// It holds everything that the export of those days depends on, apart from the lines.
///
/// A closed month must export the same bytes for ever. Ledger entries never change, and belong to a month by their
/// commit timestamps. Offline gifts are backdated, voided and removed, and names and time zones change. The closing
/// therefore stores the time zone, the events' names and the account codes, and a gift's lines are *copied on write*:
/// the transaction that changes a gift of a closed month stores its lines as a ``Booking``, and adds the difference on
/// the first open day. Lines name no person, so merging or erasing a donor changes no export.
///
/// Copying all lines at the closing would store the money twice, and need a job during which the month is half closed.
/// Refusing changes to closed months is not possible either, because a late cheque needs its true date on the receipt.
package struct ClosedMonth: DatedRecord, Hashable {
    package let lastDay: CalendarDate
    package let closedAt: Instant
    /// The last commit whose ledger entries belong to the closed days.
    let cutoff: Timestamp
    let zone: String
    let codes: BookLabels
    /// The names of the events that have lines.
    var causes = BookLabels()
    /// The closing balances of the carried accounts.
    package internal(set) var balances: [Balance] = []
    /// Whether the exports distinguish refunds of tickets from refunds of gifts. False if closed below feature level 5.
    var separatesRefunds = false
    /// Whether the month's page shows bounces apart from the payments that they reverse. False if closed below feature
    /// level 7.
    var separatesReversals = false
    package var unknownFields = UnknownFields()

    package struct Balance: Record, Hashable {
        package let account: BookAccount
        package let money: Money
        package var unknownFields = UnknownFields()

        init(_ account: BookAccount, _ money: Money) {
            self.account = account
            self.money = money
        }

        package init(from reader: inout RecordReader) throws(RecordError) {
            account = try reader.choice(1)
            money = try reader.money(2)
        }

        package func write(to writer: inout RecordWriter) {
            writer.choice(1, account)
            writer.money(2, money)
        }
    }

    /// Such as `2026-11`.
    package var month: String { String(lastDay.description.prefix(7)) }

    init(through lastDay: CalendarDate, at closedAt: Instant, cutoff: Timestamp, zone: String, codes: BookLabels) {
        self.lastDay = lastDay
        self.closedAt = closedAt
        self.cutoff = cutoff
        self.zone = zone
        self.codes = codes
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        lastDay = try reader.calendarDate(1)
        closedAt = try reader.instant(2)
        cutoff = Timestamp(try reader.number(3))
        zone = try reader.text(4)
        codes = try reader.record(5)
        causes = try reader.record(6)
        balances = try reader.records(7)
        separatesRefunds = try reader.flag(ifPresent: 8) ?? false
        separatesReversals = try reader.flag(ifPresent: 9) ?? false
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, lastDay.description)
        writer.instant(2, closedAt)
        writer.number(3, cutoff.rawValue)
        writer.text(4, zone)
        writer.record(5, codes)
        writer.record(6, causes)
        writer.records(7, balances)
        writer.flag(8, separatesRefunds ? true : nil)
        writer.flag(9, separatesReversals ? true : nil)
    }
}

/// Texts by number: the codes of accounts, or the names of events.
struct BookLabels: Record, Hashable {
    var texts: [UInt64: String] = [:]
    var unknownFields = UnknownFields()

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) {
        let numbers = try reader.numbers(1)
        let values = try reader.texts(2)
        for (number, text) in zip(numbers, values) { texts[number] = text }
    }

    func write(to writer: inout RecordWriter) {
        let sorted = texts.sorted { $0.key < $1.key }
        writer.numbers(1, sorted.map(\.key))
        writer.texts(2, sorted.map(\.value))
    }
}

extension RecordView {
    /// Returns the last closed day, or nil if no month is closed. In a transaction, this read conflicts with a
    /// concurrent closing.
    package func lastClosedDay(of organization: OrganizationID) async throws -> CalendarDate? {
        let days = try await count(at: BookKeys.closedDays(of: organization))
        return days == 0 ? nil : CalendarDate(daysSince1970: Int(days))
    }
}
