import DomainCore
import DomainDonors

/// The relations between the rows of a file, such as a refund and its gift. They are stored beside the file, because
/// each batch reads only a part of the file.
struct ImportLinks: Record, Hashable {
    static let number = Table.extended(185)
    static let table = TableDeclaration(
        number,
        "import-links",
        key: "import",
        value: .record(ImportLinks.self),
        personalData: .erased("an organization's; deleted with the import's file"),
        references: { ImportKeys.giftImport(GiftImportID(try $0.number(at: 0))) }
    )
    /// This limit keeps the links within one stored value. A file with more is refused.
    static let maxCount = 16_000

    /// A row that refunds a gift.
    struct Refund: Record, Hashable {
        /// A hash that identifies the row in a later file.
        let id: UInt64
        let amount: Int64
        /// Days since 1970.
        let day: Int
        var unknownFields = UnknownFields()

        init(_ payment: ImportedPayment) {
            id = importHash("\(payment.transactionID ?? "") \(payment.writtenDate) \(payment.entry.amount)")
            amount = payment.entry.amount
            day = payment.entry.date.daysSince1970
        }

        init(from reader: inout RecordReader) throws(RecordError) {
            id = try reader.number(1)
            amount = try reader.signed(2)
            day = try reader.tally(3)
        }

        func write(to writer: inout RecordWriter) {
            writer.number(1, id)
            writer.signed(2, amount)
            writer.tally(3, day)
        }
    }

    struct Link: Record, Hashable {
        let line: Int
        /// For a gift: its refunds, and the number of earlier gifts with the same transaction id.
        var refunds: [Refund] = []
        var repetition = 0
        /// For a refund: the line of its gift, or 0 if it has none, and whether staff must confirm the deduction.
        var giftLine = 0
        var isDoubtful = false
        /// Whether only the donor and the amount suggest a refund. See ``ImportRules/isPresumedRefund(_:)``.
        var isPresumed = false
        /// For a failed or returned payment, `sharesID` says that a gift has the same id, and `hasTwin` that a gift has
        /// the same donor, day and amount. For the first gift with an id, `sharesID` says that a later gift has that id
        /// too.
        var sharesID = false
        var hasTwin = false
        var unknownFields = UnknownFields()

        init(line: Int) { self.line = line }

        init(from reader: inout RecordReader) throws(RecordError) {
            line = try reader.tally(1)
            refunds = try reader.records(2)
            repetition = try reader.tally(3)
            giftLine = try reader.tally(4)
            isDoubtful = try reader.flag(ifPresent: 5) ?? false
            sharesID = try reader.flag(ifPresent: 6) ?? false
            hasTwin = try reader.flag(ifPresent: 7) ?? false
            isPresumed = try reader.flag(ifPresent: 8) ?? false
        }

        func write(to writer: inout RecordWriter) {
            writer.tally(1, line)
            writer.records(2, refunds)
            writer.tally(3, repetition)
            writer.tally(4, giftLine)
            writer.flag(5, isDoubtful ? true : nil)
            writer.flag(6, sharesID ? true : nil)
            writer.flag(7, hasTwin ? true : nil)
            writer.flag(8, isPresumed ? true : nil)
        }
    }

    private var links: [Int: Link] = [:]
    /// The comparison with the books. It is empty unless the import is planned.
    var plan = ImportPlan()
    var unknownFields = UnknownFields()

    init() {}

    var count: Int { links.count }

    subscript(line: Int) -> Link {
        get { links[line] ?? Link(line: line) }
        set { links[line] = newValue }
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        for link in try reader.records(1, as: Link.self) { links[link.line] = link }
        plan = try reader.record(ifPresent: 2) ?? ImportPlan()
    }

    func write(to writer: inout RecordWriter) {
        writer.records(1, links.values.sorted { $0.line < $1.line })
        writer.record(2, plan.isEmpty ? nil : plan)
    }
}
