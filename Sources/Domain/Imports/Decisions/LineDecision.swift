package import DomainCore
package import DomainDonors

/// The stored decision about what a line of a file means for the books. The same line in a later file gets the same
/// decision, unless staff tick an ignored line again or an undo has deleted the decision's gift.
///
/// A decision is found without any donor record, so it survives a renaming, a bounce and an erasure. Outside bank
/// statements, a line that became a gift needs no decision, because ``ImportedRow`` counts the line.
package struct LineDecision: DatedRecord, Hashable {
    /// The raw values are persisted.
    package enum Kind: UInt64, Hashable, Sendable, CaseIterable {
        case gift = 1
        /// The line paid an invoice, a promise or a Gift Aid claim.
        case payment
        /// The money was already in the books, or a reconciled line has recorded a deposit, a bounce or a refund.
        case recorded
        /// Staff have left the line out, for example because it is an expense or repeats another line.
        case ignored
        /// Outgoing money that refunds a gift of the same file.
        case refund
        /// The line contradicts an imported gift, and staff chose to keep that gift.
        case unchanged
        /// Staff have yet to decide.
        case open

        package var name: String { "\(self)" }

        /// Whether the decision settles the line's money, which includes ignoring it. Staff can still change a final
        /// decision.
        package var isFinal: Bool { self != .refund && self != .unchanged && self != .open }
    }

    /// The position of the line in one import.
    package struct Appearance: Hashable, Sendable {
        package let upload: GiftImportID
        package let line: Int
    }

    private static let maxAppearances = 24
    private static let maxBalances = 8

    let organization: OrganizationID
    let id: LineID
    package internal(set) var kind: Kind
    package let date: CalendarDate
    /// Negative if the money went out.
    package let money: Money
    /// The ``ImportLayout/fingerprint`` of the first file that contained the line.
    let layout: UInt64
    /// The gift that the line has booked. If the line also paid an invoice, the gift is the excess.
    var gift: OfflineGiftID?
    /// The recorded money that the line matches, the promise that it paid, or the sale that it created.
    package internal(set) var target: MoneyReference?
    /// The id of the order whose invoice the line paid.
    var order: UInt64?
    /// A keyed digest of the payer as the bank describes them, and the donor whom that description meant.
    var payer: UInt64?
    var donor: DonorID?
    /// The running balances that statements have shown beside the line.
    private(set) var balances: [Int64] = []
    /// The ids of recorded money that staff have said is another payment.
    var declined: [UInt64] = []
    /// The imports that contain the line and are not undone, oldest first. Beyond ``maxAppearances``, those in the
    /// middle are dropped.
    package internal(set) var appearances: [Appearance] = []
    /// Whether ``appearances`` has ever been full, so that an import that it does not list may contain the line.
    private(set) var mayOmitAppearances = false
    /// A line with parts has no ``target``.
    package internal(set) var parts: [LinePart] = []
    package internal(set) var text: BankText?
    /// A keyed digest of ``LineFacts/standingOrder``, until ``PayerMemory`` replaces it with a digest that includes the
    /// amount.
    var standingOrder: UInt64?
    /// The timestamp at which staff have said whether to remember the decision for the payer.
    var answeredAt: UInt64?
    var isRemembered = false
    /// The remembered decision, if the line has been decided again since.
    var formerAnswer: RememberedAnswer?
    /// The ``LineAnswer/fingerprint(_:)`` of the answer that produced the parts.
    var answer: UInt64?
    package var unknownFields = UnknownFields()

    /// The offline gift that represents the whole line.
    var offlineGift: OfflineGiftID? {
        switch target?.kind {
        case nil, .promise: gift
        case .offlineGift: target.map { OfflineGiftID($0.id) }
        default: nil
        }
    }

    /// The gift to which a file's refunds of the line apply. Staff may have matched it in a reconciliation.
    var refundableGift: OfflineGiftID? {
        guard parts.count == 1, money.amount > 0, let target = parts[0].target, target.kind == .offlineGift else {
            return offlineGift
        }
        return OfflineGiftID(target.id)
    }

    /// The recorded money that the line accounts for.
    var claims: [MoneyReference] {
        var seen: Set<MoneyReference> = []
        let all = [gift.map { MoneyReference($0) }, target?.kind.isDue == false ? target : nil] + parts.map(\.target)
        return all.compactMap(\.self).filter { seen.insert($0).inserted }
    }

    /// The parts that have created a gift or a sale.
    var bookedParts: [LinePart] { parts.filter { ($0.action == .gift || $0.action == .pay) && !$0.isKeepers } }

    /// Returns the gifts or the sales that the line has created.
    func created(_ wanted: MoneyReference.Kind) -> [MoneyReference] {
        let all = !parts.isEmpty ? bookedParts.compactMap(\.target) : kind == .recorded ? [] : claims
        return all.filter { $0.kind == wanted }
    }

    /// Decides an open line. Its kind is `payment` if any part pays, else `gift` if any part is a gift, else `ignored`
    /// if all parts are ignored, and otherwise `recorded`, even for a new deposit, bounce or refund.
    mutating func conclude(with parts: [LinePart]) {
        self.parts = parts
        let actions = Set(parts.map(\.action))
        kind =
            actions.contains(.pay)
            ? .payment : actions.contains(.gift) ? .gift : actions == [.ignore] ? .ignored : .recorded
        gift = created(.offlineGift).first.map { OfflineGiftID($0.id) }
        payer = nil
    }

    /// Removes a booked line's text if the text is a placeholder, or if no erasure would find it. Only the erasure of a
    /// donor searches the lines, so the name of a buyer or a helper must not stay. A deposit's line may name a buyer
    /// too.
    mutating func dropUnerasableText() {
        let namesOthers = parts.contains { part in
            let kind = part.target?.kind
            return kind == .sale || kind == .deposit || kind == .payout && part.amount < 0
        }
        let isWorthKeeping = !namesOthers && text?.isSubstitute == false
        if isInBooks, !isWorthKeeping { text = nil }
    }

    init(_ kind: Kind, _ id: LineID, _ payment: ImportedPayment, layout: UInt64, in upload: GiftImport) {
        organization = upload.organization
        self.id = id
        self.kind = kind
        self.layout = layout
        date = payment.entry.date
        money = Money(payment.isNegative ? -payment.entry.amount : payment.entry.amount, upload.currency)
    }

    mutating func add(_ appearance: Appearance, balance: Int64?) {
        // The oldest imports are the least likely to be undone, and the newest the most likely to be opened.
        if appearances.count == Self.maxAppearances { appearances.remove(at: Self.maxAppearances / 2) }
        appearances.append(appearance)
        if appearances.count >= Self.maxAppearances { mayOmitAppearances = true }
        if let balance, !balances.contains(balance) { balances = balances.suffix(Self.maxBalances - 1) + [balance] }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        id = LineID(digest: try reader.number(2), occurrence: try reader.tally(3))
        kind = try reader.choice(4)
        date = try reader.day(5)
        money = try reader.money(6)
        layout = try reader.number(7)
        gift = try reader.id(ifPresent: 8)
        target = try reader.record(ifPresent: 9)
        payer = try reader.number(ifPresent: 10)
        donor = try reader.id(ifPresent: 11)
        balances = try reader.numbers(12).map { Int64(bitPattern: $0) }
        declined = try reader.numbers(13)
        appearances = zip(try reader.numbers(14), try reader.numbers(15)).map {
            Appearance(upload: GiftImportID($0), line: Int(clamping: $1))
        }
        order = try reader.number(ifPresent: 16)
        parts = try reader.records(17)
        text = try reader.record(ifPresent: 18)
        standingOrder = try reader.number(ifPresent: 19)
        answeredAt = try reader.number(ifPresent: 20)
        isRemembered = try reader.flag(ifPresent: 21) ?? false
        answer = try reader.number(ifPresent: 22)
        formerAnswer = try reader.record(ifPresent: 23)
        mayOmitAppearances = try reader.flag(ifPresent: 24) == true || appearances.count >= Self.maxAppearances
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.number(2, id.digest)
        writer.tally(3, id.occurrence)
        writer.choice(4, kind)
        writer.text(5, date.description)
        writer.money(6, money)
        writer.number(7, layout)
        writer.id(8, gift)
        writer.record(9, target)
        writer.number(10, payer)
        writer.id(11, donor)
        writer.numbers(12, balances.map { UInt64(bitPattern: $0) })
        writer.numbers(13, declined)
        writer.numbers(14, appearances.map(\.upload.rawValue))
        writer.numbers(15, appearances.map { UInt64($0.line) })
        writer.number(16, order)
        writer.records(17, parts)
        writer.record(18, text)
        writer.number(19, standingOrder)
        writer.number(20, answeredAt)
        writer.flag(21, isRemembered ? true : nil)
        writer.number(22, answer)
        writer.record(23, formerAnswer)
        writer.flag(24, mayOmitAppearances && appearances.count < Self.maxAppearances ? true : nil)
    }
}
