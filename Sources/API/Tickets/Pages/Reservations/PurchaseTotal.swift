import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird

/// What a buyer pays for held places and an added gift together.
///
/// The payment form submits the total that it showed, and no payment begins for another one. `page.js` updates it while
/// the buyer types; without the script, the form is shown again with the new total.
struct PurchaseTotal: Sendable {
    /// The hidden field that holds ``minorUnits``.
    static let field = "total"

    let minorUnits: Int64
    /// Nil without a gift.
    let gift: String?
    let sum: String
    let button: String

    init(_ held: Reservation, gift: Int64?) {
        let total = held.total(withGift: gift)
        minorUnits = total.amount
        self.gift = gift.map { MoneyText.exact(Money($0, held.currency)) }
        sum = MoneyText.exact(total)
        button = total.amount == 0 ? tr("Get the tickets") : tr("Pay \(MoneyText.short(total))")
    }

    /// The response to `page.js`. Its members are named after the elements with `data-sum`.
    var reply: PageReply {
        let json = JSON.object([
            ("minorUnits", .string("\(minorUnits)")), ("gift", .string(gift ?? "")), ("sum", .string(sum)),
            ("button", .string(button)),
        ])
        let headers: HTTPFields = [.contentType: "application/json", .cacheControl: "no-store", .noSniff: "nosniff"]
        return .other(Response(status: .ok, headers: headers, body: .init(byteBuffer: json.text)))
    }
}
