import Foundation
import Testing

@testable import GalactlBackup
@testable import GalactlKit

@Suite struct S3PagingTests {
    /// Lists like Amazon, three entries a page, to a client that signs like libcurl 8.14.
    private struct Bucket {
        /// Files, and folders with their slash.
        var entries: [String]
        var tokenMark = "+"
        /// Some servers list a folder again that `start-after` names.
        var repeatsFolders = false

        func names() throws(Failure) -> [String] { try S3Listing.names(under: "a/", page) }

        func page(_ query: String) throws(Failure) -> S3Listing {
            let pairs = query.split(separator: "&").map { $0.split(separator: "=").map(String.init) }
            #expect(pairs.map { $0[0] } == pairs.map { $0[0] }.sorted())
            let fields = Dictionary(uniqueKeysWithValues: pairs.map { ($0[0], $0[1].removingPercentEncoding ?? "") })
            // That libcurl decodes each value, and then takes a plus sign for a space.
            guard !fields.values.contains(where: { $0.contains("+") }) else { throw .failed("SignatureDoesNotMatch") }
            let (all, after) = (entries.map { "a/" + $0 }.sorted(), fields["start-after"] ?? "")
            let start =
                fields["continuation-token"].flatMap { Int($0.filter(\.isNumber)) }
                ?? all.count { $0 < after || $0 == after && !(repeatsFolders && after.hasSuffix("/")) }
            let listed = all[start...].prefix(3)
            let files = listed.filter { !$0.hasSuffix("/") }.map { "<Contents><Key>\($0)</Key></Contents>" }
            let folders = listed.filter { $0.hasSuffix("/") }.map {
                "<CommonPrefixes><Prefix>\($0)</Prefix></CommonPrefixes>"
            }
            let document = """
                <ListBucketResult><Prefix>a/</Prefix><IsTruncated>\(listed.endIndex < all.count)</IsTruncated>\
                <NextContinuationToken>\(listed.endIndex)\(tokenMark)/=</NextContinuationToken>\
                \(files.joined())\(folders.joined())</ListBucketResult>
                """
            guard let page = S3Listing(Array(document.utf8), prefix: "a/") else { throw .failed(document) }
            return page
        }
    }

    @Test func theBucketRejectsATokenWithAPlusSign() {
        #expect(throws: Failure.self) { try Bucket(entries: []).page("continuation-token=0%2B&prefix=a%2F") }
    }

    @Test(arguments: [false, true], 0..<3)
    func everyNameIsListedWhereverAPageEnds(repeatsFolders: Bool, shift: Int) throws {
        let names = ["1.log", "1/", "10", "2-x/", "2/", "3.log", "4.log", "5/", "6.log"]
        let own = Array(["0", "00"].prefix(shift)) + names
        let bucket = Bucket(entries: own + ["3+x", "5 x/"], repeatsFolders: repeatsFolders)
        #expect(try bucket.names() == own.map { $0.replacing("/", with: "") }.sorted())
    }

    @Test func onlyAPageOfForeignNamesNeedsItsToken() throws {
        var bucket = Bucket(entries: ["a"] + (1...7).map { "b \($0)" } + ["c", "d", "e", "f"])
        #expect(throws: Failure.self) { try bucket.names() }
        bucket.tokenMark = ""
        #expect(try bucket.names() == ["a", "c", "d", "e", "f"])
    }
}
