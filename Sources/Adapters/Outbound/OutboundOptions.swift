/// Options for outbound mail and HTTP requests.
public struct OutboundOptions: Hashable, Sendable {
    /// The mail server; nil if mail is disabled.
    public var mail: MailServer?
    /// Whether user-supplied URLs may use `http:` and resolve to private or loopback addresses.
    public var allowsPrivateAddresses: Bool
    /// The maximum number of concurrent mails, each on its own connection.
    public var mailsAtOnce = 4
    /// The maximum number of concurrent HTTP requests. An unresponsive receiver occupies one for 30 s.
    public var postsAtOnce = 32
    /// The maximum number of concurrent requests to push services and Twilio: the sum of their lanes' limits.
    var messagesAtOnce = 48
    /// Users choose the endpoints of Web Push, and a slow one holds a permit that others wait for.
    var pushTimeout = Duration.seconds(10)
    package var twilio: TwilioAccount?
    package var proxy: OutboundProxy?

    public init(mail: MailServer?, allowsPrivateAddresses: Bool) {
        self.mail = mail
        self.allowsPrivateAddresses = allowsPrivateAddresses
    }
}

/// An SMTP server's address, transport security and credentials.
public struct MailServer: Hashable, Sendable {
    public enum Security: Hashable, Sendable {
        /// Starts in plain text and requires an upgrade to TLS (RFC 3207).
        case startTLS
        /// TLS from the first byte (RFC 8314).
        case tls
        /// No TLS. Only loopback addresses are allowed.
        case plainToLoopback
    }

    public struct Login: Hashable, Sendable {
        public let username: String
        public let password: String

        public init(username: String, password: String) {
            self.username = username
            self.password = password
        }
    }

    /// A host name or IP address.
    public let host: String
    public let port: Int
    public let security: Security
    /// A PEM file of trusted CAs; nil for the system's trust store.
    public let authority: String?
    /// Nil if the server needs no authentication.
    public let login: Login?
    /// Takes the place of ``login``.
    package var oauth: MailOAuth?
    /// Names for `EHLO` in order of preference, used if the machine's own name is not fully qualified.
    package var clientNames: [String] = []

    public init(host: String, port: Int, security: Security, authority: String? = nil, login: Login? = nil) {
        self.host = host
        self.port = port
        self.security = security
        self.authority = authority
        self.login = login
    }

    /// Whether the text is a valid bare address for a sender or recipient.
    public static func isAddress(_ text: String) -> Bool { MailCalls.address(text) != nil }
}
