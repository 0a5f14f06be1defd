/// Makes outbound calls: emails, and HTTP requests to providers and webhook receivers.
///
/// A call runs outside any transaction and may take up to ``OutboundLimits/callSeconds``. It never throws: every
/// outcome is a ``CallResult``.
public protocol OutboundTransport: Sendable {
    /// Submits one email to the mail server.
    func send(_ mail: OutgoingMail) async -> CallResult
    /// Sends one HTTP `POST`. Redirects are not followed.
    func post(_ request: OutgoingPost) async -> CallResult
}

/// The limits of outbound calls.
public enum OutboundLimits {
    /// The timeout of a call, in seconds.
    public static let callSeconds = 30
}

/// An SMTP envelope and message for one recipient.
public struct OutgoingMail: Hashable, Sendable {
    /// The envelope sender, without a display name.
    public let sender: String
    /// The envelope recipient, without a display name.
    public let recipient: String
    /// The whole message (RFC 5322), with CRLF at the end of each line.
    public let message: [UInt8]

    public init(sender: String, recipient: String, message: [UInt8]) {
        self.sender = sender
        self.recipient = recipient
        self.message = message
    }
}

/// An HTTP `POST` to a URL supplied by a user or an operator.
public struct OutgoingPost: Hashable, Sendable {
    /// `https://HOST/PATH`, or `http:` if that is allowed.
    public let url: String
    /// The header fields, except those derived from the URL and the body.
    public let headers: [Header]
    public let body: [UInt8]
    /// The source of the URL. For a user's URL, the resolved address is checked when connecting.
    public let author: Author

    public struct Header: Hashable, Sendable {
        public let name: String
        /// The value, which must not contain line breaks.
        public let value: String

        public init(_ name: String, _ value: String) {
            self.name = name
            self.value = value
        }
    }

    /// The source of a URL.
    public enum Author: Hashable, Sendable {
        /// The cluster's configuration.
        case `operator`
        /// A user: private addresses are refused, unless the configuration allows them.
        case user
    }

    public init(url: String, headers: [Header], body: [UInt8], author: Author) {
        self.url = url
        self.headers = headers
        self.body = body
        self.author = author
    }
}

/// The result of an outbound call, or of any other call job. The statuses below are those of email and webhooks; Twilio
/// and Web Push also treat some other HTTP statuses as permanent.
public enum CallResult: Hashable, Sendable {
    /// The peer accepted it: SMTP 250 after the data, or HTTP 2xx.
    case done
    /// A temporary failure: SMTP 4xx, an SMTP refusal that an operator can repair, any other HTTP status, no
    /// connection, or a timeout before all data was sent. `retryAfter` is the value of HTTP's `Retry-After`.
    case refusedForNow(reason: String, retryAfter: Duration? = nil)
    /// All data was sent but no response arrived, so the outcome is unknown.
    case unanswered(reason: String)
    /// A permanent failure: SMTP 5xx for this email or its recipient, HTTP 410, or a forbidden address. `isRecipient`
    /// is true if later messages would fail too: the mailbox is unknown, the phone's owner has opted out, or the push
    /// subscription has ended.
    case refusedForGood(reason: String, isRecipient: Bool = false)

    /// The failure reason for the delivery log, or nil on success.
    public var reason: String? {
        switch self {
        case .done: nil
        case .refusedForNow(let reason, _), .unanswered(let reason), .refusedForGood(let reason, _): reason
        }
    }
}
