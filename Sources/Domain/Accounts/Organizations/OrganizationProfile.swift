package import DomainCore
package import KVStore

/// The public details of an organization. Pages, emails and documents read it, so it holds only short values.
package struct OrganizationProfile: Record, Hashable {
    /// The last part of the organization's page address, `/o/{slug}`.
    package var slug: String?
    /// The registered name, if it differs from the name in daily use.
    package var legalName: String?
    /// The postal address, with line breaks.
    package var address: String?
    /// The charity or tax number.
    package var registrationNumber: String?
    /// The reply address of the organization's emails.
    package var contactEmail: String?
    /// The IANA name of the zone that dates its receipts and statements. Nil means UTC.
    package var timeZone: String?
    package var taxYearStart = TaxYearStart.january
    /// The logo's version, which changes with each new logo so that its URL can be cached. Nil without a logo.
    package var logo: UInt64?
    package var hasPrivacyNotice = false
    package var hasTerms = false
    package var hasRefundPolicy = false
    package var color: BrandColor?
    /// The ISO 3166 code.
    package var country: String?
    /// The currency that is proposed for new events.
    package var currency: Currency?
    /// The code of the language for donors who have neither a recorded language nor a user. If it is nil, they get the
    /// language of the longest-serving owner.
    package var language: String?
    /// The organization's last five earlier slugs, oldest first. They still lead to its page. Any older slug is free
    /// for other organizations.
    package var formerSlugs: [String] = []
    package var unknownFields = UnknownFields()

    package init() {}

    package init(from reader: inout RecordReader) throws(RecordError) {
        slug = try reader.text(ifPresent: 1)
        legalName = try reader.text(ifPresent: 2)
        address = try reader.text(ifPresent: 3)
        registrationNumber = try reader.text(ifPresent: 4)
        contactEmail = try reader.text(ifPresent: 5)
        timeZone = try reader.text(ifPresent: 6)
        guard let start = TaxYearStart(try reader.text(7)) else { throw RecordError("field 7 is not a day of a year") }
        taxYearStart = start
        logo = try reader.number(ifPresent: 8)
        hasPrivacyNotice = try reader.flag(9)
        hasTerms = try reader.flag(10)
        formerSlugs = try reader.texts(11)
        color = try reader.text(ifPresent: 12).flatMap { BrandColor($0) }
        country = try reader.text(ifPresent: 13)
        currency = try reader.text(ifPresent: 14).flatMap { Currency($0) }
        hasRefundPolicy = try reader.flag(ifPresent: 15) ?? false
        language = try reader.text(ifPresent: 16)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, slug)
        writer.text(2, legalName)
        writer.text(3, address)
        writer.text(4, registrationNumber)
        writer.text(5, contactEmail)
        writer.text(6, timeZone)
        writer.text(7, taxYearStart.description)
        writer.number(8, logo)
        writer.flag(9, hasPrivacyNotice)
        writer.flag(10, hasTerms)
        writer.texts(11, formerSlugs)
        writer.text(12, color?.description)
        writer.text(13, country)
        writer.text(14, currency?.code)
        writer.flag(15, hasRefundPolicy ? true : nil)
        writer.text(16, language)
    }

    /// Part 1 is the profile. Other parts hold related records, such as the ``SavedBankAccount``.
    package static func key(_ organization: OrganizationID, part: UInt8 = 1) -> DomainKey {
        DomainKey(.organizationProfiles, in: Bucket(of: organization)).appending(organization).appending(byte: part)
    }
}

/// The day on which an organization's tax year begins. A tax year is named after the calendar year of its first day.
package struct TaxYearStart: Hashable, Sendable, LosslessStringConvertible {
    package let month: Int
    package let day: Int

    package static let january = TaxYearStart(valid: 1, 1)

    private init(valid month: Int, _ day: Int) {
        self.month = month
        self.day = day
    }

    /// Returns nil unless every year has this day.
    package init?(month: Int, day: Int) {
        guard CalendarDate(year: 2001, month: month, day: day) != nil else { return nil }
        self.init(valid: month, day)
    }

    /// Parses `MM-DD`.
    package init?(_ text: String) {
        guard let date = CalendarDate("2001-" + text) else { return nil }
        self.init(valid: date.month, date.day)
    }

    package var description: String { "\(Digits.text(month, 2))-\(Digits.text(day, 2))" }

    package func year(of date: CalendarDate) -> Int {
        (date.month, date.day) < (month, day) ? date.year - 1 : date.year
    }

    /// - Precondition: `year` is from 1 to 9998.
    package func days(of year: Int) -> ClosedRange<CalendarDate> {
        guard let first = CalendarDate(year: year, month: month, day: day),
            let next = CalendarDate(year: year + 1, month: month, day: day)
        else { preconditionFailure("the year must be from 1 to 9998") }
        return first...CalendarDate(daysSince1970: next.daysSince1970 - 1)
    }

    /// Returns `2026`, or `2026/27` for a year that spans two calendar years.
    package func label(of year: Int) -> String {
        self == .january ? "\(year)" : "\(year)/\(Digits.text((year + 1) % 100, 2))"
    }
}

/// An organization as its pages, emails and documents name it.
package struct OrganizationIdentity: Hashable, Sendable {
    package let id: OrganizationID
    package let name: String
    /// The profile is empty until the organization has saved one.
    package let profile: OrganizationProfile

    package init(id: OrganizationID, name: String, profile: OrganizationProfile) {
        self.id = id
        self.name = name
        self.profile = profile
    }

    package var legalName: String { profile.legalName ?? name }

    /// The path of its public page.
    package var path: String { "/o/\(profile.slug ?? id.description)" }
}

extension Snapshot {
    /// Returns nil for a personal organization, which has no public name, and for an unknown id.
    package func identity(of id: OrganizationID) async throws(TransactionError) -> OrganizationIdentity? {
        try await identities(of: [id])[id]
    }

    /// Reads in one round trip. Personal and unknown organizations are omitted.
    package func identities(
        of ids: [OrganizationID]
    ) async throws(TransactionError) -> [OrganizationID: OrganizationIdentity] {
        let ids = Set(ids).sorted()
        let keys = ids.flatMap(OrganizationIdentity.keys(of:))
        let found = try await entries(at: keys)
        var identities: [OrganizationID: OrganizationIdentity] = [:]
        for (index, id) in ids.enumerated() {
            guard let entry = found[2 * index] else { continue }
            let name = try Stored<Organization>(entry, at: keys[2 * index].bytes).record.name
            var profile = OrganizationProfile()
            if let entry = found[2 * index + 1] { profile = try Stored(entry, at: keys[2 * index + 1].bytes).record }
            identities[id] = OrganizationIdentity(id: id, name: name, profile: profile)
        }
        return identities
    }
}

extension OrganizationIdentity {
    /// The keys of the organization and its profile.
    package static func keys(of id: OrganizationID) -> [DomainKey] { [.organization(id), OrganizationProfile.key(id)] }
}
