import Foundation
import TestAssertions
import Testing

@testable import GalactlBackup
@testable import GalactlCommands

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
        expectEqual(page?.names, ["one.log", "full"])
        expectEqual(page?.next, "1u/+=")
        expectEqual(S3Storage.escape("a.b~/+="), "a.b~%2F%2B%3D")
    }

    @Test(arguments: [Array("&#x1;".utf8), Array("&#x1b;".utf8), Array("&#31;".utf8), [1], [0xFF]])
    func aForeignKeyThatXMLForbidsIsSkipped(character: [UInt8]) {
        let listing = Self.listing.replacing(Array("not plain".utf8), with: Array("not".utf8) + character)
        expectEqual(S3Listing(listing, prefix: "a/")?.names, ["one.log", "full"])
    }

    @Test func aCutListingIsRejectedAndADamagedOneNamesNoOtherPath() {
        for index in Self.listing.indices {
            expectNil(S3Listing(Array(Self.listing[..<index]), prefix: "a/"))
            for byte in "<>/.\0".utf8 {
                var damaged = Self.listing
                damaged[index] = byte
                expect(
                    S3Listing(damaged, prefix: "a/")?.names.allSatisfy { S3Storage.isPlain($0[...]) } != false
                )
            }
        }
    }

    @Test func anEndpointThatEndsInTheBucketIsRefused() throws {
        func storage(_ endpoint: String) throws -> S3Storage {
            let access = ["AWS_ENDPOINT_URL": endpoint, "AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret"]
            return try S3Storage("s3://backups/gala", environment: access)
        }
        for endpoint in ["https://s3.example/backups", "https://s3.example/s3/backups/"] {
            let failure = expectThrows(Failure.self) { _ = try storage(endpoint) }
            expectContains(failure?.description ?? "", "remove /backups from")
        }
        for endpoint in ["https://s3.example/s3", "http://backups"] { _ = try storage(endpoint) }
    }

    private func fields(_ target: String, body: [UInt8]? = nil) -> [String: String] {
        S3Signer(region: "eu-west-1", keyID: "id", secret: "secret", token: "token")
            .fields("GET", host: "s3.example", target: target, body: body, at: Date(timeIntervalSinceReferenceDate: 0))
    }

    private func response(_ status: Int, _ body: String = "") -> S3Storage.Response {
        let response = S3Storage.Response(limit: 1_000)
        response.status = status
        response.body = Array(body.utf8)
        return response
    }

    @Test func aTokenWithAPlusSignIsSignedAsBotocoreSignsIt() {
        let field = fields("/b?continuation-token=1u%2F%2B%3D&list-type=2")["authorization"]
        expectEqual(field?.hasSuffix("=5973304bdef360407057df36b994588dd3ea8d6b576424b3cf35bed252c28f50"), true)
    }

    @Test func anUploadHasTheChecksumThatObjectLockRequires() {
        expectEqual(fields("/b/a", body: Array("abc".utf8))["content-md5"], "kAFQmDzST7DWlj99KOF/cg==")
        expectNil(fields("/b/a")["content-md5"])
    }

    @Test func onlyTransientRefusalsAreRepeated() {
        let timeout = "<Error><Code>RequestTimeout</Code></Error>"
        for transient in [response(400, timeout), response(429), response(503)] { expect(transient.isTransient) }
        for lasting in [response(200, timeout), response(403), response(501)] { expect(!lasting.isTransient) }
    }

    @Test func aVersionedBucketNeedsARuleThatDeletesAllOldVersions() {
        func rule(_ action: String, filter: String = "", status: String = "Enabled") -> S3Storage.Response {
            response(200, "<Rule><ID>x</ID><Filter>\(filter)</Filter><Status>\(status)</Status>\(action)</Rule>")
        }
        func expectAdvice(_ words: [String], _ versioning: S3Storage.Response, _ lifecycle: S3Storage.Response) {
            let warnings = S3Retention(prefix: "gala/", versioning: versioning, lifecycle: lifecycle).warnings
            expectEqual(warnings.count, words.count, "\(warnings)")
            expectAll(zip(warnings, words), "\(warnings)") { $0.contains($1) }
        }
        let on = response(200, "<Status>Enabled</Status>")
        let off = response(200, "<VersioningConfiguration/>")
        let old = "<NoncurrentVersionExpiration><NoncurrentDays>7</NoncurrentDays></NoncurrentVersionExpiration>"
        let markers = "<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>"
        expectAdvice([], off, response(404))
        expectAdvice([], response(501), response(501))
        expectAdvice([], on, rule(markers + old, filter: "<Prefix>gala/</Prefix>"))
        expectAdvice([], response(403), rule(old))
        for useless in [
            response(404), rule(old, status: "Disabled"), rule(old, filter: "<Prefix>other/</Prefix>"),
            rule(old, filter: "<Tag><Key>a</Key><Value>b</Value></Tag>"),
            rule(
                old.replacing(
                    "<NoncurrentDays>",
                    with: "<NewerNoncurrentVersions>1</NewerNoncurrentVersions><NoncurrentDays>"
                )
            ),
            rule(old.replacing("Expiration", with: "Transition")),
        ] { expectAdvice(["Add a lifecycle rule"], on, useless) }
        expectAdvice(["s3:GetBucketVersioning", "s3:GetLifecycleConfiguration"], response(403), response(403))
        let expiry = "<Expiration><Days>90</Days></Expiration>"
        expectAdvice(["Remove it"], off, rule(expiry))
        expectAdvice(
            ["Remove it"],
            off,
            rule("<Transition><Days>1</Days><StorageClass>GLACIER</StorageClass></Transition>")
        )
        expectAdvice([], off, rule(expiry, filter: "<Prefix>gala/20</Prefix>"))
    }

    @Test func anErrorShowsTheServersMessage() {
        let response = S3Storage.Response(limit: 1_000)
        response.status = 400
        expectEqual(response.summary, "status 400")
        response.body = Array("<Error><Code>InvalidRequest</Code><Message>No\u{1B}checksum</Message></Error>".utf8)
        expectEqual(response.summary, "status 400 (InvalidRequest): No checksum")
    }
}
