/// A file as it arrives from a client or in an email.
package struct FileUpload: Hashable, Sendable {
    package static let unknownMediaType = "application/octet-stream"

    /// Never empty, and without characters that hide or reorder the extension.
    package let name: String
    /// A well-formed `type/subtype` in lowercase.
    package let mediaType: String
    package let content: ArraySlice<UInt8>

    /// Repairs the name and the media type, which senders often get wrong and users cannot correct.
    package init(name: String, mediaType: String?, content: ArraySlice<UInt8>) {
        self.name = Self.cleaned(name)
        let fileExtension = self.name.split(separator: ".").dropFirst().last?.lowercased() ?? ""
        self.mediaType = mediaType.flatMap(Self.essence) ?? Self.mediaTypes[fileExtension] ?? Self.unknownMediaType
        self.content = content
    }

    private static func cleaned(_ name: String) -> String {
        var scalars = name.unicodeScalars.filter {
            $0.properties.generalCategory != .control && !$0.properties.isBidiControl
        }
        while scalars.last?.properties.isWhitespace == true { scalars.removeLast() }
        let name = String(String.UnicodeScalarView(scalars.drop { $0.properties.isWhitespace }))
        let limit = AttachmentLimits.nameCharacters
        // One character can have any number of scalars. A shortened name keeps its end, where the extension is.
        guard name.count > limit || name.unicodeScalars.count > 4 * limit else { return name.isEmpty ? "file" : name }
        return String(name.unicodeScalars.prefix(limit - 17)) + "…" + String(name.unicodeScalars.suffix(16))
    }

    /// Returns the type without parameters, or nil if it is malformed or only a client's default.
    private static func essence(_ header: String) -> String? {
        let type = header.prefix { $0 != ";" && $0 != " " }.lowercased()
        let halves = type.split(separator: "/", omittingEmptySubsequences: false)
        let isToken = { (half: Substring) in
            (1...127).contains(half.utf8.count)
                && half.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "!#$&^_.+-".contains($0)) }
        }
        guard halves.count == 2, halves.allSatisfy(isToken) else { return nil }
        return type == unknownMediaType || type == "application/x-www-form-urlencoded" ? nil : type
    }

    private static let mediaTypes = [
        "csv": "text/csv", "gif": "image/gif", "ics": "text/calendar", "jpeg": "image/jpeg", "jpg": "image/jpeg",
        "pdf": "application/pdf", "png": "image/png", "txt": "text/plain", "webp": "image/webp",
        "zip": "application/zip",
    ]
}
