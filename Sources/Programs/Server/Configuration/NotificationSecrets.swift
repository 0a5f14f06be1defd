import FoundationEssentials
import Outbound

/// Keys and credentials for outbound messages, identical on every node:
///
///     {"linkKeys": ["<base64, 32 bytes>"], "mail": {"username": "…", "password": "…"}, "sms": "whsec_…", "push": "whsec_…"}
struct NotificationSecrets: Equatable {
    /// Keys for link tokens. The first signs and all verify, which allows rotation.
    var linkKeys: [[UInt8]] = []
    /// Nil if the mail server needs no authentication.
    var mail: MailServer.Login?
    /// Set instead of ``mail`` if that member describes an OAuth client.
    var mailOAuth: MailOAuth?
    /// The key that signs messages to `sms.url`.
    var sms: [UInt8]?
    /// The key that signs messages to `push.url`.
    var push: [UInt8]?
    /// Secrets that sign inbound mail. Stored in a separate file; see ``InboundSecrets``.
    var inbound: [String] = []
    /// Keys that sign posts from social networks. Stored in a separate file; see ``SocialSecrets``.
    var social: [[UInt8]] = []
    /// From the file `twilio.secrets`.
    var twilio: TwilioAccount?

    typealias Unusable = SecretFile.Unusable

    init(inbound: [String] = [], social: [[UInt8]] = [], twilio: TwilioAccount? = nil) {
        self.inbound = inbound
        self.social = social
        self.twilio = twilio
    }

    /// Reads the file, which must be accessible only to its owner.
    init(path: String) throws(Unusable) { try self.init(text: SecretFile.read(path)) }

    init(text: Data) throws(Unusable) {
        guard let members = try? JSONDecoder().decode([String: Member].self, from: text) else {
            throw Unusable(rule: "must be a JSON object of strings, string arrays and objects of strings")
        }
        for (name, member) in members.sorted(by: { $0.key < $1.key }) {
            switch (name, member) {
            case ("linkKeys", .list(let keys)): linkKeys = try keys.map(Self.linkKey)
            case ("mail", .object(let client)) where client["tokenURL"] != nil || client["clientID"] != nil:
                mailOAuth = try Self.oauth(client)
            case ("mail", .object(let login)):
                guard login.count == 2, let username = login["username"], let password = login["password"] else {
                    throw Unusable(rule: "must have a username and a password in \"mail\", and nothing else")
                }
                mail = MailServer.Login(username: username, password: password)
            case ("sms", .text(let key)): sms = try Self.signingKey(key, name)
            case ("push", .text(let key)): push = try Self.signingKey(key, name)
            case ("linkKeys", _), ("mail", _), ("sms", _), ("push", _):
                throw Unusable(rule: "has a value of the wrong type in \"\(name)\"")
            default: throw Unusable(rule: "has an unknown member \"\(name)\"")
            }
        }
        guard !linkKeys.isEmpty else {
            throw Unusable(rule: "must have \"linkKeys\", a list of keys (head -c 32 /dev/urandom | base64)")
        }
    }

    private static func oauth(_ members: [String: String]) throws(Unusable) -> MailOAuth {
        let known = ["username", "tokenURL", "clientID", "clientSecret", "scope", "refreshToken"]
        if let name = members.keys.sorted().first(where: { !known.contains($0) }) {
            throw Unusable(rule: "must not have \"\(name)\" in \"mail\" together with an OAuth client")
        }
        func required(_ name: String) throws(Unusable) -> String {
            guard let value = members[name], !value.isEmpty else {
                throw Unusable(rule: "must have \"\(name)\" in \"mail\" for OAuth")
            }
            return value
        }
        let url = try required("tokenURL")
        guard SettingsValidator.isProviderURL(url) else {
            throw Unusable(rule: "must have https://HOST/PATH in \"tokenURL\", or http: to a loopback address")
        }
        return try MailOAuth(
            username: required("username"),
            tokenURL: url,
            clientID: required("clientID"),
            clientSecret: required("clientSecret"),
            scope: members["scope"],
            refreshToken: members["refreshToken"]
        )
    }

    private static func linkKey(_ text: String) throws(Unusable) -> [UInt8] {
        guard let key = Data(base64Encoded: text), key.count == 32 else {
            throw Unusable(rule: "must have 32 bytes in base64 in each of \"linkKeys\"")
        }
        return [UInt8](key)
    }

    /// Parses a key in the Standard Webhooks format.
    static func signingKey(_ text: String, _ name: String) throws(Unusable) -> [UInt8] {
        guard text.hasPrefix("whsec_"), let key = Data(base64Encoded: String(text.dropFirst(6))),
            (24...64).contains(key.count)
        else { throw Unusable(rule: "must have whsec_ and 24 to 64 bytes in base64 in \"\(name)\"") }
        return [UInt8](key)
    }

    private enum Member: Decodable {
        case text(String)
        case list([String])
        case object([String: String])

        init(from decoder: any Decoder) throws {
            let container = try decoder.singleValueContainer()
            if let text = try? container.decode(String.self) {
                self = .text(text)
            } else if let list = try? container.decode([String].self) {
                self = .list(list)
            } else {
                self = .object(try container.decode([String: String].self))
            }
        }
    }
}
