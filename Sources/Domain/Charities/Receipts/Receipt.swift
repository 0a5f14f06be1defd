package import DomainCore
internal import DomainDonors
package import DomainNotifications

/// A receipt or a yearly statement, with everything that it prints. One without ``issuedAt`` is a draft.
///
/// Once issued, only its status changes: whether it is valid, and who holds it.
package struct Receipt: Record, Hashable {
    package enum Kind: UInt64, Hashable, Sendable, CaseIterable {
        /// One organization's part of a donation.
        case donation = 1
        case offlineGift = 2
        /// A sale that is paid.
        case tickets = 3
        case statement = 4

        package var name: String { self == .offlineGift ? "offline-gift" : "\(self)" }
    }

    /// The raw values are persisted.
    package enum Delivery: UInt64, Hashable, Sendable, CaseIterable {
        case mail = 1
        case post = 2

        package var name: String { self == .mail ? "email" : "post" }
    }

    package let organization: OrganizationID
    package let kind: Kind
    /// The id of the donation, the offline gift, the reservation or, for a statement, the donor.
    package let subject: UInt64
    /// A draft has one only if it stays outside the series.
    package internal(set) var number: ReceiptNumber?
    package internal(set) var issuedAt: Instant?
    package internal(set) var issuer: Letterhead
    /// Nil on statements, and on receipts that are older than the register.
    package internal(set) var settings: ReceiptSettings?
    package internal(set) var recipient: ReceiptRecipient
    /// Oldest first.
    package internal(set) var lines: [ReceiptLine]
    /// The time of an online payment.
    package internal(set) var paidAt: Instant?
    /// The whole card payment in minor units, if it was for both tickets and a gift.
    package internal(set) var charge: Int64?
    /// The person that the gift honours.
    package internal(set) var dedication: String?
    /// Set for a statement.
    package internal(set) var period: StatementPeriod?
    /// Whether it has all that the issuer's country profile requires to certify the gift.
    package internal(set) var isCertifiable = false
    /// More than one after a merge of donors.
    package internal(set) var replaces: [ReceiptNumber] = []
    /// The donor record of an offline gift or a statement.
    var donor: DonorID?
    /// The user who paid online.
    var payer: UserID?
    /// The donor that it names, if that is not its payer or ``donor``: staff have moved an online gift and corrected
    /// its receipt, or an offline gift's record was merged into this one.
    var addressee: DonorID?
    /// True for an imported gift, until staff state that its earlier platform has not certified it.
    package internal(set) var mayBeCertifiedElsewhere = false
    /// The timestamp at which its gifts were last read. A draft from an earlier snapshot cannot replace it.
    var readAt: UInt64 = 0

    package internal(set) var cancelledAt: Instant?
    package internal(set) var replacedBy: ReceiptNumber?
    /// Whether the organization has mailed it, so that the donor must hear of a cancellation.
    var isMailed = false
    /// How it went out with a yearly statement, or as one.
    var delivery: Delivery?
    /// The donor's language, in which a statement is printed. Without one, a document follows its reader.
    package internal(set) var language: Language?
    /// Whether staff have typed a statement's recipient, which then no longer follows the donor's record.
    var isCorrected = false
    /// The donor records to whose addresses it went. Empty if it was delivered below feature level 6.
    var heldBy: [DonorID] = []
    /// The user who got it on the donor's behalf, because the gift has paid their promise.
    var proxy: UserID?
    /// The earlier documents that its donor still holds in its place, until it is delivered.
    var heldPredecessors: [ReceiptNumber] = []
    /// Whether its holders have been notified of its cancellation.
    var isRecalled = false
    /// The other documents in the mail about its cancellation, which share that mail's fate.
    var recalledWith: [ReceiptNumber] = []
    /// Whether a bank has taken money back. Only a draft has it: it is not stored.
    var isChargedBack = false
    /// Whether a statement is printed with a greeting, and can carry tax receipts as its rows.
    package internal(set) var isLetter = false
    package var unknownFields = UnknownFields()

    init(
        _ kind: Kind,
        _ subject: UInt64,
        of organization: OrganizationID,
        from issuer: Letterhead,
        to recipient: ReceiptRecipient,
        lines: [ReceiptLine]
    ) {
        self.organization = organization
        self.kind = kind
        self.subject = subject
        self.issuer = issuer
        self.recipient = recipient
        self.lines = lines
    }

    package var isValid: Bool { cancelledAt == nil }

    /// Whether the organization has mailed or posted it. Online payers also get a receipt without that.
    package var isDelivered: Bool { isMailed || delivery != nil }

    package var status: String { isValid ? "valid" : replacedBy == nil ? "cancelled" : "replaced" }

    /// The profile under which this document itself is a tax receipt.
    package var taxForm: CountryProfile.Form? {
        isCertifiable && lines.contains { $0.net > 0 } ? settings?.country?.form : nil
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        kind = try reader.choice(2)
        subject = try reader.number(3)
        number = try reader.receiptNumbers(4).first
        issuedAt = try reader.instant(5)
        issuer = try reader.record(6)
        recipient = try reader.record(7)
        lines = try reader.records(8)
        paidAt = try reader.instant(ifPresent: 9)
        period = try reader.record(ifPresent: 10)
        isCertifiable = try reader.flag(ifPresent: 11) ?? false
        replaces = try reader.receiptNumbers(12)
        donor = try reader.id(ifPresent: 13)
        payer = try reader.id(ifPresent: 14)
        readAt = try reader.number(15)
        cancelledAt = try reader.instant(ifPresent: 16)
        replacedBy = try reader.receiptNumbers(17).first
        isMailed = try reader.flag(ifPresent: 18) ?? false
        charge = try reader.signed(ifPresent: 19)
        addressee = try reader.id(ifPresent: 20)
        mayBeCertifiedElsewhere = try reader.flag(ifPresent: 21) ?? false
        settings = try reader.record(ifPresent: 30)
        dedication = try reader.text(ifPresent: 31)
        delivery = try reader.choice(ifPresent: 50)
        language = try reader.text(ifPresent: 51).flatMap(Language.init(rawValue:))
        isCorrected = try reader.flag(ifPresent: 52) ?? false
        heldBy = try reader.numbers(53).map { DonorID($0) }
        heldPredecessors = try reader.receiptNumbers(54)
        isRecalled = try reader.flag(ifPresent: 55) ?? false
        isLetter = try reader.flag(ifPresent: 56) ?? false
        proxy = try reader.id(ifPresent: 57)
        recalledWith = try reader.receiptNumbers(58)
        guard number != nil, !lines.isEmpty else { throw RecordError("a receipt has no number or no lines") }
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.choice(2, kind)
        writer.number(3, subject)
        writer.text(4, number?.description)
        writer.instant(5, issuedAt)
        writer.record(6, issuer)
        writer.record(7, recipient)
        writer.records(8, lines)
        writer.instant(9, paidAt)
        writer.record(10, period)
        writer.flag(11, isCertifiable ? true : nil)
        writer.texts(12, replaces.map(\.description))
        writer.id(13, donor)
        writer.id(14, payer)
        writer.number(15, readAt)
        writer.instant(16, cancelledAt)
        writer.text(17, replacedBy?.description)
        writer.flag(18, isMailed ? true : nil)
        writer.signed(19, charge)
        writer.id(20, addressee)
        writer.flag(21, mayBeCertifiedElsewhere ? true : nil)
        writer.record(30, settings)
        writer.text(31, dedication)
        writer.choice(50, delivery)
        writer.text(51, language?.rawValue)
        writer.flag(52, isCorrected ? true : nil)
        writer.numbers(53, heldBy.map(\.rawValue))
        writer.texts(54, heldPredecessors.map(\.description))
        writer.flag(55, isRecalled ? true : nil)
        writer.flag(56, isLetter ? true : nil)
        writer.id(57, proxy)
        writer.texts(58, recalledWith.map(\.description))
    }
}

extension Receipt {
    /// The number of an issued document.
    package var issuedNumber: ReceiptNumber {
        guard let number else { preconditionFailure("an issued document has a number") }
        return number
    }

    /// Whether a draft states the same gifts and amounts. Names do not count: only staff correct those.
    func agrees(with draft: Receipt) -> Bool {
        guard donor == draft.donor, lines.elementsEqual(draft.lines, by: { $0.agrees(with: $1) }) else { return false }
        // A ticket type may be renamed, but what a donor received changes only by a correction.
        if kind == .offlineGift, !lines[0].hasSameTerms(as: draft.lines[0]) { return false }
        if kind != .statement, lines[0].isOffline, lines[0].method != draft.lines[0].method { return false }
        return period?.first == draft.period?.first && period?.isOver == draft.period?.isOver
    }

    /// Whether it has every line of an earlier document unchanged, so that nothing on that one was wrong.
    func restates(_ earlier: Receipt) -> Bool {
        let own = Dictionary(lines.map { ($0.gift, $0) }) { first, _ in first }
        return earlier.lines.allSatisfy { line in own[line.gift].map(line.agrees(with:)) == true }
    }

    /// Returns the draft of a replacement. A receipt that stays with its donor takes only the new amounts.
    func corrected(by draft: Receipt) -> Receipt {
        // An order whose cheque has bounced is paid again on another day.
        if kind == .tickets, !isValid { return draft }
        guard kind != .statement, donor == draft.donor, lines.map(\.gift) == draft.lines.map(\.gift) else {
            return draft
        }
        var next = draft
        (next.issuer, next.recipient, next.isCertifiable) = (issuer, recipient, isCertifiable)
        (next.settings, next.dedication) = (settings, dedication)
        (next.addressee, next.mayBeCertifiedElsewhere) = (addressee, mayBeCertifiedElsewhere)
        for (index, line) in lines.enumerated() where line.event == next.lines[index].event {
            next.lines[index].cause = line.cause
            if !line.isOffline { next.lines[index].date = line.date }
        }
        if kind == .offlineGift, !lines[0].hasSameTerms(as: next.lines[0]) { next.applyProfile() }
        if isCertifiable, settings?.country?.needsSignature == true {
            // It is a new document, so the present signatory signs it.
            next.settings?.signature = draft.settings?.signature
            next.settings?.values[.signatory] = draft.settings?.values[.signatory]
            next.applyProfile()
        }
        return next
    }
}
