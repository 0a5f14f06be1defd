import Foundation

extension String {
    /// Returns the text between each occurrence of a prefix and the next terminator.
    ///
    /// Uses the C library, because searching by character would take most of a crawl's time.
    func parts(after prefix: String, upTo terminators: String) -> [String] {
        withCString { start in
            var rest = start
            var parts = [String]()
            while let match = strstr(rest, prefix) {
                rest = UnsafePointer(match) + prefix.utf8.count
                let bytes = UnsafeRawBufferPointer(start: rest, count: Int(strcspn(rest, terminators)))
                parts.append(String(decoding: bytes, as: UTF8.self))
            }
            return parts
        }
    }
}
