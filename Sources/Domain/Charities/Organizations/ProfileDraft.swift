package import DomainAccounts
import DomainCalendar
package import DomainCore
package import DomainNotifications

/// The parts of a profile that its owners type. Saving a draft replaces all of them, so nil removes any value but the
/// slug.
package struct OrganizationProfileDraft: Hashable, Sendable {
    /// Nil keeps the current slug, or derives the first one from the name.
    package var slug: String?
    package var legalName: String?
    package var address: String?
    package var registrationNumber: String?
    package var contactEmail: String?
    /// The zone that dates receipts and statements. Nil means UTC.
    package var timeZone: String?
    package var taxYearStart = TaxYearStart.january
    /// Plain text, or one `https` URL.
    package var privacyNotice: String?
    /// Plain text, or one `https` URL.
    package var terms: String?
    /// Plain text, or one `https` URL.
    package var refundPolicy: String?
    package var color: BrandColor?
    package var country: String?
    /// The currency that is proposed for new events.
    package var currency: Currency?
    package var language: Language?

    package static let textCharacters = 1...20_000
    private static let addressLines = 6

    package init() {}

    /// Returns the draft in its stored form.
    ///
    /// - Throws: `invalid`.
    @inline(never) package func validated() throws -> Self {
        var draft = self
        var faults = ValidationErrorCollector()
        func check(_ pointer: String, _ text: String?, _ characters: ClosedRange<Int>, lines: Bool = false) {
            if let text { faults.check(pointer, text, characters: characters, lines: lines) }
        }
        let lines = address?.split(whereSeparator: \.isNewline).map { line in
            line.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        }
        let filled = (lines ?? []).filter { !$0.isEmpty }
        draft.address = filled.isEmpty ? nil : filled.joined(separator: "\n")
        check("/legalName", legalName, 1...200)
        check("/address", draft.address, 1...400, lines: true)
        check("/registrationNumber", registrationNumber, 1...100)
        check("/privacyNotice", privacyNotice, Self.textCharacters, lines: true)
        check("/terms", terms, Self.textCharacters, lines: true)
        check("/refundPolicy", refundPolicy, Self.textCharacters, lines: true)
        if let country {
            draft.country = country.uppercased()
            if country.count != 2 || !country.allSatisfy({ $0.isASCII && $0.isLetter }) {
                faults.add("/country", "invalid", "must be the two letters of an ISO 3166 code, such as GB")
            }
        }
        if filled.count > Self.addressLines {
            faults.add("/address", "too-long", "must have at most \(Self.addressLines) lines")
        }
        if let rule = contactEmail.flatMap(Profile.violatedRule(ofNewAddress:)) {
            faults.add("/contactEmail", "invalid", rule)
        }
        if let timeZone {
            draft.timeZone = NamedTimeZone(timeZone)?.name
            if draft.timeZone == nil {
                faults.add("/timeZone", "unknown-time-zone", "must be a time zone, such as Europe/London")
            }
        }
        if let slug {
            draft.slug = OrganizationSlug.text(slug)
            if draft.slug == nil { faults.add("/slug", "invalid", OrganizationSlug.rule) }
        }
        try faults.finish()
        return draft
    }
}
