package import APIPageFramework
import APIRequestHandling
package import APISiteServices
import KVStore

/// What a payer can state for tax documents, for the partial `tax-fields`. Every form that takes a gift has it.
package struct TaxFields: Sendable {
    let giftAid: GiftAidFields?
    let isTaxSectionOpen: Bool
    /// Whether Gala issues tax receipts to companies in this country. If not, the form refers them to the organizer.
    let coversCompanies: Bool

    /// Returns nil if the organization's country needs nothing but the payer's name, and the form has no tax details.
    init?(country: CountryProfile?, giftAidCharity: String?, _ form: Form) {
        giftAid = giftAidCharity.map { GiftAidFields(charity: $0, form) }
        isTaxSectionOpen = TaxDetails.isWanted(in: form) || giftAid?.isDeclared == true
        coversCompanies = country?.coversCompanies ?? true
        let needsAddress = country.map { $0.needsDonorAddress && !$0.hasGiftAid } ?? false
        guard giftAid != nil || isTaxSectionOpen || needsAddress else { return nil }
    }

    package static func offered(for event: Event, _ form: Form, _ platform: Platform) async throws -> Self? {
        guard event.namedOrganization != nil else { return nil }
        let snapshot = try await platform.services.database.snapshot().remembering()
        let country = try await snapshot.identityAndCountry(of: event.namedOrganization).country
        let charity = try await GiftAidFields.charity(of: event, in: snapshot)
        return Self(country: country, giftAidCharity: charity, form)
    }

    /// Returns nil if the payer states nothing.
    package static func read(from form: inout Form, for event: EventID, in currency: Currency) -> TaxDetails? {
        GiftAidFields.read(from: &form, for: event, in: currency) ?? TaxDetails.read(from: &form)
    }

    package static func suggest(_ details: TaxDetails, in form: inout Form) {
        for (name, value) in details.parts {
            form.suggest(value, for: name == "company" ? TaxDetails.companyField : name)
        }
        form.suggest(details.giftAid?.scope.name, for: GiftAidFields.name)
    }
}
