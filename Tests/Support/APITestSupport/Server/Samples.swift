enum Samples {
    /// Strings that are known to break markup or layout.
    static let oddTexts = [
        "<script>alert(1)</script>", "\" autofocus onfocus=\"alert(1)", "' x='", "\"\u{301} onclick=\"a", "<\u{338}b>",
        "&lt;b&gt;",
        "{{secrets}}{{{form.token}}}", "\u{202E}txt.exe", "👩‍👩‍👧‍👦 🕯️", "Ärger & Söhne",
        String(repeating: "Donaudampf", count: 8),
    ]
}

enum SamplePush {
    static let path = "/v1/users/me/push-subscriptions"
    static let point = String(repeating: "A", count: 87)
    static let secret = String(repeating: "A", count: 22)

    static func subscription(_ endpoint: String, p256dh: String = point, auth: String = secret + "==") -> String {
        #"{"endpoint": "\#(endpoint)", "expirationTime": null, "keys": {"p256dh": "\#(p256dh)", "auth": "\#(auth)"}}"#
    }
}
