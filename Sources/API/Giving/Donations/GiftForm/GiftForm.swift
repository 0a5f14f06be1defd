import APIPageFramework
import APIRequestHandling
import APISiteServices

/// The parsed donation form.
struct GiftForm: Sendable {
    /// The fields that are preserved in the URL across sign-in and a provider's card page.
    static let names = [
        "amount", "own", "to-*", "interval", "source", "anonymous", "fee", "public", "contact", "pledge", "attempt",
        GiftAidFields.name, FormDraft.field,
    ]
    /// The fields that are preserved in a ``FormDraft``.
    static let personalNames = ["message", "tribute"] + TaxDetails.fieldNames
    /// The fields that links can prefill.
    static let linkNames = names + ["message", "tribute"]

    /// The API route that scopes the idempotency key. Recurring gifts use it too, so a donor who reuses a submitted
    /// form with another interval must confirm first, as with another amount.
    static let route = Endpoint.donate

    /// The `interval` value of a one-time gift.
    static let once = "once"

    let allocations: [Gift.Allocation]
    /// Nil for a one-time gift.
    let interval: GiftRepetition?
    let isFromCard: Bool
    let isAnonymous: Bool
    let message: String?
    let currency: Currency
    let options: GiftOptions
    /// The card fee that the donor has chosen to cover; nil if they cover none.
    let fee: CardFee?

    static func read(_ form: inout Form, for event: Event, fee: CardFee) -> Self {
        let currency = event.currency
        let choice = form.text("amount")
        let isOwn = form.text("own") != nil || choice == nil || choice == "own"
        let amount = form.amount(isOwn ? "own" : "amount", tr("Amount"), in: currency)
        if amount == nil, !form.faults.contains(where: { $0.name == "own" || $0.name == "amount" }) {
            form.refuse("own", tr("Amount"), tr("Please choose how much you want to give."))
        }
        var allocations = [Gift.Allocation(event: event.id, amount: amount ?? 1)]
        for name in form.names(like: "to-*").prefix(Gift.allocationsLimit) {
            guard let other = EventID(String(name.dropFirst(3))), form.text(name) != nil else { continue }
            if let share = form.amount(name, tr("Another cause"), in: currency) {
                allocations.append(Gift.Allocation(event: other, amount: share))
            }
        }
        let isFromCard = form.text("source") == "card"
        return Self(
            allocations: allocations,
            interval: readInterval(&form),
            isFromCard: isFromCard,
            isAnonymous: form.isTicked("anonymous"),
            message: form.optional(
                "message",
                tr("Message"),
                .text(1...Gift.messageLimit, lines: true, bytes: 1...4 * Gift.messageLimit)
            ),
            currency: currency,
            options: readOptions(&form, for: event),
            fee: isFromCard && form.isTicked("fee") ? fee : nil
        )
    }

    private static func readOptions(_ form: inout Form, for event: Event) -> GiftOptions {
        var options = GiftOptions()
        options.tribute = form.optional("tribute", tr("In honour of"), .text(1...GiftOptions.nameLimit))
        options.showsName = form.isTicked("public")
        options.allowsContact = form.isTicked("contact")
        options.fulfillsPledge = form.isTicked("pledge")
        options.pledge = form.text("pledge").flatMap { PledgeID($0) }
        options.taxDetails = TaxFields.read(from: &form, for: event.id, in: event.currency)
        if form.isTicked("anonymous"), options.showsName || options.allowsContact {
            let detail = tr("If you hide your name, we cannot show it or write to you. Please untick one or the other.")
            form.refuse("anonymous", tr("Hide my name"), detail)
        }
        return options
    }

    /// Returns the text of the pay button: with what the form would charge, or without an amount if it is invalid.
    static func label(of filled: Form, for event: Event, fee: CardFee) -> String {
        withValidAmounts(filled, for: event, fee: fee).map { tr("Give \($0.words)") } ?? tr("Give")
    }

    /// Reads a form that is still being filled in. Returns nil if an amount is invalid.
    static func withValidAmounts(_ filled: Form, for event: Event, fee: CardFee) -> Self? {
        var form = filled
        let gift = read(&form, for: event, fee: fee)
        let isValid = !form.faults.contains { $0.name == "own" || $0.name == "amount" || $0.name.hasPrefix("to-") }
        return isValid ? gift : nil
    }

    private static func readInterval(_ form: inout Form) -> GiftRepetition? {
        guard let name = form.text("interval"), name != once else { return nil }
        let interval = GiftRepetition.all.first { $0.name == name }
        if interval == nil {
            let names = GiftRepetition.all.map(\.name).joined(separator: ", ")
            form.refuse("interval", tr("How often"), tr("Must be one of \(once), \(names)."))
        }
        return interval
    }

    /// The amount to charge, including a covered fee.
    var total: Money {
        let sum = allocations.reduce(0) { $0 + $1.amount }
        return Money(sum + (fee?.addition(to: Money(sum, currency)) ?? 0), currency)
    }

    /// For example `$40` or `$40 every month`.
    var words: String { MoneyText.short(total) + (interval.map { " " + $0.words } ?? "") }

    func gift(from donor: UserID) -> Gift {
        var gift = Gift(
            donor: donor,
            allocations: allocations,
            currency: currency,
            isAnonymous: isAnonymous,
            message: message
        )
        gift.options = options
        return fee?.covered(by: gift) ?? gift
    }

    /// Returns the body of the equivalent API request.
    ///
    /// - Parameter card: The ``CardSource/name`` of the card; nil to pay from the wallet.
    func body(card: String?) -> JSONInput {
        let shares = allocations.map { allocation in
            JSONInput.object([
                .init(name: "eventId", value: .string("\(allocation.event)")),
                .init(name: "amount", value: .integer(allocation.amount)),
            ])
        }
        var source = [JSONInput.Member(name: "type", value: .string(card == nil ? "wallet" : "card"))]
        if let card { source.append(.init(name: "token", value: .string(card))) }
        var members: [JSONInput.Member] = [
            .init(name: "allocations", value: .array(shares)),
            .init(name: "currency", value: .string(currency.code)),
            .init(name: "source", value: .object(source)),
            .init(name: "anonymous", value: .bool(isAnonymous)),
            .init(name: "message", value: message.map { .string($0) } ?? .null),
        ]
        if let interval { members.append(.init(name: "interval", value: .string(interval.name))) }
        if let tribute = options.tribute { members.append(.init(name: "inHonorOf", value: .string(tribute))) }
        if let parts = options.taxDetails?.parts {
            members.append(.init(name: "taxReceipt", value: .object(parts.map { .init(name: $0, value: .string($1)) })))
        }
        if let choice = options.taxDetails?.giftAid {
            let parts = [("eventId", choice.event.description), ("covers", choice.scope.name)]
            members.append(.init(name: "giftAid", value: .object(parts.map { .init(name: $0, value: .string($1)) })))
        }
        if let pledge = options.pledge { members.append(.init(name: "pledgeId", value: .string(pledge.description))) }
        let flags = [
            ("showName", options.showsName), ("allowContact", options.allowsContact),
            ("fulfillsPledge", options.fulfillsPledge), ("coverFee", fee != nil),
        ]
        for (name, isSet) in flags where isSet { members.append(.init(name: name, value: .bool(true))) }
        return .object(members)
    }
}
