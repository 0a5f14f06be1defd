package import APISiteServices

/// A file in a view's `files`, for the partial `file-links`.
package struct FileLink: Sendable {
    package let href: String
    package let name: String
    package let size: String

    package init(_ file: AttachedFile, below base: String = "") {
        href = "\(base)/files/\(file.id)"
        name = file.name
        size = Self.size(file.bytes)
    }

    /// Returns a size such as `12 KB` or `2.5 MB`, in units of 1,024.
    package static func size(_ bytes: Int) -> String {
        if bytes < 1 << 10 { return bytes == 1 ? "1 byte" : "\(bytes) bytes" }
        if bytes < 1 << 20 { return "\(bytes >> 10) KB" }
        let tenths = (bytes * 10) >> 20
        return tenths % 10 == 0 ? "\(tenths / 10) MB" : "\(tenths / 10).\(tenths % 10) MB"
    }
}
