package import DomainAccounts
package import DomainCore

/// The notification settings from the configuration. They must be the same on every node, except that a node may have
/// no mail server.
public struct NotificationSettings: Hashable, Sendable {
    /// The sender of outgoing email.
    public struct Sender: Hashable, Sendable {
        /// The display name. It may be empty or contain any Unicode text.
        public let name: String
        /// The address, `name@domain`.
        public let address: String

        public init(name: String, address: String) {
            self.name = name
            self.address = address
        }
    }

    /// An HTTP service for text or push messages. Requests are signed like webhook requests.
    public struct Provider: Hashable, Sendable {
        /// The URL to post messages to. It comes from the operators, so private addresses are allowed.
        public let url: String
        /// The HMAC-SHA256 signing key.
        public let key: [UInt8]

        public init(url: String, key: [UInt8]) {
            self.url = url
            self.key = key
        }
    }

    /// The base URL of links in messages: `https://HOST` with an optional path and no trailing slash.
    public var siteURL: String
    public var sender: Sender
    /// Whether this node has a mail server. See also ``queuesMail``.
    public var hasMail: Bool
    /// The text message provider, if any.
    public var sms: Provider?
    /// The push message provider, if any.
    public var push: Provider?
    /// The 32-byte keys for link tokens. The first signs, and all verify. Must not be empty if ``hasMail`` is true.
    public var linkKeys: [[UInt8]]
    /// The delay before the first retry of a delivery, in seconds. It doubles with each attempt, up to six hours.
    public var firstRetrySeconds: Int {
        get { firstRetry.wrappedValue }
        set { firstRetry.wrappedValue = newValue }
    }
    package var firstRetry: Adjustable<Int>
    /// Whether webhooks may use private and loopback addresses, and `http:`.
    public var allowsPrivateAddresses: Bool
    /// A copy of the security policy's daily limit of messages to one unconfirmed address or number.
    @Adjustable package var unconfirmedPerDay = 10
    package var quotas = Quotas()
    /// The limit on each node's emails, or 0 for none.
    @Adjustable package var mailsPerMinute = 0
    /// The transport's limit on connections to the mail server.
    package var mailConnections = 4
    /// Whether text messages go to the transport's Twilio account, in place of ``sms``.
    package var usesTwilio = false
    /// Whether a mail server forwards incoming email to the cluster, so that a signed reply address works.
    package var receivesMail = false
    /// The daily limit of Twilio messages to one user.
    @Adjustable package var textsPerUser = 200
    /// The daily limit of Twilio messages to all unconfirmed numbers together, including codes.
    @Adjustable package var unconfirmedTexts = 500

    /// See ``MailSetup/othersHaveMail``.
    @Adjustable package var othersHaveMail = false

    /// Whether notifications get an email delivery. Without ``hasMail``, it waits for a node that can send it.
    var queuesMail: Bool { hasMail || othersHaveMail }

    var hasTextMessages: Bool { usesTwilio || sms != nil }

    /// Creates settings with the same defaults as the configuration file.
    public init(
        siteURL: String = "http://127.0.0.1:7001",
        sender: Sender = Sender(name: "Gala", address: "gala@localhost"),
        hasMail: Bool = false,
        sms: Provider? = nil,
        push: Provider? = nil,
        linkKeys: [[UInt8]] = [],
        firstRetrySeconds: Int = 5,
        allowsPrivateAddresses: Bool = false
    ) {
        self.siteURL = siteURL
        self.sender = sender
        self.hasMail = hasMail
        self.sms = sms
        self.push = push
        self.linkKeys = linkKeys
        firstRetry = Adjustable(wrappedValue: firstRetrySeconds)
        self.allowsPrivateAddresses = allowsPrivateAddresses
    }
}
