import BackupFormat
import Crypto
import FoundationEssentials
import GalaText

/// AWS Signature Version 4.
///
/// libcurl's signer depends on its version: 7.88 does not canonicalize a query, and 8.14 signs `%2B` as `%20`, which
/// makes Amazon refuse most continuation tokens.
struct S3Signer {
    let region: String
    let keyID: String
    let secret: String
    let token: String?

    /// Returns the header fields of a request, all of them signed, by their names in lower case.
    ///
    /// - Parameter target: The path and the query as they are sent: escaped, sorted, and with `=` after each name.
    func fields(_ method: String, host: String, target: String, body: [UInt8]?, at now: Date) -> [String: String] {
        let time = now.ISO8601Format().filter { $0 != "-" && $0 != ":" }
        let digest = SHA256.hash(data: body ?? []).hexadecimal
        var fields = ["host": host, "x-amz-content-sha256": digest, "x-amz-date": time]
        fields["x-amz-security-token"] = token
        if let body {
            // A bucket with Object Lock refuses an upload without a checksum field, and the signature's hash is none.
            fields["content-md5"] = Data(Insecure.MD5.hash(data: body)).base64EncodedString()
            fields["content-type"] = "application/octet-stream"
        }
        let sorted = fields.sorted { $0.key < $1.key }
        let names = sorted.map(\.key).joined(separator: ";")
        let lines = sorted.map { "\($0.key):\($0.value)\n" }.joined()
        let path = target.prefix { $0 != "?" }
        let request = "\(method)\n\(path)\n\(target.dropFirst(path.count + 1))\n\(lines)\n\(names)\n\(digest)"
        let steps = [String(time.prefix(8)), region, "s3", "aws4_request"]
        let scope = steps.joined(separator: "/")
        let text = "AWS4-HMAC-SHA256\n\(time)\n\(scope)\n\(SHA256.hash(data: Array(request.utf8)).hexadecimal)"
        var code = Array("AWS4\(secret)".utf8)
        for step in steps + [text] {
            code = Array(HMAC<SHA256>.authenticationCode(for: Array(step.utf8), using: SymmetricKey(data: code)))
        }
        fields["authorization"] =
            "AWS4-HMAC-SHA256 Credential=\(keyID)/\(scope), SignedHeaders=\(names), Signature=\(code.hexadecimal)"
        return fields
    }
}
