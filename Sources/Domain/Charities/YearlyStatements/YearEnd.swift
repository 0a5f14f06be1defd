package import DomainCore
package import DomainDonors
import KVStore

/// The state of the *year end*: the work that gives each named donor a statement and all tax receipts for one tax year.
///
/// Staff start one ``Task`` at a time, and ``YearEndStep`` runs it a page at a time:
///
///     check, issue:  clearing ─▶ collecting the year's gifts ─▶ reviewing each donor ─▶ finished
///     confirmPost:   confirming each letter ─▶ finished
///
/// Clearing deletes the rows of the last review. Collecting adds up the ``totals``, and puts each donor into the
/// ``queue``. Reviewing finds what each donor lacks (``YearEndReviewer``), and keeps a ``YearEndRow`` in the ``list``
/// for each donor who still needs something. The task `issue` also issues the documents, and emails them or prepares a
/// letter.
///
/// A step commits its rows, its emails and this record together, and only if ``step`` is unchanged, so no step takes
/// effect twice. Documents are issued before that, in idempotent transactions of their own.
///
/// The web pages read only this record and its rows, so they show what the last task found. The rows and counts omit
/// anonymous donors. If the task `issue` may send email, it ends by starting a ``StatementMailing`` for them, at most
/// once a day.
///
/// The list is computed on request, because keeping it current would raise the cost of each gift. For the same reason,
/// a statement that only lacks a newer gift waits for the next year end. Each gift gets its own tax receipt, because
/// one refund would cancel a receipt for the whole year.
package struct YearEnd: DatedRecord, Hashable {
    /// The raw values are persisted.
    package enum Task: UInt64, Hashable, Sendable, CaseIterable {
        /// Finds the documents that donors lack, and changes none.
        case check = 1
        /// Also issues the missing documents, and emails them or prepares their letters. It sends email only if an
        /// admin has approved the organization and the site has a mail server.
        case issue = 2
        /// Records that staff have posted the letters that they have printed.
        case confirmPost = 3

        package var name: String { self == .confirmPost ? "confirm-post" : "\(self)" }
    }

    package struct Request: Sendable {
        let task: Task
        let year: Int
        /// The ``YearEnd/step`` at which the letters were printed. The task `confirmPost` requires it.
        let revision: UInt64?

        package init(_ task: Task, year: Int, revision: UInt64?) {
            self.task = task
            self.year = year
            self.revision = revision
        }
    }

    enum Phase: UInt64, Hashable, Sendable {
        case clearing = 1
        case collecting = 2
        case reviewing = 3
        case confirming = 4
        case finished = 5
    }

    /// The counters of a year end. All except ``taxReceipts`` count donors. The raw values are indexes into the stored
    /// list.
    package enum Count: Int, Sendable, CaseIterable {
        /// Donors with a named gift in the year. A gift that was returned in full does not count.
        case donors
        case reviewed
        /// Donors who lack a document and can be emailed.
        case toMail
        /// Donors who lack a document that must be issued and then posted.
        case toPost
        /// Donors whose letter is ready to print.
        case letters
        case mailed
        case posted
        /// The tax receipts that are still to be issued.
        case taxReceipts
        /// Donors with a gift whose tax receipt needs something from staff, or with too many gifts for a statement.
        case blocked

        package var name: String { "\(self)" }
    }

    package let organization: OrganizationID
    package let year: Int
    package internal(set) var task = Task.check
    var phase = Phase.finished
    /// Increases when a task starts and with each of its steps. Zero before the first task.
    package internal(set) var step: UInt64 = 0
    var cursor: [UInt8]?
    /// The manager who started the task. Its steps use this user's permission and email quota.
    var author: UserID
    package internal(set) var updatedAt: Instant
    /// The start of the year's last ``StatementMailing`` before its first task. A statement that is too old to record
    /// its delivery counts as emailed by that mailing.
    var earlierMailing: Instant?
    /// Whether staff have printed a letter since the donors were reviewed.
    var hasPrinted = false
    var counts = [UInt64](repeating: 0, count: Count.allCases.count)
    /// The totals of each currency.
    package internal(set) var totals: [YearEndTotals] = []
    package var unknownFields = UnknownFields()

    package var isFinished: Bool { phase == .finished }

    /// Returns whether the task has made no step for ten minutes. Staff may then start `check` or `issue`.
    package func isStalled(at now: Instant) -> Bool { now >= updatedAt.advanced(by: .minutes(10)) }

    package internal(set) subscript(count: Count) -> Int {
        get { Int(clamping: counts[count.rawValue]) }
        set { counts[count.rawValue] = UInt64(clamping: newValue) }
    }

    init(_ organization: OrganizationID, year: Int, by author: UserID, at now: Instant) {
        self.organization = organization
        self.year = year
        self.author = author
        updatedAt = now
    }

    mutating func changeTotals(of currency: Currency, _ change: (inout YearEndTotals) -> Void) {
        let index = totals.firstIndex { $0.currency >= currency } ?? totals.count
        if totals[index...].first?.currency != currency { totals.insert(YearEndTotals(currency), at: index) }
        change(&totals[index])
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        year = Int(try reader.signed(2))
        task = try reader.choice(3)
        phase = try reader.choice(4)
        step = try reader.number(5)
        cursor = try reader.bytes(ifPresent: 6)
        author = try reader.id(7)
        updatedAt = try reader.instant(8)
        earlierMailing = try reader.instant(ifPresent: 9)
        counts = try reader.numbers(10)
        totals = try reader.records(11)
        hasPrinted = try reader.flag(ifPresent: 12) ?? false
        guard counts.count >= Count.allCases.count else { throw RecordError("field 10 lacks a count") }
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.signed(2, Int64(year))
        writer.choice(3, task)
        writer.choice(4, phase)
        writer.number(5, step)
        writer.bytes(6, cursor)
        writer.id(7, author)
        writer.instant(8, updatedAt)
        writer.instant(9, earlierMailing)
        writer.numbers(10, counts)
        writer.records(11, totals)
        writer.flag(12, hasPrinted ? true : nil)
    }

    var key: DomainKey { Self.key(organization, year: year) }

    /// The prefix of ``queue`` and ``list``.
    var rows: DomainKey { StatementMailing.prefix(organization).appending(byte: 3).appending(UInt64(year)) }
    /// The donors who are still to be reviewed.
    var queue: DomainKey { rows.appending(byte: 0) }
    /// The donors who need something.
    var list: DomainKey { rows.appending(byte: 1) }

    static func key(_ organization: OrganizationID, year: Int) -> DomainKey {
        StatementMailing.prefix(organization).appending(byte: 2).appending(UInt64(year))
    }
}

/// Reconciles a year's statements with the gifts in the books, in minor units: `stated + returned + unnamed - history +
/// elsewhen == booked`.
package struct YearEndTotals: Record, Hashable {
    package let currency: Currency
    /// The sum of all donors' statements.
    package internal(set) var stated: Int64 = 0
    /// The refunds and chargebacks that the statements deduct.
    package internal(set) var returned: Int64 = 0
    /// The gifts that are anonymous, or whose donor is deleted.
    package internal(set) var unnamed: Int64 = 0
    /// The gifts from before the books' first day.
    package internal(set) var history: Int64 = 0
    package internal(set) var booked: Int64 = 0
    package var unknownFields = UnknownFields()

    /// The gifts of other years that are booked in this year, less the gifts of this year that are booked in other
    /// years.
    package var elsewhen: Int64 {
        Int64(clamping: Int128(booked) + Int128(history) - Int128(stated) - Int128(returned) - Int128(unnamed))
    }

    init(_ currency: Currency) { self.currency = currency }

    mutating func add(_ amount: Int64, to sum: WritableKeyPath<Self, Int64>) {
        self[keyPath: sum] = Int64(clamping: Int128(self[keyPath: sum]) + Int128(amount))
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        let money = try reader.money(1)
        currency = money.currency
        stated = money.amount
        returned = try reader.signed(2)
        unnamed = try reader.signed(3)
        history = try reader.signed(4)
        booked = try reader.signed(5)
    }

    package func write(to writer: inout RecordWriter) {
        writer.money(1, Money(stated, currency))
        writer.signed(2, returned)
        writer.signed(3, unnamed)
        writer.signed(4, history)
        writer.signed(5, booked)
    }
}

/// The documents that one donor lacks, and how they will be delivered.
package struct YearEndRow: Record, Hashable {
    /// The raw values are persisted.
    package enum Statement: UInt64, Hashable, Sendable, CaseIterable {
        /// The donor has the current statement.
        case held = 1
        case missing = 2
        /// The register's statement must be replaced. If the register has none, the statement is `missing`.
        case outdated = 3
        /// The statement is issued, but has not reached the donor.
        case undelivered = 4
        /// The donor has more gifts than one statement can list.
        case tooLong = 5

        package var name: String { self == .tooLong ? "too-long" : "\(self)" }
    }

    package let donor: DonorID
    package internal(set) var statement = Statement.held
    /// The number of tax receipts that are still to be issued or delivered.
    package internal(set) var receipts = 0
    /// The number of gifts whose tax receipt needs the donor's address, or the organization's signature or details.
    package internal(set) var blockedGifts = 0
    /// The number of online gifts whose receipt staff must correct, because they have moved the gift, or a part of it.
    package internal(set) var movedGifts = 0
    package internal(set) var channel = Receipt.Delivery.post
    /// The documents to print, the statement first.
    var letter: [ReceiptNumber] = []
    /// The documents of the letter that were in the latest download of its file. Only these count as posted.
    var printed: [ReceiptNumber] = []
    package var unknownFields = UnknownFields()

    package var isLacking: Bool { statement != .held && statement != .tooLong || receipts > 0 }

    package var hasLetter: Bool { isLacking && !letter.isEmpty }

    init(_ donor: DonorID) { self.donor = donor }

    package init(from reader: inout RecordReader) throws(RecordError) {
        donor = try reader.id(1)
        statement = try reader.choice(2)
        receipts = Int(try reader.signed(3))
        blockedGifts = Int(try reader.signed(4))
        channel = try reader.choice(5)
        letter = try reader.receiptNumbers(6)
        printed = try reader.receiptNumbers(7)
        movedGifts = Int(try reader.signed(ifPresent: 8) ?? 0)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, donor)
        writer.choice(2, statement)
        writer.signed(3, Int64(receipts))
        writer.signed(4, Int64(blockedGifts))
        writer.choice(5, channel)
        writer.texts(6, letter.map(\.description))
        writer.texts(7, printed.map(\.description))
        writer.signed(8, movedGifts == 0 ? nil : Int64(movedGifts))
    }
}
