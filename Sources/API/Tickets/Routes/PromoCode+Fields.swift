import APIPageFramework
import APIRequestHandling
import APISiteServices

extension PromoCode {
    static let codeRule = TextRule.text(1...40)

    static let fields = InputFields<PromoCode> {
        InputField(required: "code", \.code, codeRule, "Must not contain spaces.").normalized(\.composed).inForm("Code")
        InputField("percentOff", \.percentOff, IntegerRule.integer(1...100), "Applied per ticket and rounded down.")
            .inForm("Per cent off", named: "percent", required: true)
        InputField("amountOff", \.amountOff, .money, "Minor units for each ticket, at most its price.")
            .instead(of: "percentOff").inForm("Amount off", named: "amount", required: true)
        InputField("budget", \.budget, .money, "The maximum total discount, in minor units.")
            .inForm("Maximum total discount")
        InputField("maxTickets", \.ticketLimit, IntegerRule.integer(1...TicketTypeDetails.greatestQuantity))
            .inForm("Ticket limit", named: "limit")
        InputField("ticketTypeIds", \.types, .list(of: .id(), 1...TicketType.limit), or: [], "All types if absent.")
        InputField("startsAt", \.starts, .time)
        InputField("endsAt", \.ends, .time).inForm("Valid until")
    }

    static func blank(for event: EventID) -> PromoCode { PromoCode("", for: event, discount: .percent(1)) }

    var percentOff: Int64? {
        get { if case .percent(let percent) = discount { percent } else { nil } }
        set { if let newValue { discount = .percent(newValue) } }
    }

    var amountOff: Int64? {
        get { if case .amount(let amount) = discount { amount } else { nil } }
        set { if let newValue { discount = .amount(newValue) } }
    }
}
