package import APIPageFramework
import APIRequestHandling
package import APISiteServices

extension TaxDetails {
    /// The fields of the partial `home-address-fields`, and the company.
    static let fieldNames = [
        "firstName", "lastName", "street", "town", "postalCode", "region", "country", companyField,
    ]
    /// The field for a company as the donor. The name `company` is taken by the invoice on the page of held tickets.
    static let companyField = "donorCompany"

    /// A donor asks for a tax receipt by filling in any field.
    package static func isWanted(in form: Form) -> Bool { fieldNames.contains { form.text($0) != nil } }

    static func read(from form: inout Form) -> TaxDetails? {
        guard isWanted(in: form) else { return nil }
        if form.isTicked("anonymous") {
            let detail = tr(
                "A tax receipt shows your name to the organizer. Please untick this, or remove your address."
            )
            form.refuse("anonymous", tr("Hide my name"), detail)
        }
        var details = readFields(of: &form)
        details.company = form.optional(
            companyField,
            tr("Company, if it is the donor (optional)"),
            .text(1...partLimit)
        )
        return details
    }

    static func readFields(of form: inout Form) -> TaxDetails {
        let part = TextRule.text(1...partLimit)
        return TaxDetails(
            firstName: form.required("firstName", tr("First name"), part),
            lastName: form.required("lastName", tr("Last name"), part),
            street: form.required("street", tr("Street and house number"), part),
            town: form.required("town", tr("Town"), part),
            postalCode: form.required("postalCode", tr("Postal code"), part),
            region: form.optional("region", tr("Province or state (optional)"), part),
            country: form.optional("country", tr("Country (optional)"), part)
        )
    }
}
