import Foundation
import TestAssertions
import Testing

@testable import GalactlBackup
@testable import GalactlCommands

@Suite struct S3PagingTests {
    /// Lists like Amazon, three entries a page.
    private struct Bucket {
        /// Files, and folders with their slash.
        var entries: [String]

        func names(after name: String) throws(Failure) -> [String] {
            try S3Listing.names(under: "a/", after: name, page)
        }

        func page(_ query: String) throws(Failure) -> S3Listing {
            let pairs = query.split(separator: "&").map { $0.split(separator: "=").map(String.init) }
            expectEqual(pairs.map { $0[0] }, pairs.map { $0[0] }.sorted())
            let fields = Dictionary(uniqueKeysWithValues: pairs.map { ($0[0], $0[1].removingPercentEncoding ?? "") })
            let all = entries.map { "a/" + $0 }.sorted()
            let after = fields["start-after"] ?? ""
            let start =
                fields["continuation-token"].flatMap { Int($0.filter(\.isNumber)) }
                ?? all.count { $0 <= after }
            let listed = all[start...].prefix(3)
            let files = listed.filter { !$0.hasSuffix("/") }.map { "<Contents><Key>\($0)</Key></Contents>" }
            let folders = listed.filter { $0.hasSuffix("/") }.map {
                "<CommonPrefixes><Prefix>\($0)</Prefix></CommonPrefixes>"
            }
            let document = """
                <ListBucketResult><Prefix>a/</Prefix><IsTruncated>\(listed.endIndex < all.count)</IsTruncated>\
                <NextContinuationToken>\(listed.endIndex)+/=</NextContinuationToken>\
                \(files.joined())\(folders.joined())</ListBucketResult>
                """
            guard let page = S3Listing(Array(document.utf8), prefix: "a/") else { throw .failed(document) }
            return page
        }
    }

    @Test(arguments: 0..<3)
    func everyNameIsListedWhereverAPageBeginsAndEnds(shift: Int) throws {
        let own: [String] =
            Array(["0", "00"].prefix(shift)) + ["1.log", "1/", "10", "2-x/", "2/", "3.log", "4.log", "5/", "6.log"]
        let bucket = Bucket(entries: own + (1...7).map { "3+\($0)" } + ["5 x/"])
        let names = own.map { $0.replacing("/", with: "") }.sorted()
        for first in [""] + names { try expectEqual(bucket.names(after: first), names.filter { $0 > first }) }
    }

    @Test func aServiceThatIgnoresTokensIsNotAskedForEver() {
        let bucket = Bucket(entries: ["1", "2", "3", "4"])
        expectThrows(Failure.self) {
            try S3Listing.names(under: "a/", after: "") { _ throws(Failure) in try bucket.page("prefix=a") }
        }
    }
}
