/// One page of a response to `ListObjectsV2`.
struct S3Listing: Equatable {
    static let bytesLimit = 8 << 20

    /// The files and folders directly below the prefix. Those that no backup could have written are left out.
    private(set) var names: [String] = []
    /// The token for the next page.
    private(set) var next: String?

    /// Returns nil unless the document is complete, because a short list would hide the latest checkpoints.
    init?(_ bytes: [UInt8], prefix: String) {
        let document = S3Document(bytes[...])
        guard document.elements.last?.name == "ListBucketResult" else { return nil }
        for element in document.elements where element.name == "Key" || element.name == "Prefix" {
            let name = element.text.dropFirst(prefix.count).prefix { $0 != "/" }
            if element.text.hasPrefix(prefix), S3Storage.isPlain(name) { names.append(String(name)) }
        }
        guard document.text(of: "IsTruncated") == "true" else { return }
        guard let token = document.text(of: "NextContinuationToken"), !token.isEmpty else { return nil }
        next = token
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
