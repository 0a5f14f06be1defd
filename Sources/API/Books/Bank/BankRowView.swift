import APIGiving
import APIPageFramework
import APISiteServices

/// The view of the partial `bank-row`: one undecided line of a bank statement, with the fields that decide it.
struct BankRowView: Sendable {
    struct Option: Sendable {
        let value: String
        let text: String
        /// Its amounts for each of ``BankSum/Kind/ofOptions``, in minor units.
        let shares: String
        /// Whether the option covers less than the line's amount.
        let isPartial: Bool
        let isChosen: Bool
        /// Its tick box, for a line with several parts.
        let partName: String
        let isPart: Bool
    }

    private static let maxOfferedDonors = 5

    let id: String
    let day: String
    let bankText: String
    let amount: String
    /// For `bank.js`: the line's unsigned amount in minor units, and its direction and currency.
    let lineUnits: String
    let group: String
    let isIncoming: Bool
    let decision: FormField
    let options: [Option]
    /// A new gift from each known donor whose name the line has.
    let donorOptions: [SelectOption]
    /// The number of further such donors, as in "1 more donor". Nil if all are offered.
    let omittedDonors: String?
    let canSplit: Bool
    let rest: FormField
    /// The label of the choice that adds the rest to a payment. Nil if no option pays an invoice or a Gift Aid claim.
    let overpayment: String?
    let donor: DonorField
    let rowCauses: [SelectOption]
    let remember: FormField?
    let forget: FormField?
    /// Why the decision is preselected. Nil if there is no preselection, or if staff have chosen something else.
    let reason: String?
    let doubt: String?
    /// The number of further payments with the line's amount, as in "3 more payments". Nil if all are offered.
    let omitted: String?
    /// Whether the bank's own text is not stored, so that the page asks for the file again.
    let hasSubstituteText: Bool

    init(_ row: StatementRow, _ visit: DonorsVisit, _ form: Form) {
        let fields = BankRowFields(row.id)
        let parts = fields.options(in: form)
        id = row.id.description
        day = DonorsText.day(row.date)
        bankText = row.text.isEmpty ? "No text" : row.text
        amount = MoneyText.exact(row.money)
        lineUnits = "\(abs(row.money.amount))"
        group = BankSum.group(of: row.money)
        isIncoming = row.money.amount > 0
        decision = form.field(fields.decision)
        options = row.options.enumerated().map { index, option in
            Option(
                value: option.id,
                text: option.text,
                shares: BankSum.Kind.ofOptions.map { "\($0.amount(in: option))" }.joined(separator: " "),
                isPartial: abs(option.amount) < abs(row.money.amount),
                isChosen: form.text(fields.decision) == option.id,
                partName: fields.partPrefix + "\(index)",
                isPart: parts.contains(option.id)
            )
        }
        let donors = isIncoming ? row.possibleDonors.filter { $0.id != row.donor?.id } : []
        donorOptions = zip(donors, donors.distinctLabels).prefix(Self.maxOfferedDonors).map { donor, label in
            let value = BankRowFields.giftPrefix + donor.id.description
            return SelectOption(
                value: value,
                text: "A new gift from " + label,
                isChosen: value == form.text(fields.decision)
            )
        }
        let omittedCount = donors.count - donorOptions.count
        omittedDonors = omittedCount == 0 ? nil : DonorsText.count(omittedCount, "more donor")
        canSplit = options.count > 1
        rest = form.field(fields.rest)
        let dues = row.options.flatMap(\.entries).filter { $0.action == .pay }.map(\.item.id.kind)
        let excesses = [
            dues.contains(.invoice) ? "paid too much, to be returned" : nil,
            dues.contains(.claim) ? "interest on the claim" : nil,
        ].compactMap(\.self)
        overpayment = excesses.isEmpty ? nil : CountText.capital(excesses.joined(separator: ", or "))
        donor = DonorField(fields.donor, label: "Donor (empty: none)", of: visit.organization, in: form)
        rowCauses = visit.overview.events.filter { $0.status != .cancelled && $0.currency == row.money.currency }.map {
            let value = $0.id.description
            return SelectOption(value: value, text: $0.details.name, isChosen: value == form.text(fields.cause))
        }
        remember = row.canRemember ? form.field(fields.remember) : nil
        forget = row.canRemember && row.isRemembered ? form.field(fields.forget) : nil
        reason =
            switch form.text(fields.decision) == row.preselectedValue ? row.reason : nil {
            case .name: "the amount and the name match"
            case .reference: "the amount and the reference match"
            case .payer: "you asked to remember this payer"
            case .expense: "nothing suggests a refund"
            case .repetition: "another statement has this line, with the same balance"
            case nil: nil
            }
        doubt = row.doubt?.text
        omitted = row.omittedCount == 0 ? nil : DonorsText.count(row.omittedCount, "more payment")
        hasSubstituteText = row.hasSubstituteText
    }
}

extension StatementRow.Doubt {
    fileprivate var text: String {
        switch self {
        case .repetition(let other):
            let text = other.text.map { ": “\($0.description)”" } ?? ""
            return "Another statement has this amount on \(DonorsText.day(other.date))\(text). "
                + "If it is the same payment, choose “Not for these books”."
        case .recorded: return "Your books may have this money already. See the choices that begin with “Recorded”."
        case .sharedText: return "Several donors may give this amount under this name. Choose whose money it is."
        case .returnedMoney:
            return "This may be a refund or a bounce. If that is not offered, confirm its gift or its deposit first."
        case .overlookedRefund(let refund):
            let amount = MoneyText.exact(Money(-refund.money.amount, refund.money.currency))
            return "\(amount) went to this payer on \(DonorsText.day(refund.date)), and is not in these books. "
                + "If that was a refund, decide its line again."
        }
    }
}

extension LineOption {
    private static let maxListedItems = 4

    fileprivate var text: String {
        if let whole = entries.first, whole.action == .refund, amount != whole.money.amount {
            let part = MoneyText.short(Money(-amount, whole.money.currency))
            return "\(whole.verb) \(whole.summary) · only \(part) of it"
        }
        guard let first = entries.first, let last = entries.last, first.action == .deposit else {
            return entries.map { "\($0.verb) \($0.summary)" }.joined(separator: " + ")
        }
        let items =
            entries.count > Self.maxListedItems
            ? "\(entries.count) payments in hand, from \(first.summary) to \(last.summary)"
            : entries.map(\.summary).joined(separator: " + ")
        return "\(first.verb) \(items)"
    }
}

extension BankEntry {
    fileprivate var verb: String {
        switch action {
        case .match: "Recorded:"
        case .pay: "Pays"
        case .deposit: "Deposit of"
        case .bounce: "Bounce of"
        case .refund: "Refund of"
        }
    }

    /// Such as `bounce of a gift · Ada Alder · cheque · 000417`.
    var title: String {
        let prefix = action != .match || movement == .received ? "" : movement == .bounced ? "bounce of " : "refund of "
        return [prefix + item.id.kind.noun, item.names.first, item.method?.name, item.reference]
            .compactMap(\.self).joined(separator: " · ")
    }

    fileprivate var summary: String {
        let amount = MoneyText.short(Money(abs(money.amount), money.currency))
        return "\(title) · \(amount)" + (action == .pay ? " due" : " · \(DonorsText.day(date))")
    }
}
