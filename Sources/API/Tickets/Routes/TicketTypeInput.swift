import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices

/// The details of a ticket type, and the currency that a request has named with the price. For a type that is sold by
/// the table (`admits`), `valueReceived` and `maxPerUser` also refer to whole tables.
struct TicketTypeInput: Sendable {
    var details = TicketTypeDetails(name: "", price: 0)
    var currency: Currency?

    private static let quantities = IntegerRule.integer(0...TicketTypeDetails.greatestQuantity)
    private static let perUser = IntegerRule.integer(1...TicketTypeDetails.greatestPlacesPerUser)
    private static let aboutValue = "What a ticket is worth, in minor units. Absent: no part of the price is a gift."
    private static let aboutAdmits = """
        The guests per unit, such as 10 for a table. The price and all quantities are per unit. It cannot be changed.
        """

    static let fields = InputFields<Self> {
        InputField(required: "name", \.details.name, .text(1...200)).inForm("Name")
        InputField(required: "price", \.price, PriceRule(), "Minor units or a money object. 0 for a free ticket.")
            .inForm("Price")
        InputField("quantity", \.details.quantity, quantities, "Absent: as the event's capacity allows.")
            .inForm("Quantity")
        InputField("blocked", \.details.blocked, quantities, or: 0, "Units that are kept off sale.")
            .inForm("Tickets set aside")
        InputField("saleStartsAt", \.details.saleStarts, .time).inForm("On sale from")
        InputField("saleEndsAt", \.details.saleEnds, .time, "Absent: when the event ends.").inForm("On sale until")
        InputField("maxPerUser", \.details.placesPerUser, perUser, or: Self().details.placesPerUser)
            .inForm("Limit per person", named: "perUser")
        InputField("refundableUntil", \.details.refundableUntil, .time, "Absent: buyers can return only free tickets.")
            .inForm("Refundable until")
        InputField("transferable", \.details.isTransferable, .flag, or: true).inForm("Transferable")
        InputField("valueReceived", \.details.valueReceived, .moneyOrZero, aboutValue).inForm("Value received")
        InputField("admits", \.details.admits, .integer(TicketTypeDetails.admitsRange), or: 1, aboutAdmits)
            .rare().inForm("Guests")
    }

    /// The fields that can be changed after the type was created.
    static let changeable = fields.without("admits").described(as: ["price": "Held places keep their price."])

    private var price: PriceRule.Value {
        get { (details.price, currency) }
        set { (details.price, currency) = newValue }
    }

    /// - Throws: 422 if the price's currency differs from the event's.
    func details(in event: Currency) throws(Problem) -> TicketTypeDetails {
        try event.require(currency, at: "/price/currency")
        return details
    }
}

/// A non-negative integer of minor units, or a money object. An empty form field is a free ticket.
private struct PriceRule: FieldRule {
    typealias Value = (amount: Int64, currency: Currency?)

    private let amount = IntegerRule.integer(0...Money.greatestAmount, unit: "minor units")

    var schema: Schema { .oneOf([amount.schema, Body.describe(money).schema]) }
    var example: JSONInput { .integer(2_500) }

    private func money(_ body: inout Body) -> Value {
        (body.required("amount", amount), body.required("currency", .currency))
    }

    func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> Value? {
        if case .object = input { return Body.read(input, &errors, money) }
        return amount.read(input, &errors).map { ($0, nil) }
    }

    func read(_ field: FieldContext, in form: inout Form, stored: Value?) -> Value? {
        (MoneyRule.moneyOrZero.read(field, in: &form, stored: nil) ?? 0, nil)
    }

    func text(of value: Value, in field: FieldContext) -> String? {
        MoneyRule.moneyOrZero.text(of: value.amount, in: field)
    }
}
