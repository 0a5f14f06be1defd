/// A bill, or a part of one, in cents. The formulas are those of `docs/organizers/helpers.md`.
struct ModelBill: Equatable {
    /// Gross less discount.
    var price = 0
    var discount = 0
    var tax = 0
    var tip = 0
    var commission = 0

    var gross: Int { price + discount }
    var total: Int { price + tax + tip }
    var earnings: Int { gross - commission + tip }

    /// The amounts, by the names of their JSON members.
    var members: [String: Int] {
        ["total": total, "discount": discount, "tax": tax, "tip": tip, "commission": commission, "earnings": earnings]
    }

    /// Returns the part that a refund or chargeback of this amount reverses.
    func part(_ amount: Int) -> ModelBill {
        guard amount < total else { return self }
        let weights = [price, tax, tip]
        var shares = weights.map { $0 * amount / total }
        let byRemainder = weights.indices.sorted { weights[$0] * amount % total > weights[$1] * amount % total }
        for index in byRemainder.prefix(amount - shares.reduce(0, +)) { shares[index] += 1 }
        var part = ModelBill(price: shares[0], discount: discount * amount / total, tax: shares[1], tip: shares[2])
        if gross > 0 { part.commission = commission * part.gross / gross }
        return part
    }

    static prefix func - (bill: ModelBill) -> ModelBill { ModelBill() - bill }

    static func - (left: ModelBill, right: ModelBill) -> ModelBill {
        ModelBill(
            price: left.price - right.price,
            discount: left.discount - right.discount,
            tax: left.tax - right.tax,
            tip: left.tip - right.tip,
            commission: left.commission - right.commission
        )
    }
}

/// The prices of a service, with the site's commission and its one promo code.
struct ModelPrices {
    static let percentOff = 15
    static let maxDiscount = 700

    let baseFee: Int
    let minuteFee: Int
    /// At most `baseFee`, so that no estimate limits it.
    let cancelFee: Int
    let taxBasisPoints: Int
    let commissionBasisPoints: Int

    func gross(minutes: Int) -> Int { baseFee + minuteFee * minutes }

    func bill(gross: Int, hasPromo: Bool) -> ModelBill {
        let discount = hasPromo ? min(gross * Self.percentOff / 100, Self.maxDiscount) : 0
        return ModelBill(
            price: gross - discount,
            discount: discount,
            tax: ((gross - discount) * taxBasisPoints + 5_000) / 10_000,
            commission: gross * commissionBasisPoints / 10_000
        )
    }
}
