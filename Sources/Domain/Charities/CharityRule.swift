import DomainAccounts
import DomainCore
import KVStore

/// Checks that profiles, slugs, logos and mailings agree with each other.
struct CharityRule: VerificationRule {
    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        var key = item.key
        switch item.table {
        case .organizationProfiles:
            let id = OrganizationID(try key.number())
            // Part 1 is the profile, 5 the start page, and 6 one of the start page's files.
            let part = try key.byte()
            if part == 6 { return [pageNaming(try key.text(), of: id)] }
            try item.require(OrganizationProfile.key(id, part: part))
            if part == 5 { return files(of: try item.record(), id) }
            return part == 1 ? parts(of: try item.record(), id) : []
        case .organizationSlugs:
            let slug = try key.text()
            let id = try item.record(OrganizationSlug.self).organization
            try item.require(OrganizationSlug.key(slug))
            return [
                Expectation("organization", OrganizationProfile.key(id), "the profile with slug \(slug)") {
                    (profile: OrganizationProfile) in profile.slug == slug || profile.formerSlugs.contains(slug)
                }
            ]
        case .statementMailings:
            let id = OrganizationID(try key.number())
            let part = try key.byte()
            // Part 0 is a mailing and 1 one of its recipients. Part 2 is a year end and 3 one of its donors.
            if part == 0 || part == 2 {
                try item.require(part == 0 ? item.record(StatementMailing.self).key : item.record(YearEnd.self).key)
                return []
            }
            let year = Int(clamping: try key.number())
            if part == 3 {
                return [
                    Expectation("organization", YearEnd.key(id, year: year), "the year end of \(id)") { (_: YearEnd) in
                        true
                    }
                ]
            }
            return [
                Expectation("organization", StatementMailing.key(id, year: year), "the running mailing of \(id)") {
                    (mailing: StatementMailing) in mailing.phase != .finished
                }
            ]
        default: return nil
        }
    }

    private func pageNaming(_ file: String, of id: OrganizationID) -> Expectation {
        Expectation("organization", StartPage.key(id), "the start page with file \(file)") { (page: StartPage) in
            page.files.contains(file)
        }
    }

    private func files(of page: StartPage, _ id: OrganizationID) -> [Expectation] {
        page.files.sorted().map { name in
            Expectation("organization", StartPageFile.key(name, of: id)) { entry in
                entry == nil ? "the start page of \(id) lacks its file \(name)" : nil
            }
        }
    }

    private func parts(of profile: OrganizationProfile, _ id: OrganizationID) -> [Expectation] {
        let slugs = (profile.formerSlugs + [profile.slug].compactMap(\.self)).map { slug in
            Expectation("organization", OrganizationSlug.key(slug), "slug \(slug)") { (found: OrganizationSlug) in
                found.organization == id
            }
        }
        let logo = Expectation("organization", OrganizationLogo.key(id)) { entry in
            (entry == nil) == (profile.logo == nil) ? nil : "the logo of \(id) does not match its profile"
        }
        return slugs + [logo]
    }
}
