/// The Open Graph properties that messengers and social networks show for a link. They need absolute URLs.
package struct LinkPreview: Sendable {
    package struct Image: Sendable {
        package let url: String
        package let width: Int
        package let height: Int

        package init(url: String, width: Int, height: Int) {
            self.url = url
            self.width = width
            self.height = height
        }
    }

    package let url: String
    package let image: Image?

    package init(url: String, image: Image?) {
        self.url = url
        self.image = image
    }
}
