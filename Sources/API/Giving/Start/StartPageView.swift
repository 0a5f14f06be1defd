import APIPageFramework
package import APISiteServices

/// An organization's own picture, words and sponsors, for the partials `welcome` and `sponsors`.
package struct StartPageView: Sendable {
    package struct Sponsor: Sendable {
        let name: String
        let logo: String
    }

    struct Picture: Sendable {
        let large: String
        let small: String
    }

    let headline: String
    let text: String
    let picture: Picture?
    let sponsors: [Sponsor]
    /// Where the Give button leads; nil if the owner has no open cause.
    let give: String?

    package init(_ page: StartPage, of owner: OrganizationIdentity, _ events: Events) async throws {
        let root = "/o/\(owner.id)/pictures/"
        headline = page.headline ?? owner.name
        text = page.text ?? tr("Support our work with a gift, or join us at an event.")
        picture = page.pictureFile(.large).map {
            Picture(large: root + $0, small: root + (page.pictureFile(.small) ?? $0))
        }
        sponsors = page.sponsors.map { Sponsor(name: $0.name, logo: root + $0.logo) }
        give = try await events.mainCause(of: owner.id, chosen: page.cause).map { "/causes/\($0)#give" }
    }
}
