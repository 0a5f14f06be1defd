/// The short texts of recent documents, laid out. Most of a receipt is the same as the one before it.
///
/// Use it only inside ``Fonts/use(_:)``.
enum LayoutCache {
    struct Key: Hashable {
        /// Equal strings can differ in their scalars, and so in the file.
        let text: [UInt8]
        let isWritten: Bool
        let style: TextStyle
        let width: Double?
        let alignment: TextAlignment
        let language: String
    }

    private static let maxEntries = 512
    private static let maxTextBytes = 500
    nonisolated(unsafe) private static var layouts: [Key: TextLayout] = [:]

    static subscript(key: Key) -> TextLayout? { layouts[key] }

    static func keep(_ layout: TextLayout, for key: Key) {
        guard key.text.count <= maxTextBytes else { return }
        if layouts.count >= maxEntries { layouts.removeAll(keepingCapacity: true) }
        layouts[key] = layout
    }
}
