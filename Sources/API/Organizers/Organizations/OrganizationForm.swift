import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices

/// The fields of the partial `organization-fields`.
struct OrganizationForm: Sendable {
    let name: String
    let draft: OrganizationProfileDraft
    let bankAccount: String?

    struct Month: Sendable {
        let number: Int
        let name: String
        let isChosen: Bool
    }

    /// A colour input cannot be empty, so the style sheet's own colour stands for none.
    static let defaultColor = "#163f4b"

    private static let labels = [
        "slug": "Web address", "legalName": "Legal name", "address": "Postal address",
        "registrationNumber": "Charity or tax number", "contactEmail": "Email address for donors",
        "timeZone": "Time zone", "privacyNotice": "Privacy notice", "terms": "Terms", "refundPolicy": "Refund policy",
        "country": "Country",
    ]

    @Sendable static func read(_ form: inout Form) -> OrganizationForm {
        let name = form.required("name", "Name", .text(1...200))
        var draft = OrganizationProfileDraft()
        draft.slug = form.text("slug")
        draft.legalName = form.text("legalName")
        draft.address = form.text("address")
        draft.registrationNumber = form.text("registrationNumber")
        draft.contactEmail = form.text("contactEmail")
        draft.timeZone = form.text("timeZone")
        // Text that is pasted from a word processor has tabs.
        draft.privacyNotice = form.text("privacyNotice")?.replacing("\t", with: " ")
        draft.terms = form.text("terms")?.replacing("\t", with: " ")
        draft.refundPolicy = form.text("refundPolicy")?.replacing("\t", with: " ")
        if form.text("color") != defaultColor { draft.color = form.optional("color", "Colour", FormRule<BrandColor>()) }
        draft.country = form.text("country")
        draft.currency = form.optional("currency", "Currency", .currency)
        draft.language = form.optional("language", "Donors’ language", .choice(Language.self))
        let month = Int(form.text("taxYearMonth") ?? "1")
        let day = Int(form.text("taxYearDay") ?? "1")
        if let month, let day, let start = TaxYearStart(month: month, day: day) {
            draft.taxYearStart = start
        } else {
            form.refuse("taxYearDay", "The tax year begins on", "Please enter a date that occurs every year.")
        }
        do { draft = try draft.validated() } catch { refuse(error, in: &form) }
        let account = form.text("bankAccount") == nil ? nil : form.bankAccount("bankAccount")
        return OrganizationForm(name: name, draft: draft, bankAccount: account)
    }

    /// Marks the fields that a validation error names.
    static func refuse(_ error: any Error, in form: inout Form) {
        for fault in (error as? DomainError)?.faults ?? [] {
            let field = String(fault.pointer.dropFirst())
            form.refuse(field, labels[field] ?? field, "It \(fault.detail).")
        }
    }

    static func suggest(_ details: OrganizationProfiles.Details, _ account: SavedBankAccount?, in form: inout Form) {
        let profile = details.identity.profile
        let values: [(String, String?)] = [
            ("name", details.identity.name), ("slug", profile.slug), ("legalName", profile.legalName),
            ("address", profile.address), ("registrationNumber", profile.registrationNumber),
            ("contactEmail", profile.contactEmail), ("timeZone", profile.timeZone),
            ("taxYearMonth", "\(profile.taxYearStart.month)"), ("taxYearDay", "\(profile.taxYearStart.day)"),
            ("privacyNotice", details.texts.privacyNotice), ("terms", details.texts.terms),
            ("bankAccount", account?.account), ("refundPolicy", details.texts.refundPolicy),
            ("color", profile.color?.description ?? defaultColor), ("country", profile.country),
            ("currency", profile.currency?.code), ("language", profile.language),
        ]
        for (name, value) in values { form.suggest(value, for: name) }
        for (name, label) in labels { form.describe(name, label: label) }
        form.couple(["taxYearMonth", "taxYearDay"])
    }

    static func months(_ form: Form) -> [Month] {
        (1...12).compactMap { CalendarDate(year: 2001, month: $0, day: 1) }.map { date in
            let name = TimeText.Parts(date: date, hour: 0, minute: 0).month
            return Month(number: date.month, name: name, isChosen: form.text("taxYearMonth") == "\(date.month)")
        }
    }
}

extension Form {
    /// Proposes an organization for a new event, with its time zone and currency: the one that the link names, or else
    /// the first. A volunteer who overlooks the field must not raise the charity's money in their own name.
    mutating func suggestOrganizer(among managed: [Organization], named id: String?, _ platform: Platform) async throws
    {
        guard names(like: "organization").isEmpty,
            let organization = managed.first(where: { id == nil || $0.id.description == id })
        else { return }
        suggest(organization.id.description, for: "organization")
        let profile = try await platform.profiles.details(of: organization.id).identity.profile
        suggest(profile.timeZone, for: "timeZone")
        suggest((profile.currency ?? Country.named(profile.country)?.currency)?.code, for: "currency")
    }
}
