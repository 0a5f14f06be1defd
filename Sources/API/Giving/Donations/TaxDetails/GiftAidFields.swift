package import APIPageFramework
import APIRequestHandling
package import APISiteServices
package import KVStore

/// The UK Gift Aid declaration on the gift form, for the partial `gift-aid-fields`.
package struct GiftAidFields: Sendable {
    static let name = "giftAid"

    /// The wording of a declaration for this gift only. ``enduring`` also covers past and future gifts.
    let single: String
    let enduring: String
    let liability = GiftAidWording.liability
    let isDeclared: Bool

    init(charity: String, _ form: Form) {
        single = GiftAidWording.request(.gift, to: charity)
        enduring = GiftAidWording.request(.all, to: charity)
        isDeclared = form.text(Self.name) != nil
    }

    /// Returns the charity's legal name for a declaration, or nil if the event's form does not offer Gift Aid.
    package static func charity(of event: Event, in snapshot: Snapshot) async throws -> String? {
        guard event.currency == GiftAidChoice.currency, let id = event.namedOrganization else { return nil }
        return try await snapshot.offersGiftAid(id) ? snapshot.charity(id).legalName : nil
    }

    /// Returns nil if the donor declares nothing.
    static func read(from form: inout Form, for event: EventID, in currency: Currency) -> TaxDetails? {
        guard currency == GiftAidChoice.currency,
            let scope = form.optional(name, "Gift Aid", .choice(GiftAidChoice.Scope.self))
        else { return nil }
        if form.isTicked("anonymous") {
            form.refuse("anonymous", tr("Hide my name"), tr("Gift Aid shows your name to the organizer."))
        }
        var details = readDonor(from: &form)
        details.giftAid = GiftAidChoice(event: event, scope: scope)
        return details
    }

    /// Reads a name and home address that HMRC accepts.
    package static func readDonor(from form: inout Form) -> TaxDetails {
        let earlier = form.faults.count
        let details = TaxDetails.readFields(of: &form)
        guard form.faults.count == earlier else { return details }
        for part in details.nonLatinParts { form.refuse(part, "Gift Aid", tr("Please use Latin letters.")) }
        switch details.giftAidDoubt {
        case .couple, .company:
            form.refuse("firstName", tr("First name"), tr("Gift Aid is for one person. Please enter only their name."))
        case .title: form.refuse("firstName", tr("First name"), tr("Please enter a first name, not only a title."))
        case .address, nil: break
        }
        if !details.isLocatable {
            let advice = tr("Please enter a full UK postcode, or the English name of another country.")
            form.refuse("postalCode", tr("Postal code"), advice)
        }
        return details
    }
}
