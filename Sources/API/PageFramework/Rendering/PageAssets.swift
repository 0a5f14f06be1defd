package import APIRequestHandling
import GalaText
package import HTTPTypes
package import Hummingbird
import NIOCore

/// Serves styles, scripts and images at content-hashed URLs, so browsers can cache them indefinitely.
///
///     /assets/3f2a9c1be04d/style.css
///
/// During a rolling upgrade, a page from another version may request its assets from this node. It gets this node's
/// files, cacheable for one minute.
package enum PageAssets {
    package static let path = "/assets/{version}/{name}"

    /// The URL prefix of all assets.
    package static let root = "/assets/\(version)/"

    private static let version: String = {
        if BuiltInFiles.mayChange { return "now" }
        let texts = BuiltInFiles.all.sorted { $0.key < $1.key }.map { $0.key + "\0" + $0.value }
        let text = ByteBuffer(string: texts.joined(separator: "\0") + CoverImages.palettes.joined())
        return SHA256Digest.of(text).prefix(6).hexadecimal
    }()

    private static let types = [
        "css": "text/css; charset=utf-8", "js": "text/javascript; charset=utf-8", "svg": "image/svg+xml",
    ]

    package static func response(_ context: APIContext) throws(Problem) -> Response {
        guard let name = context.parameters.get("name"), let fileExtension = name.split(separator: ".").last,
            let type = types[String(fileExtension)],
            let text = CoverImages.picture(name) ?? BrandPalette.named(name)?.styleSheet
                ?? BuiltInFiles.text("Assets/" + name)
        else { throw .notFound() }
        let isCurrent = context.parameters.get("version") == version && !BuiltInFiles.mayChange
        var headers: HTTPFields = [
            .contentType: type,
            .cacheControl: isCurrent
                ? "public, max-age=31536000, immutable" : BuiltInFiles.mayChange ? "no-cache" : "public, max-age=60",
        ]
        headers[.noSniff] = "nosniff"
        // SVG images may use their inline styles and nothing else.
        headers[.pagePolicy] = "default-src 'none'; style-src 'unsafe-inline'"
        return Response(status: .ok, headers: headers, body: .init(byteBuffer: ByteBuffer(string: text)))
    }
}

extension HTTPField.Name {
    package static let noSniff = HTTPField.Name("X-Content-Type-Options") ?? .server
    package static let pagePolicy = HTTPField.Name("Content-Security-Policy") ?? .server
}
