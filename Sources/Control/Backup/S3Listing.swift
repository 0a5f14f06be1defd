/// One page of a response to `ListObjectsV2`.
struct S3Listing: Equatable {
    static let bytesLimit = 8 << 20

    /// The files and folders directly below the prefix. Those that no backup could have written are left out.
    private(set) var names: [String] = []
    /// The token for the next page.
    private(set) var next: String?
    /// The greatest of those entries, as the server names it: with the prefix, and a folder with its slash.
    private(set) var lastEntry = ""

    /// Returns nil unless the document is complete, because a short list would hide the latest checkpoints.
    init?(_ document: [UInt8], prefix: String) {
        var (isTruncated, isClosed) = (false, false)
        for element in document.split(separator: UInt8(ascii: "<")) {
            guard let end = element.firstIndex(of: UInt8(ascii: ">")) else { continue }
            let text = String(decoding: element[(end + 1)...], as: UTF8.self)
            switch String(decoding: element[..<end], as: UTF8.self) {
            case "Key", "Prefix":
                let name = text.dropFirst(prefix.count).prefix { $0 != "/" }
                guard text.hasPrefix(prefix), S3Storage.isPlain(name) else { continue }
                names.append(String(name))
                lastEntry = max(lastEntry, String(text.prefix(prefix.count + name.count + 1)))
            case "IsTruncated": isTruncated = text == "true"
            case "NextContinuationToken": next = text.replacing("&amp;", with: "&")
            case "/ListBucketResult": isClosed = true
            default: break
            }
        }
        if !isTruncated { next = nil }
        guard isClosed, !isTruncated || next?.isEmpty == false else { return nil }
    }

    /// Returns the names of all pages, sorted.
    ///
    /// A page begins after the last plain entry of the one before. Amazon's tokens often contain `+`, whose escape
    /// libcurl 8.14 signs as a space. A token is therefore sent only after a page without a new plain entry.
    ///
    /// - Parameter page: Requests a page by its query.
    static func names(
        under prefix: String,
        _ page: (String) throws(Failure) -> S3Listing
    ) throws(Failure) -> [String] {
        // Older versions of libcurl sign the query as it is, so it must be sorted and escaped already.
        let common = "delimiter=%2F&list-type=2&prefix=\(S3Storage.escape(prefix))"
        var names: Set<String> = []
        var (query, lastEntry) = (common, "")
        while true {
            let listing = try page(query)
            names.formUnion(listing.names)
            guard let token = listing.next else { return names.sorted() }
            if listing.lastEntry > lastEntry {
                lastEntry = listing.lastEntry
                query = "\(common)&start-after=\(S3Storage.escape(lastEntry))"
            } else {
                query = "continuation-token=\(S3Storage.escape(token))&\(common)"
            }
        }
    }
}
