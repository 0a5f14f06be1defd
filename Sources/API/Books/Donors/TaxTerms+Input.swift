import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices

/// Reads a gift's tax terms from an API body or from the partial `tax-terms-fields`, wherever staff record a gift.
extension TaxTerms {
    private static let benefitRule = TextRule.text(1...benefitCharacters)

    @Sendable static func read(_ body: inout Body) -> TaxTerms {
        let value = IntegerRule(range: 0...OfflineGift.maxAmount, unit: "minor units")
        var terms = TaxTerms(
            benefit: body.alternative("benefit", benefitRule, "What the donor received. It needs `valueReceived`."),
            valueReceived: body.alternative("valueReceived", value, "The market value of `benefit`.") ?? 0,
            isDeductible: !body.optional("noTaxReceipt", .rareFlag, or: false, "True if no part is deductible.")
        )
        let about = "The day on which it was mailed, for its documents. Give it in the United States and Canada."
        terms.postmarkedOn = body.alternative("postmarkedOn", .date, about)
        return terms
    }

    static func read(from form: inout Form, in currency: Currency) -> TaxTerms {
        let earlier = form.faults.count
        var terms = TaxTerms(
            benefit: form.optional("benefit", "What the donor received", benefitRule),
            valueReceived: form.amount("valueReceived", "Value received", in: currency, allowingZero: true) ?? 0,
            isDeductible: !form.isTicked("noTaxReceipt")
        )
        terms.postmarkedOn = form.optional("postmarkedOn", "Postmark", .date)
        guard form.faults.count == earlier else { return terms }
        if terms.valueReceived > 0, terms.benefit == nil {
            form.refuse("benefit", "What the donor received", "Please describe it: the receipt must name it.")
        } else if terms.valueReceived == 0, terms.benefit != nil {
            form.refuse("valueReceived", "Value received", "Please enter what it is worth, or remove its description.")
        }
        return terms
    }

    /// Returns whether the form states any tax terms, in which case the page shows their fields unfolded.
    static func areStated(in form: Form) -> Bool {
        form.text("benefit") != nil || form.text("valueReceived") != nil || form.isTicked("noTaxReceipt")
    }

    func suggest(in form: inout Form, _ currency: Currency) {
        form.suggest(postmarkedOn?.description, for: "postmarkedOn")
        form.suggest(benefit, for: "benefit")
        form.suggest(valueReceived > 0 ? MoneyText.plain(Money(valueReceived, currency)) : nil, for: "valueReceived")
        form.suggest(isDeductible ? nil : "yes", for: "noTaxReceipt")
    }
}
