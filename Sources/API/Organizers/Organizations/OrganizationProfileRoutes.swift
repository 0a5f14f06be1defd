package import APIRequestHandling
package import APISiteServices
import HTTPTypes
import Hummingbird
import NIOCore

/// An organization's profile, logo and bank account.
struct OrganizationProfileRoutes: SimpleRouteGroup {
    static let title = "Organization profiles"
    static let about = """
        A profile names an organization on its pages, mails, receipts and tickets, and sets the time zone and tax year \
        of its statements. It is public, apart from the bank account, unless moderation has suspended the \
        organization. A personal organization has none.
        """
    static let problems: [ProblemKind] = []

    let platform: Platform
    private var profiles: OrganizationProfiles { platform.profiles }

    var routes: [Route] { ofProfile + ofLogo + ofBankAccount }

    private var ofProfile: [Route] {
        [
            Route(
                .get("/v1/organizations/{id}/profile"),
                "Returns an organization's profile.",
                for: .nobody,
                reply: .value(Self.profile, .shared)
            ) { call in
                try await profiles.requireVisible(call.id("id"), to: nil)
                return try await profiles.details(of: call.id("id"))
            },
            Route(
                .put("/v1/organizations/{id}/profile"),
                "Replaces an organization's profile. For its owners.",
                details: "Absent members are cleared, except for `slug`. The last five former slugs keep working.",
                for: .users(foreign: 403),
                bodyBytesLimit: 256 << 10,
                body: Self.draft,
                reply: .value(Self.profile)
            ) { call in
                try await profiles.save(call.body, of: call.id("id"), call.actor())
            },
        ]
    }

    private var ofLogo: [Route] {
        let body = Operation.BodyDescription(bytesLimit: PictureConverter.bytesLimit, mediaType: "image/png") {
            (.string(), .string("@logo.png"))
        }
        let image = ResponseDescription(status: 200, about: "The logo.", schema: .string(), mediaType: "image/png")
        return [
            Route(
                .get("/v1/organizations/{id}/logo"),
                "Returns an organization's logo.",
                for: .nobody,
                reply: Reply<[UInt8]>([image]) { bytes, context in
                    try Response(logo: bytes, cacheControl: "no-cache", context.budget)
                }
            ) { call in
                try await profiles.requireVisible(call.id("id"), to: nil)
                return try await profiles.logo(of: call.id("id"))
            },
            Route(
                .put("/v1/organizations/{id}/logo"),
                "Sets an organization's logo. For its owners.",
                details: "The body is a JPEG, PNG or WebP file. It is scaled down and stripped of its metadata.",
                for: .users(foreign: 403),
                largeBody: body,
                bytesLimit: Self.logoBytesLimit,
                reply: .nothing,
                problems: [.storageQuotaExceeded]
            ) { call in
                try await profiles.setLogo(upload: call.body.bytes[...], of: call.id("id"), call.actor())
            },
            Route(
                .delete("/v1/organizations/{id}/logo"),
                "Removes an organization's logo. For its owners.",
                for: .users(foreign: 403),
                reply: .nothing
            ) { call in
                try await profiles.setLogo(nil, of: call.id("id"), call.actor())
            },
        ]
    }

    @Sendable private static func logoBytesLimit(_ call: Call<Void>) -> Int { PictureConverter.bytesLimit }

    private var ofBankAccount: [Route] {
        [
            Route(
                .get("/v1/organizations/{id}/bank-account"),
                "Returns the account that payout forms propose. For managers.",
                for: .users(foreign: 403),
                reply: .value(Self.bankAccount)
            ) { call in
                try await profiles.bankAccount(of: call.id("id"), call.actor())?.account
            },
            Route(
                .put("/v1/organizations/{id}/bank-account"),
                "Saves or removes the account that payout forms propose. For owners.",
                details: "An IBAN is checked. All owners are notified of a new account.",
                for: .users(foreign: 403),
                body: Self.account,
                reply: .value(Self.bankAccount),
                problems: [.waitingPeriod]
            ) { call in
                try await profiles.setBankAccount(call.body, of: call.id("id"), call.actor())
                return call.body
            },
        ]
    }

    // MARK: Schemas

    private static let profile = ResponseSchema<OrganizationProfiles.Details>(
        "OrganizationProfile",
        [
            .id("organizationId") { $0.identity.id },
            .text("name") { $0.identity.name },
            .text("path", "The path of its public page.") { $0.identity.path },
            .text("slug", .orNull) { $0.identity.profile.slug },
            .text("legalName", .orNull) { $0.identity.profile.legalName },
            .text("address", .orNull) { $0.identity.profile.address },
            .text("registrationNumber", .orNull) { $0.identity.profile.registrationNumber },
            .text("contactEmail", .orNull) { $0.identity.profile.contactEmail },
            .text("timeZone", .orNull) { $0.identity.profile.timeZone },
            .text("taxYearStart") { $0.identity.profile.taxYearStart.description },
            .text("privacyNotice", .orNull) { $0.texts.privacyNotice },
            .text("terms", .orNull) { $0.texts.terms },
            .text("refundPolicy", .orNull) { $0.texts.refundPolicy },
            .text("color", .orNull) { $0.identity.profile.color?.description },
            .text("country", .orNull) { $0.identity.profile.country },
            .text("currency", .orNull) { $0.identity.profile.currency?.code },
            .text("language", .orNull) { $0.identity.profile.language },
            .flag("hasLogo") { $0.identity.profile.logo != nil },
        ]
    )

    private static let bankAccount = ResponseSchema<String?>("SavedBankAccount", [.text("bankAccount", .orNull) { $0 }])

    @Sendable private static func draft(_ body: inout Body) -> OrganizationProfileDraft {
        let long = TextRule.text(OrganizationProfileDraft.textCharacters, lines: true)
        var draft = OrganizationProfileDraft()
        draft.slug = body.optional("slug", .text(1...100), "The page is `/o/{slug}`. Defaults to the name.")
        draft.legalName = body.optional("legalName", .text(1...200), "Printed on receipts. Defaults to the name.")
        draft.address = body.optional("address", .text(1...400, lines: true), "The postal address, in up to 6 lines.")
        draft.registrationNumber = body.optional("registrationNumber", .text(1...100), "The charity or tax number.")
        draft.contactEmail = body.optional("contactEmail", ContactAddressRule(), "The `Reply-To` of its mails.")
        draft.timeZone = body.optional("timeZone", .bytes(1...64, example: "Europe/London"), "An IANA name.")
        draft.taxYearStart = body.optional("taxYearStart", FormRule<TaxYearStart>(), or: .january)
        draft.privacyNotice = body.optional("privacyNotice", long, "Plain text, or one `https` URL.")
        draft.terms = body.optional("terms", long, "Plain text, or one `https` URL.")
        draft.refundPolicy = body.optional("refundPolicy", long, "Plain text, or one `https` URL.")
        draft.color = body.optional("color", FormRule<BrandColor>(), "The colour of its pages, mails and documents.")
        draft.country = body.optional("country", .bytes(2...2, example: "GB"), "An ISO 3166 code.")
        draft.currency = body.optional("currency", .currency, "Proposed for its new events.")
        draft.language = body.optional("language", .choice(Language.self), "For donors who have none of their own.")
        return draft
    }

    @Sendable private static func account(_ body: inout Body) -> String? {
        guard let text = body.optional("bankAccount", .text(1...100), "Null removes it.") else { return nil }
        let reading = IBAN.read(text)
        if case .valid(let iban) = reading { return iban }
        body.check(reading == .other, at: "bankAccount", code: "invalid", "must be an IBAN without a typing error")
        return text
    }
}

/// A new email address, without the spaces that copying adds around it.
package struct ContactAddressRule: Rule {
    package init() {}

    package var schema: Schema { .string(length: 3...254) }
    package var example: JSONInput { .string("ada@example.org") }

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> String? {
        guard let text = input.plainText(&errors, bytes: 1...1_024) else { return nil }
        let words = text.split(whereSeparator: \.isWhitespace)
        let address = words.count == 1 ? String(words[0]) : text
        guard let rule = Profile.violatedRule(ofNewAddress: address) else { return address }
        errors.add(rule)
        return nil
    }
}

extension TaxYearStart: ReadFromText {
    package static var formDescription: String { "a month and a day that every year has, such as 04-06" }
    package static var formSchema: Schema { .string(pattern: "^[0-9]{2}-[0-9]{2}$") }
    package static var formExample: String { "04-06" }
    package static var formBytes: ClosedRange<Int> { 1...16 }
}

extension BrandColor: ReadFromText {
    package static var formDescription: String { "a colour such as #163f4b" }
    package static var formSchema: Schema { .string(pattern: "^#[0-9A-Fa-f]{6}$") }
    package static var formExample: String { "#163f4b" }
    package static var formBytes: ClosedRange<Int> { 1...16 }
}

extension OrganizationProfiles {
    /// Converts an uploaded picture and makes it the logo.
    package func setLogo(upload: ArraySlice<UInt8>, of id: OrganizationID, _ actor: Actor) async throws {
        try await requireOwner(of: id, actor)
        try await setLogo(PictureConverter.shared.logo(bytes: upload).content, of: id, actor)
    }
}
