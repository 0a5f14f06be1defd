/// One page of a response to `ListObjectsV2`.
struct S3Listing: Equatable {
    static let bytesLimit = 8 << 20

    /// The files and folders directly below the prefix. Those that no backup could have written are left out.
    private(set) var names: [String] = []
    /// The token for the next page.
    private(set) var next: String?

    /// Returns nil unless the document is complete, because a short list would hide the latest checkpoints.
    init?(_ document: [UInt8], prefix: String) {
        var (isTruncated, isClosed) = (false, false)
        for element in document.split(separator: UInt8(ascii: "<")) {
            guard let end = element.firstIndex(of: UInt8(ascii: ">")) else { continue }
            let text = String(decoding: element[(end + 1)...], as: UTF8.self)
            switch String(decoding: element[..<end], as: UTF8.self) {
            case "Key", "Prefix":
                let name = text.dropFirst(prefix.count).prefix { $0 != "/" }
                if text.hasPrefix(prefix), S3Storage.isPlain(name) { names.append(String(name)) }
            case "IsTruncated": isTruncated = text == "true"
            case "NextContinuationToken": next = text.replacing("&amp;", with: "&")
            case "/ListBucketResult": isClosed = true
            default: break
            }
        }
        if !isTruncated { next = nil }
        guard isClosed, !isTruncated || next?.isEmpty == false else { return nil }
    }
}
