import FoundationEssentials

/// An error of the service or of the client. The request changed nothing, unless the code is ``Code/outcomeUnknown``.
public struct ClientError: Error, Sendable, CustomStringConvertible {
    /// An error code of the HTTP API, or of the client. Later releases add codes.
    public struct Code: RawRepresentable, Hashable, Sendable {
        public let rawValue: String

        public init(rawValue: String) { self.rawValue = rawValue }

        /// The transaction may have committed, or may still commit. Commit it again to find out.
        public static let outcomeUnknown = Self(rawValue: "outcome-unknown")
        /// No node could serve the request in time.
        public static let unavailable = Self(rawValue: "unavailable")
        /// The lease or lock could no longer be relied on, so its body was cancelled.
        public static let leaseLost = Self(rawValue: "lease-lost")
        /// The client was given an argument that it cannot send.
        public static let invalidArgument = Self(rawValue: "invalid-argument")
        /// The response is not one of Gala's.
        public static let invalidResponse = Self(rawValue: "invalid-response")

        public static let checkFailed = Self(rawValue: "check-failed")
        public static let boundReached = Self(rawValue: "bound-reached")
        public static let wrongType = Self(rawValue: "wrong-type")
        public static let conflict = Self(rawValue: "conflict")
        public static let staleToken = Self(rawValue: "stale-token")
        public static let leaseNotFound = Self(rawValue: "lease-not-found")
        public static let lockHeld = Self(rawValue: "lock-held")
        /// A watch cannot continue. List the keys again, and watch from there.
        public static let cursorExpired = Self(rawValue: "cursor-expired")
        public static let quotaExceeded = Self(rawValue: "quota-exceeded")
        public static let limitExceeded = Self(rawValue: "limit-exceeded")

        static let notFound = Self(rawValue: "not-found")
    }

    public let code: Code
    public let message: String
    /// The HTTP status, if a node has responded.
    public let status: Int?
    /// The key that made a transaction fail.
    public let key: ByteString?

    public init(_ code: Code, _ message: String, status: Int? = nil, key: ByteString? = nil) {
        self.code = code
        self.message = message
        self.status = status
        self.key = key
    }

    public var description: String { "\(code.rawValue): \(message)" }
}

extension ClientError {
    private struct Problem: Decodable {
        struct FieldError: Decodable {
            let parameter: String?
            let pointer: String?
            let detail: String
        }

        let type: String
        let code: String
        let status: Int?
        let title: String?
        let detail: String?
        let errors: [FieldError]?
    }

    /// The code is ``Code/invalidResponse`` unless the body is one of Gala's problems.
    ///
    /// - Parameter status: Nil for an error inside a stream.
    package init(problem body: [UInt8], status: Int?) {
        guard let problem = try? JSONDecoder().decode(Problem.self, from: Data(body)),
            problem.type.hasPrefix("urn:gala:problem:")
        else {
            self.init(.invalidResponse, "status \(status ?? 200)", status: status)
            return
        }
        let fields = (problem.errors ?? []).map { "\($0.parameter ?? $0.pointer ?? "") \($0.detail)." }
        self.init(
            Code(rawValue: problem.code),
            ([problem.title, problem.detail].compactMap { $0 } + fields).joined(separator: " "),
            status: status ?? problem.status,
            key: (try? JSONDecoder().decode(Item.self, from: Data(body)))?.name
        )
    }

    /// Whether the retries have ended with a refusal for lack of disk space.
    package var isDiskFull: Bool { code == .unavailable && message.hasPrefix("disk-full:") }

    /// Whether another node, or a later attempt, may succeed.
    var isTransient: Bool { code == .unavailable || status.map { $0 >= 500 || $0 == 408 || $0 == 429 } ?? false }

    /// Whether a node has said that the attempt had no effect. A proxy can send any status after it has delivered a request.
    var isRefusal: Bool { code != .invalidResponse && status.map { $0 < 500 || $0 == 503 } ?? false }

    /// Whether the service has recorded it as the transaction's outcome, so that no earlier attempt can commit.
    var isRecorded: Bool {
        [.checkFailed, .boundReached, .wrongType, .conflict, .staleToken, .leaseNotFound, .limitExceeded].contains(code)
    }
}
