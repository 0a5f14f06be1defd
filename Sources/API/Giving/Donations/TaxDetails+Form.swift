package import APIFrame
internal import APIKit
package import APIPlatform

extension TaxDetails {
    /// The fields of the partial `home-address-fields`.
    static let fieldNames = ["firstName", "lastName", "street", "town", "postalCode", "region", "country"]

    /// A donor asks for a tax receipt by filling in any field.
    package static func isWanted(in form: Form) -> Bool { fieldNames.contains { form.text($0) != nil } }

    package static func read(from form: inout Form) -> TaxDetails? {
        guard isWanted(in: form) else { return nil }
        if form.isTicked("anonymous") {
            let detail = tr(
                "A tax receipt shows your name to the organizer. Please untick this, or remove your address."
            )
            form.refuse("anonymous", tr("Hide my name"), detail)
        }
        return readFields(of: &form)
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
