import APIPageFramework
import APISiteServices
import KVStore

/// What an owner has yet to set up, for the partial `next-steps`. A step disappears when it is done.
struct NextSteps: Sendable {
    struct Step: Sendable {
        let text: String
        let reason: String
        let address: String
    }

    let steps: [Step]
    /// Whether the list starts expanded. It is collapsed once gifts have arrived and only optional steps remain.
    let isOpen: Bool

    /// Returns nil if nothing is left, and for anybody but an owner of the organization that the page is about.
    init?(hasGifts: Bool, _ platform: Platform) async throws {
        let scope = PageScope.current
        guard scope.workspace?.role == .owner, let identity = scope.workspace?.identity else { return nil }
        let profile = identity.profile
        let home = "/organizations/\(identity.id)"
        let snapshot = try await platform.services.database.snapshot()
        async let start = snapshot.startPage(of: identity.id)
        let receipts = try await snapshot.receiptSettings(of: identity.id)
        var steps: [Step] = []
        func add(_ text: String, _ reason: String, at path: String, if isMissing: Bool) {
            if isMissing { steps.append(Step(text: text, reason: reason, address: home + path)) }
        }

        add("Add your postal address", "Receipts show it.", at: "/profile#address", if: profile.address == nil)
        add(
            "Add an email address for donors",
            "Replies to your emails go there.",
            at: "/profile#contactEmail",
            if: profile.contactEmail == nil
        )
        if scope.site.owner?.id == identity.id {
            let reason = "Card networks require it on your site."
            add("Add a privacy notice", reason, at: "/profile#privacyNotice", if: !profile.hasPrivacyNotice)
            add("Add a refund policy", reason, at: "/profile#refundPolicy", if: !profile.hasRefundPolicy)
        }
        if let warning = receipts?.warning(for: identity, at: platform.services.now) {
            let isUnsigned = receipts?.lacksSignature == true
            add("Upload a signature", warning, at: "/receipt-settings#signature", if: isUnsigned)
            add("Enter your new exemption notice", warning, at: "/receipt-settings#exemptionNotice", if: !isUnsigned)
        }
        if receipts?.lacksInvoiceNote == true {
            add(
                "Add an invoice note",
                "In your country, an invoice must say why it has no VAT.",
                at: "/receipt-settings#invoiceNote",
                if: try await snapshot.newestInvoice(of: identity.id) != nil
            )
        }
        let isRequiredMissing = !steps.isEmpty

        add(
            "Add your charity or tax number",
            "Tax receipts need it.",
            at: "/profile#registrationNumber",
            if: profile.registrationNumber == nil
        )
        if receipts?.country == nil, let country = CountryProfile.allCases.first(where: { $0.name == profile.country })
        {
            add(
                country.hasGiftAid ? "Turn on Gift Aid" : "Set up tax receipts",
                country.hasGiftAid
                    ? "Choose the United Kingdom. Your gift form then asks donors for a declaration."
                    : "Choose \(country.title), so that receipts have the wording that donors need for their taxes.",
                at: "/receipt-settings",
                if: true
            )
        }
        add(
            "Give your home page a picture and your own words",
            "It also has a place for your sponsors’ logos.",
            at: "/home-page",
            if: try await start == StartPage()
        )
        if steps.isEmpty { return nil }
        self.steps = steps
        isOpen = isRequiredMissing || !hasGifts
    }
}
