import CCurl
import DomainCore
import DomainNotifications

/// The request is invalid and can never be sent.
struct InvalidRequest: Error {
    let reason: String
}

/// A URL parsed by libcurl, so that validation and connection use the same parse.
final class PostURL {
    let raw: OpaquePointer

    /// - Parameter allowsPrivateAddresses: Allows `http:` and private IP literals. Host names are checked when the
    ///   socket is opened.
    init(_ text: String, allowsPrivateAddresses: Bool) throws(InvalidRequest) {
        CurlHandle.begin()
        guard let raw = curl_url() else { fatalError("libcurl is out of memory") }
        self.raw = raw
        // Non-ASCII characters and spaces are escaped; control characters are rejected.
        guard !text.utf8.contains(0), text.utf8.count <= 8_000,
            curl_url_set(raw, CURLUPART_URL, text, UInt32(CURLU_URLENCODE)) == CURLUE_OK
        else { throw InvalidRequest(reason: "the URL cannot be read") }
        let scheme = part(CURLUPART_SCHEME).lowercased()
        guard scheme == "https" || (allowsPrivateAddresses && scheme == "http") else {
            throw InvalidRequest(reason: "the URL must begin with https://")
        }
        if !allowsPrivateAddresses, let address = NetworkAddress(host: part(CURLUPART_HOST)), !address.isPublic {
            throw InvalidRequest(reason: "\(address) is not an address on the public internet")
        }
    }

    private func part(_ part: CURLUPart) -> String {
        var text: UnsafeMutablePointer<CChar>?
        guard curl_url_get(raw, part, &text, 0) == CURLUE_OK, let text else { return "" }
        defer { curl_free(text) }
        return String(cString: text)
    }

    deinit { curl_url_cleanup(raw) }
}

/// A libcurl header list.
final class HeaderList {
    private(set) var raw: UnsafeMutablePointer<curl_slist>?

    /// Fields derived from the URL and body. Duplicates would enable request smuggling.
    private static let reserved: Set = [
        "host", "content-length", "transfer-encoding", "expect", "connection", "upgrade", "te", "trailer",
    ]

    init(_ fields: [OutgoingPost.Header]) throws(InvalidRequest) {
        CurlHandle.begin()
        // By default libcurl waits a second for `100 Continue` before a large body, and sends a form content type.
        append("Expect:")
        let names = Set(fields.map { $0.name.lowercased() })
        if !names.contains("content-type") { append("Content-Type:") }
        if !names.contains("user-agent") { append("User-Agent: Gala") }
        for field in fields {
            guard Self.isName(field.name), !Self.reserved.contains(field.name.lowercased()) else {
                throw InvalidRequest(reason: "the header field \"\(field.name)\" cannot be sent")
            }
            guard field.value.utf8.allSatisfy({ $0 == 9 || ($0 >= 32 && $0 != 127) }) else {
                throw InvalidRequest(reason: "the header field \"\(field.name)\" has a control character")
            }
            let isEmpty = field.value.allSatisfy { $0 == " " || $0 == "\t" }
            append(isEmpty ? "\(field.name);" : "\(field.name): \(field.value)")
        }
    }

    deinit { curl_slist_free_all(raw) }

    private func append(_ line: String) {
        guard let longer = curl_slist_append(raw, line) else { fatalError("libcurl is out of memory") }
        raw = longer
    }

    /// A token of RFC 9110, 5.6.2.
    static func isName(_ text: String) -> Bool {
        !text.isEmpty
            && text.utf8.allSatisfy { byte in
                switch byte {
                case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                    UInt8(ascii: "0")...UInt8(ascii: "9"):
                    true
                default: "!#$%&'*+-.^_`|~".utf8.contains(byte)
                }
            }
    }
}
