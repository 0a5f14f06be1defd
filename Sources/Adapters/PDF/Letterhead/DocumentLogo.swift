import CPango

/// A logo or a signature that is decoded once, for any number of documents.
///
/// cairo compresses the pixels anew for each file, which costs more than decoding them. They are therefore kept at the
/// printed size, and on white, which needs no mask.
///
/// Its state is accessed only inside ``Fonts/use(_:)``.
package final class DocumentLogo: @unchecked Sendable {
    /// The room for a logo, in points.
    static let box = (width: 132.0, height: 52.0)
    /// 216 dots per inch.
    private static let pixelsPerPoint = 3.0

    private var unread: ArraySlice<UInt8>?
    private var surface: OpaquePointer?

    package init(png: [UInt8]) { unread = png[...] }

    deinit { cairo_surface_destroy(surface) }

    /// - Parameter position: From 0 for the left edge to 1 for the right one.
    /// - Returns: Nothing to draw if the picture cannot be decoded.
    func block(at position: Double) -> Block {
        Block { _, frame in
            guard let surface = self.decoded() else { return [] }
            let scale = 1 / Self.pixelsPerPoint
            let x = frame.x + frame.width * position - Double(cairo_image_surface_get_width(surface)) * scale * position
            return [
                Strip(height: Double(cairo_image_surface_get_height(surface)) * scale) { canvas, y in
                    canvas.image(self.surface, x, y, scale: scale)
                }
            ]
        }
    }

    private func decoded() -> OpaquePointer? {
        guard unread != nil else { return surface }
        let original = cairo_image_surface_create_from_png_stream(
            { logo, buffer, count in
                guard let logo else { return CAIRO_STATUS_READ_ERROR }
                return Unmanaged<DocumentLogo>.fromOpaque(logo).takeUnretainedValue()
                    .read(into: UnsafeMutableRawBufferPointer(start: buffer, count: Int(count)))
            },
            Unmanaged.passUnretained(self).toOpaque()
        )
        defer { cairo_surface_destroy(original) }
        unread = nil
        if cairo_surface_status(original) == CAIRO_STATUS_SUCCESS { surface = Self.flattened(original) }
        return surface
    }

    private func read(into buffer: UnsafeMutableRawBufferPointer) -> cairo_status_t {
        guard let rest = unread, buffer.count <= rest.count else { return CAIRO_STATUS_READ_ERROR }
        buffer.copyBytes(from: rest.prefix(buffer.count))
        unread = rest.dropFirst(buffer.count)
        return CAIRO_STATUS_SUCCESS
    }

    private static func flattened(_ original: OpaquePointer?) -> OpaquePointer? {
        let width = Double(cairo_image_surface_get_width(original))
        let height = Double(cairo_image_surface_get_height(original))
        let scale = min(box.width / width, box.height / height) * pixelsPerPoint
        let pixels = { (side: Double) in max(1, Int32((side * scale).rounded())) }
        let surface = cairo_image_surface_create(CAIRO_FORMAT_RGB24, pixels(width), pixels(height))
        guard let cairo = cairo_create(surface) else { return surface }
        defer { cairo_destroy(cairo) }
        let canvas = Canvas(cairo: cairo)
        canvas.set(.white)
        cairo_paint(cairo)
        canvas.image(original, 0, 0, scale: scale)
        return surface
    }
}
