import Testing

@testable import galactl

@Suite struct S3StorageTests {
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
