import GalaText
import HTTPTypes

/// A signature over a request body, for callers that have a shared secret instead of a token. It uses Stripe's format:
///
///     Gala-Signature: t=1772366400,v1=5257a869e7…
///
/// `t` is the Unix time of the request in seconds. `v1` is the hexadecimal HMAC-SHA256 of `t`, a dot and the body.
/// There may be several `v1` values, to allow secret rotation.
public enum BodySignature {
    /// The maximum difference between `t` and the local time, which limits replay attacks.
    static let toleranceSeconds: Int64 = 300
    /// The maximum number of signatures checked per request.
    private static let maxSignatures = 16

    /// Returns the header value for a body.
    ///
    /// - Parameter seconds: The Unix time.
    public static func value(for body: [UInt8], secret: String, at seconds: Int64) -> String {
        "t=\(seconds),v1=\(digest(body, String(seconds), secret).hexadecimal)"
    }

    /// Returns whether the body was recently signed with one of the secrets.
    ///
    /// - Parameter seconds: The local Unix time. Cluster time is not used because it follows clock corrections slowly.
    package static func holds(
        _ value: String,
        over body: [UInt8],
        secrets: [String],
        at seconds: Int64 = WallClock.corrected() / 1_000
    ) -> Bool {
        guard let (time, signatures) = parse(value, at: seconds) else { return false }
        return secrets.contains { secret in
            let expected = Array(digest(body, time, secret).hexadecimal.utf8)
            return signatures.contains { Scrypt.areEqual(Array($0.utf8), expected) }
        }
    }

    /// Returns whether the value is well-formed and recent, which can be checked before the body has arrived.
    package static func isCurrent(_ value: String) -> Bool {
        parse(value, at: WallClock.corrected() / 1_000)?.signatures.contains { $0.utf8.count == 64 } ?? false
    }

    /// Returns nil unless the value has a recent time.
    private static func parse(_ value: String, at seconds: Int64) -> (time: String, signatures: [String])? {
        var time: String?
        var signatures: [String] = []
        for part in value.split(separator: ",") {
            let pieces = part.split(separator: "=", maxSplits: 1)
            guard pieces.count == 2 else { continue }
            switch pieces[0].filter({ $0 != " " }) {
            case "t": time = String(pieces[1])
            case "v1" where signatures.count < maxSignatures: signatures.append(pieces[1].lowercased())
            default: continue
            }
        }
        guard let time, let signed = Int64(time), signed > 0, abs(seconds - signed) <= toleranceSeconds else {
            return nil
        }
        return (time, signatures)
    }

    private static func digest(_ body: [UInt8], _ time: String, _ secret: String) -> [UInt8] {
        SystemSecrets().digest(Array("\(time).".utf8) + body, key: Array(secret.utf8))
    }
}

extension Problem {
    /// The request had no effect.
    package static let badSignature = Problem(
        status: .badRequest,
        code: "bad-signature",
        title: "The signature is invalid.",
        detail: "It is missing, is older than five minutes, or was made with another secret or over another body."
    )
}
