package import DomainCore
import DomainDonors
package import DomainNotifications

/// A receipt or a yearly statement, with everything that it prints. Comments call either one a *document*.
///
/// A document without ``issuedAt`` is a draft. Once it is issued, its printed content never changes: only whether it is
/// valid, and who holds it. See ``Receipts`` for its states, and for its donor, addressee, holders and proxy.
///
/// Each download renders the document again, and an issued document must keep its bytes after an upgrade. New output
/// must therefore depend on a stored field that older documents lack, and that is written only at a feature level at
/// which every node prints it. Released wording cannot be corrected in place. Addresses are formatted before they are
/// stored, so a better formatter changes only new documents.
///
/// PDF files are not stored, because each is many times larger than its gift's records, and a document is printed in
/// its reader's language and paper size. A layout number in every receipt would say no more than the fields do.
package struct Receipt: DatedRecord, Hashable {
    package enum Kind: UInt64, Hashable, Sendable, CaseIterable {
        /// One organization's part of a donation.
        case donation = 1
        case offlineGift = 2
        /// A sale of tickets that is paid in full.
        case tickets = 3
        case statement = 4

        package var name: String { self == .offlineGift ? "offline-gift" : "\(self)" }
    }

    /// How a document was sent to its donor. The raw values are persisted.
    package enum Delivery: UInt64, Hashable, Sendable, CaseIterable {
        case mail = 1
        case post = 2

        package var name: String { self == .mail ? "email" : "post" }
    }

    package let organization: OrganizationID
    package let kind: Kind
    /// The id of the donation, the offline gift, the reservation or, for a statement, the donor.
    package let subject: UInt64
    /// A draft has a number only if it stays outside the organization's series. See ``ReceiptNumber``.
    package internal(set) var number: ReceiptNumber?
    package internal(set) var issuedAt: Instant?
    package internal(set) var issuer: Letterhead
    /// The settings that the document was issued under. Nil if the organization had none, on statements, and on the
    /// receipts of gifts from before ``SeriesStart``.
    package internal(set) var settings: ReceiptSettings?
    package internal(set) var recipient: ReceiptRecipient
    /// The gifts or tickets, oldest first.
    package internal(set) var lines: [ReceiptLine]
    /// The time of an online payment.
    package internal(set) var paidAt: Instant?
    /// The whole card payment in minor units, if it was for both tickets and a gift.
    package internal(set) var charge: Int64?
    /// The person that the gift honours.
    package internal(set) var dedication: String?
    /// The tax year of a statement. Nil on a receipt.
    package internal(set) var period: StatementPeriod?
    /// Whether the document has everything that the issuer's country profile requires to certify the gift.
    package internal(set) var isCertifiable = false
    /// The documents that this one replaces. After a merge of donors there can be several.
    package internal(set) var replaces: [ReceiptNumber] = []
    /// The donor record of an offline gift or a statement.
    var donor: DonorID?
    /// The user who made the donation or holds the order of tickets, even if that order was paid offline. Nil for an
    /// order that staff keep for a guest.
    var payer: UserID?
    /// The donor that the document names, if that is not its ``payer`` or ``donor``. It is set when staff have moved an
    /// online gift and corrected its receipt, or when an offline gift's donor record was merged into another donor.
    var addressee: DonorID?
    /// True for an imported gift, unless its import or a correction states that no other platform has certified it.
    /// While it is true, the document is not a tax receipt.
    package internal(set) var mayBeCertifiedElsewhere = false
    /// The timestamp at which the document's gifts were last read. A draft from an earlier snapshot cannot replace the
    /// document.
    var readAt: UInt64 = 0

    package internal(set) var cancelledAt: Instant?
    package internal(set) var replacedBy: ReceiptNumber?
    /// Whether the organization has emailed the document outside a year end or a mailing of statements. If so, the
    /// donor must be notified of its cancellation.
    var isMailed = false
    /// How the document was delivered by a year end, with the yearly statements, or as a correction by post.
    var delivery: Delivery?
    /// The donor's language, in which a statement is printed. If it is nil, the reader's language is used.
    package internal(set) var language: Language?
    /// Whether staff have typed a statement's recipient, which then no longer follows the donor's record.
    var isCorrected = false
    /// The donor records to whose addresses the document was sent. Empty if it was delivered below feature level 6.
    var heldBy: [DonorID] = []
    /// The user who received the document on the donor's behalf, because the gift paid that user's promise.
    var proxy: UserID?
    /// The earlier documents that the donor still holds, until this one is delivered.
    var heldPredecessors: [ReceiptNumber] = []
    /// Whether the document's holders have been notified of its cancellation.
    var isRecalled = false
    /// The other documents that the email about this cancellation covers. If that email fails, all of them are listed
    /// for the post.
    var recalledWith: [ReceiptNumber] = []
    /// Whether a bank has taken money back. The flag is not stored, so only a draft has it.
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

    /// Whether the organization has emailed or posted the document. An online payer also gets a receipt while this is
    /// false.
    package var isDelivered: Bool { isMailed || delivery != nil }

    package var status: String { isValid ? "valid" : replacedBy == nil ? "cancelled" : "replaced" }

    /// The wording under which this document is itself a tax receipt, or nil if it is not one.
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

    /// Returns whether a draft states the same gifts and amounts. Names are not compared, because only staff correct
    /// them.
    func agrees(with draft: Receipt) -> Bool {
        // The order of a statement's lines is not compared, because it changes with the time zone.
        guard donor == draft.donor, lines.count == draft.lines.count, draft.restates(self) else { return false }
        // Compare the benefit's description only for an offline gift, where it changes only by a correction. A ticket
        // type may be renamed.
        if kind == .offlineGift, !lines[0].hasSameTerms(as: draft.lines[0]) { return false }
        if kind != .statement, lines[0].isOffline, lines[0].method != draft.lines[0].method { return false }
        return period?.first == draft.period?.first && period?.isOver == draft.period?.isOver
    }

    /// Returns whether this document has every line of `earlier` unchanged, which means that `earlier` stated nothing
    /// wrong.
    func restates(_ earlier: Receipt) -> Bool {
        let own = Dictionary(lines.map { ($0.gift, $0) }) { first, _ in first }
        return earlier.lines.allSatisfy { line in own[line.gift].map(line.agrees(with:)) == true }
    }

    /// Returns the draft of a replacement. A receipt that stays with its donor takes the new amounts from `draft`, and
    /// keeps its issuer, recipient and settings.
    func corrected(by draft: Receipt) -> Receipt {
        // An order whose cheque has bounced is paid again on another day, so nothing of the cancelled receipt is kept.
        if kind == .tickets, !isValid { return draft }
        guard kind != .statement, donor == draft.donor, lines.map(\.gift) == draft.lines.map(\.gift) else {
            return draft
        }
        var next = draft
        next.issuer = issuer
        next.recipient = recipient
        next.isCertifiable = isCertifiable
        next.settings = settings
        next.dedication = dedication
        next.addressee = addressee
        next.mayBeCertifiedElsewhere = mayBeCertifiedElsewhere
        for (index, line) in lines.enumerated() where line.event == next.lines[index].event {
            next.lines[index].cause = line.cause
            if !line.isOffline, line.installments == next.lines[index].installments {
                next.lines[index].date = line.date
            }
        }
        if kind == .offlineGift, !lines[0].hasSameTerms(as: next.lines[0]) { next.applyProfile() }
        if isCertifiable, settings?.country?.needsSignature == true {
            // The replacement is a new document, so the current signatory signs it.
            next.settings?.signature = draft.settings?.signature
            next.settings?.values[.signatory] = draft.settings?.values[.signatory]
            next.applyProfile()
        }
        return next
    }
}
