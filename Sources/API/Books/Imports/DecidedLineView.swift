import APIGiving
import APIPageFramework
import APISiteServices

/// One line of a confirmed import with the decision about it, for the template `line-decision`.
struct DecidedLineView: Sendable {
    let upload: String
    let line: String
    let what: String
    let state: String
    let mayBeDuplicate: Bool
    let donor: DonorField
    /// Whether staff must import the file again to change the decision, in which case `options` is empty.
    let needsFile: Bool
    /// Each value is a decision, followed by the kind and the id of its target if it needs one.
    let options: [SelectOption]

    init(_ decided: DecidedLine, in file: GiftImport, _ form: Form) {
        let decision = decided.decision
        let money = decided.decision.money
        upload = decided.appearance.upload.description
        line = "\(decided.appearance.line)"
        let amount = (money.amount < 0 ? "−" : "") + MoneyText.short(Money(abs(money.amount), money.currency))
        what = "\(amount) on \(DonorsText.day(decision.date))"
        let isGone =
            decided.subject == nil && decision.parts.isEmpty && decision.kind != .ignored && decision.kind.isFinal
            && decision.target?.kind != .undeposited
        let details = [
            decision.text?.description, decided.subject?.names.first, decided.subject?.reference,
            isGone ? "since bounced or removed" : nil,
        ].compactMap(\.self)
        state = ([Self.text(of: decision)] + details).joined(separator: " · ")
        mayBeDuplicate = decided.mayBeDuplicate
        donor = DonorField("donor-" + line, label: "For a gift, another donor", of: file.organization, in: form)
        // Only the file has the donor of a row that was left out.
        let canChange = decision.kind.isFinal && decision.kind != .ignored && money.amount > 0
        options = canChange ? Self.options(of: decided) : []
        needsFile = !canChange
    }

    private static func text(of decision: LineDecision) -> String {
        switch decision.kind {
        case .open: "Not decided"
        case .gift: "Booked as a gift"
        case .payment: decision.target?.kind == .promise ? "Paid a promise" : "Paid an invoice"
        case .recorded: "Already recorded as \(decision.target?.kind.noun ?? "a gift")"
        case .ignored: "Left out"
        case .refund: "Deducted as a refund"
        case .unchanged: "Left its gift unchanged"
        }
    }

    private static func options(of decided: DecidedLine) -> [SelectOption] {
        let present = decided.decision.kind.name
        var all = [(value: present, text: "The present decision is right")]
        for item in decided.alternatives {
            let kind: LineDecision.Kind = item.id.kind.isDue ? .payment : .recorded
            all.append(("\(kind.name) \(item.id.kind.name) \(item.id.id)", item.choiceText))
        }
        let plain = [
            (value: "gift", text: "It is a new gift"),
            (value: "ignored", text: "It is no gift or ticket: leave it out"),
        ]
        return (all + plain.filter { $0.value != present }).map {
            SelectOption(value: $0.value, text: $0.text, isChosen: $0.value == present)
        }
    }
}

extension MoneyItem {
    var summary: String {
        let amount = MoneyText.short(money)
        let figures = id.kind.isDue ? [amount + " due"] : [amount, DonorsText.day(date)]
        return ([names.first, reference].compactMap(\.self) + figures).joined(separator: " · ")
    }

    var choiceText: String { "\(id.kind.isDue ? "It pays" : "It is recorded as") \(id.kind.noun): \(summary)" }
}

extension MoneyReference.Kind {
    var noun: String {
        switch self {
        case .offlineGift, .onlineGift: "a gift"
        case .sale: "a payment for tickets"
        case .deposit: "a deposit"
        case .undeposited: "cheques and cash whose deposit you have yet to record"
        case .invoice: "an invoice"
        case .promise: "a promise"
        case .payout: "a payout"
        case .claim: "a Gift Aid claim"
        }
    }
}
