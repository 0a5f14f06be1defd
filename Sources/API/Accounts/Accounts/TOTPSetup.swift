package import APISiteServices
import GalaText

/// The parameters for an authenticator app, in Google Authenticator's key URI format.
package struct TOTPSetup: Sendable {
    /// In Base32.
    package let secret: String
    package let uri: String

    /// Keeps the URI within the capacity of a QR code.
    private static let issuerScalarsLimit = 30

    package init(secret: [UInt8], issuer: String, username: Username) {
        self.secret = TOTP.base32(secret)
        // A colon separates the issuer from the account, even if it is percent-encoded.
        let scalars = issuer.unicodeScalars.filter { $0 != ":" }.prefix(Self.issuerScalarsLimit)
        let name = Self.encoded(String(String.UnicodeScalarView(scalars)))
        uri = "otpauth://totp/\(name):\(Self.encoded(username.description))?secret=\(self.secret)&issuer=\(name)"
    }

    private static func encoded(_ text: String) -> String {
        PercentEncoding.encode(text.utf8, allowing: .alphanumerics)
    }
}
