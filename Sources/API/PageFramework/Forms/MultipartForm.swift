import APIRequestHandling
import APISiteServices

/// A `multipart/form-data` body as browsers encode it (RFC 7578, and the HTML standard's algorithm).
///
/// The files are slices of the body, so parsing copies none of them.
///
/// Gala parses this format itself in order to bound the work for any input. A binding to a library would be about as
/// long.
struct MultipartForm: Sendable {
    /// The maximum total size of the fields that are not files.
    static let textBytesLimit = 1 << 20
    private static let partsLimit = 1_000
    private static let headBytesLimit = 4 << 10
    private static let malformed = Problem.malformed(
        "The form was not sent completely. Please go back and send it again."
    )

    /// The last value of a repeated name wins.
    private(set) var fields: [String: String] = [:]
    private(set) var files: [FileUpload] = []

    /// - Parameter contentType: The header that names the boundary.
    init(_ body: [UInt8], contentType: String) throws(Problem) {
        let delimiter = try Self.delimiter(in: contentType)
        guard body.starts(with: delimiter.dropFirst(2)) else { throw Self.malformed }
        var rest = body.dropFirst(delimiter.count - 2)
        var textBytes = 0
        for _ in 0...Self.partsLimit {
            if rest.starts(with: "--".utf8) { return }
            guard let headEnd = Self.headEnd(in: rest),
                let end = Self.index(of: delimiter, in: rest[(headEnd + 4)...])
            else { throw Self.malformed }
            let head = rest[..<headEnd]
            let content = rest[(headEnd + 4)..<end]
            rest = rest[(end + delimiter.count)...]
            guard let disposition = Self.header("content-disposition", in: head),
                let name = Self.parameter("name", in: disposition)
            else { throw Self.malformed }
            if let fileName = Self.parameter("filename", in: disposition) {
                // A file input without a selection is sent as a file without a name.
                if fileName.isEmpty, content.isEmpty { continue }
                let type = Self.header("content-type", in: head).map { String(decoding: $0, as: UTF8.self) }
                files.append(FileUpload(name: fileName.replacing("%22", with: "\""), mediaType: type, content: content))
            } else {
                textBytes += content.count
                guard textBytes <= Self.textBytesLimit else { throw .malformed("The form's text is too long.") }
                fields[name] = String(decoding: content, as: UTF8.self)
            }
        }
        throw .malformed("The form has too many fields.")
    }

    static func delimiter(in contentType: String) throws(Problem) -> [UInt8] {
        guard let boundary = parameter("boundary", in: Array(contentType.utf8)[...]),
            (1...70).contains(boundary.utf8.count), !boundary.utf8.contains(13)
        else { throw malformed }
        return Array("\r\n--\(boundary)".utf8)
    }

    static func headEnd(in part: ArraySlice<UInt8>) -> Int? {
        index(of: Array("\r\n\r\n".utf8), in: part.prefix(headBytesLimit))
    }

    /// Finds a pattern in linear time, provided that its first byte occurs at most twice in it.
    static func index(of pattern: [UInt8], in bytes: ArraySlice<UInt8>) -> Int? {
        let offset = bytes.withUnsafeBufferPointer { buffer -> Int? in
            let first = pattern[0]
            let last = buffer.count - pattern.count
            var index = 0
            while index <= last {
                if buffer[index] == first, buffer[index...].starts(with: pattern) { return index }
                index += 1
            }
            return nil
        }
        return offset.map { bytes.startIndex + $0 }
    }

    static func header(_ name: String, in head: ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
        for line in head.split(whereSeparator: { $0 == 13 || $0 == 10 }) {
            guard let colon = line.firstIndex(of: UInt8(ascii: ":")),
                String(decoding: line[..<colon], as: UTF8.self).lowercased() == name
            else { continue }
            return line[(colon + 1)...].drop { $0 == 32 }
        }
        return nil
    }

    /// Browsers percent-encode a quotation mark inside a value, and do not escape backslashes.
    static func parameter(_ name: String, in header: ArraySlice<UInt8>) -> String? {
        let quote = UInt8(ascii: "\"")
        var isQuoted = false
        let parameters = header.split { byte in
            if byte == quote { isQuoted.toggle() }
            return byte == UInt8(ascii: ";") && !isQuoted
        }
        for parameter in parameters {
            guard let equals = parameter.firstIndex(of: UInt8(ascii: "=")),
                String(decoding: parameter[..<equals], as: UTF8.self).trimmed.lowercased() == name
            else { continue }
            return String(decoding: parameter[(equals + 1)...].filter { $0 != quote }, as: UTF8.self)
        }
        return nil
    }
}
