package import APISiteServices

/// The name, logo, colour and legal links in a page's header and footer.
package struct PageBrand: Sendable {
    package let name: String
    /// Where the name leads.
    let home: String
    let logo: String?
    /// The file name of the colour's style sheet; nil for the default colours.
    let styleSheet: String?
    package let themeColor: String
    /// False on a site that still has Gala's name and mark.
    package let isNamed: Bool
    /// Whether the name is that of the charity that the page is about, and not of a platform.
    let namesCharity: Bool
    /// Whether the whole site belongs to one charity.
    let isCharity: Bool
    let siteName: String
    let siteLinks: [MenuLink]
    /// The links of a charity on a platform.
    let hostLinks: [MenuLink]

    /// - Parameter host: The charity that the page is about. On a platform, it replaces the operator in the header.
    package init(_ site: SiteIdentity, host: OrganizerByline? = nil) {
        let tenant = site.isCharity || host?.address == site.owner?.path ? nil : host
        let owner = site.owner.map { OrganizerByline($0) }
        let shown = tenant ?? owner
        let palette = (shown?.color ?? owner?.color).map(BrandPalette.init)
        name = shown?.name ?? site.name
        home = tenant?.address ?? "/"
        logo = shown?.logo
        styleSheet = palette?.fileName
        themeColor = palette?.surface.description ?? "#163f4b"
        isNamed = shown != nil
        namesCharity = site.isCharity || host != nil
        isCharity = site.isCharity
        siteName = site.name
        let privacy = tr("Privacy notice")
        let terms = tr("Terms")
        let refunds = tr("Refund policy")
        siteLinks = Self.links([
            (site.contactPath, tr("Contact")), (site.privacyPath, privacy), (site.termsPath, terms),
            (site.refundsPath, refunds),
        ])
        hostLinks = Self.links([
            (tenant?.address, name), (tenant?.privacy, privacy), (tenant?.terms, terms), (tenant?.refunds, refunds),
        ])
    }

    private static func links(_ pages: [(address: String?, text: String)]) -> [MenuLink] {
        pages.compactMap { page in page.address.map { MenuLink(address: $0, text: page.text) } }
    }
}
