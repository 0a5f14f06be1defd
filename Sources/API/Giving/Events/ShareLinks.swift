import APIPageFramework
package import APISiteServices

/// An event's public URL and links that share it, for the partial `share`. They are plain links, so the page loads
/// nothing from social networks.
package struct ShareLinks: Sendable {
    let url: String
    let subject: String
    /// The URL and the name, percent-encoded.
    let encodedURL: String
    let encodedName: String

    /// Returns nil if visitors cannot see the event.
    package init?(_ event: Event, site: String) {
        guard !event.isHidden else { return nil }
        url = site + event.sharedPath
        subject = event.details.name
        encodedURL = URLText.encoded(url)
        encodedName = URLText.encoded(subject)
    }
}
