import Testing

@testable import GalactlBackup
@testable import GalactlKit

@Suite struct S3StorageTests {
    private static let listing = Array(
        """
        <?xml version="1.0"?><ListBucketResult xmlns="x"><Name>b</Name><Prefix>a/</Prefix>\
        <NextContinuationToken>1u/+=</NextContinuationToken><IsTruncated>true</IsTruncated>\
        <Contents><Key>a/one.log</Key></Contents><Contents><Key>a/not plain</Key></Contents>\
        <CommonPrefixes><Prefix>a/full/</Prefix></CommonPrefixes></ListBucketResult>
        """.utf8
    )

    @Test func aListingHasFilesFoldersAndItsContinuation() {
        let page = S3Listing(Self.listing, prefix: "a/")
        #expect(page?.names == ["one.log", "full"] && page?.next == "1u/+=")
        #expect(S3Storage.escape("a.b~/+=") == "a.b~%2F%2B%3D")
    }

    @Test func aCutListingIsRejectedAndADamagedOneNamesNoOtherPath() {
        for index in Self.listing.indices {
            #expect(S3Listing(Array(Self.listing[..<index]), prefix: "a/") == nil)
            for byte in "<>/.\0".utf8 {
                var damaged = Self.listing
                damaged[index] = byte
                #expect(S3Listing(damaged, prefix: "a/")?.names.allSatisfy { S3Storage.isPlain($0[...]) } != false)
            }
        }
    }

    @Test func anUploadHasTheChecksumThatObjectLockRequires() {
        #expect(S3Storage.contentFields(of: Array("abc".utf8)).contains("Content-MD5: kAFQmDzST7DWlj99KOF/cg=="))
        #expect(!S3Storage.contentFields(of: nil).joined().contains("Content-MD5"))
    }

    @Test func anErrorShowsTheServersMessage() {
        let response = S3Storage.Response(limit: 1_000)
        response.status = 400
        #expect(response.summary == "status 400")
        response.body = Array("<Error><Code>InvalidRequest</Code><Message>No\u{1B}checksum</Message></Error>".utf8)
        #expect(response.summary == "status 400 (InvalidRequest): No checksum")
    }
}
