/// One page of a response to `ListObjectsV2`.
struct S3Listing: Equatable {
    static let bytesLimit = 8 << 20

    /// The files and folders directly below the prefix. Those that no backup could have written are left out.
    private(set) var names: [String] = []
    /// The token for the next page.
    private(set) var next: String?

    /// Returns nil unless the document is complete, because a short list would hide the latest checkpoints.
    init?(_ document: [UInt8], prefix: String) {
        var isTruncated = false
        var isClosed = false
        for element in document.split(separator: UInt8(ascii: "<")) {
            guard let end = element.firstIndex(of: UInt8(ascii: ">")) else { continue }
            let text = String(decoding: element[(end + 1)...], as: UTF8.self)
            switch String(decoding: element[..<end], as: UTF8.self) {
            case "Key", "Prefix":
                let name = text.dropFirst(prefix.count).prefix { $0 != "/" }
                guard text.hasPrefix(prefix), S3Storage.isPlain(name) else { continue }
                names.append(String(name))
            case "IsTruncated": isTruncated = text == "true"
            case "NextContinuationToken": next = text.replacing("&amp;", with: "&")
            case "/ListBucketResult": isClosed = true
            default: break
            }
        }
        if !isTruncated { next = nil }
        guard isClosed, !isTruncated || next?.isEmpty == false else { return nil }
    }

    /// Returns the names of all pages that follow `first`, sorted.
    ///
    /// - Parameter page: Requests a page by its query.
    static func names(
        under prefix: String,
        after first: String,
        _ page: (String) throws(Failure) -> S3Listing
    ) throws(Failure) -> [String] {
        let common = "delimiter=%2F&list-type=2&prefix=\(S3Storage.escape(prefix))"
        var query = first.isEmpty ? common : "\(common)&start-after=\(S3Storage.escape(prefix + first))"
        var names: Set<String> = []
        while true {
            let listing = try page(query)
            // A folder's slash sorts after its name, so the server's order is not quite ours.
            names.formUnion(listing.names.filter { $0 > first })
            guard let token = listing.next else { return names.sorted() }
            let next = "continuation-token=\(S3Storage.escape(token))&\(common)"
            guard next != query else { throw .failed("the S3 service repeats a page of the listing of \(prefix)") }
            query = next
        }
    }
}
