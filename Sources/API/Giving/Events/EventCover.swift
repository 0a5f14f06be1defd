import APIPageFramework
package import APISiteServices

/// The URLs of an event's picture or, if it has none, of its drawn scene.
package struct EventCover: Sendable {
    let large: String
    /// The smaller picture, for lists.
    let small: String
    let isPhoto: Bool

    /// - Parameter scene: The file name of the drawing, if it is not the usual one.
    package init(_ event: Event, scene: String? = nil) {
        isPhoto = event.picture != nil
        guard let picture = event.picture else {
            large = PageAssets.root + (scene ?? CoverImages.name(of: event.id))
            small = large
            return
        }
        large = "/causes/\(event.id)/pictures/" + Self.fileName(picture, .large)
        small = "/causes/\(event.id)/pictures/" + Self.fileName(picture, .small)
    }

    static func fileName(_ picture: EventPicture, _ size: EventPicture.Size) -> String {
        "\(String(picture.digest, radix: 16))-\(size.rawValue).jpg"
    }
}
