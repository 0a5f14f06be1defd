import DomainCore
import DomainNotifications

/// The Twilio account that sends text messages.
package struct TwilioAccount: Hashable, Sendable {
    /// The base URL, without a trailing slash.
    let url: String
    /// The account SID, `AC…`.
    let sid: String
    /// A phone number, a short code, an alphanumeric sender ID, or the SID of a messaging service, `MG…`.
    let sender: String
    /// The account SID and its auth token, or an API key and its secret.
    let username: String
    let password: String

    package init(url: String, sid: String, sender: String, username: String, password: String) {
        self.url = url
        self.sid = sid
        self.sender = sender
        self.username = username
        self.password = password
    }

    /// Returns whether the text is two given letters followed by 32 hexadecimal digits.
    package static func isSID(_ text: String, prefix: String) -> Bool {
        text.utf8.count == 34 && text.hasPrefix(prefix) && text.dropFirst(2).allSatisfy(\.isHexDigit)
    }

    /// Returns the request that creates a Message resource, with the fields in the order of Twilio's own libraries.
    func request(for message: OutgoingText) -> OutgoingPost {
        var fields = [("To", message.phone)]
        if let validity = message.validity {
            // Twilio's references give both 14,400 and 36,000 as the maximum.
            fields.append(("ValidityPeriod", String(min(max(1, validity.components.seconds), 14_400))))
        }
        fields.append((Self.isSID(sender, prefix: "MG") ? "MessagingServiceSid" : "From", sender))
        fields.append(("Body", message.body))
        let credentials = Base64.encodePadded(Array("\(username):\(password)".utf8))
        return OutgoingPost(
            url: "\(url)/2010-04-01/Accounts/\(sid)/Messages.json",
            headers: [
                .init("Authorization", "Basic \(credentials)"),
                .init("Content-Type", "application/x-www-form-urlencoded"),
                .init("Accept", "application/json"),
                .init("Accept-Charset", "utf-8"),
            ],
            body: FormBody.encode(fields),
            author: .operator
        )
    }
}
