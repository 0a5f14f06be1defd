public import KVStore

/// Identifies a request across retries by its caller, route and `Idempotency-Key` header. A request that repeats them
/// with another body fingerprint is refused with `idempotency-key-reused`.
public struct RequestKey: Hashable, Sendable {
    /// The caller. Each caller has a separate key namespace.
    public let caller: UserID
    /// The HTTP method and path.
    public let route: String
    /// The idempotency key chosen by the caller.
    public let key: String
    /// A digest of the normalized body.
    public let fingerprint: [UInt8]
    /// The fingerprint that earlier releases stored for the same request, if they computed it differently.
    package var legacyFingerprint: [UInt8]?

    /// The maximum key length in bytes. The minimum is 1.
    public static let keyBytesLimit = 255

    /// - Precondition: `key` has 1 to ``keyBytesLimit`` bytes.
    public init(caller: UserID, route: String, key: String, fingerprint: [UInt8]) {
        precondition((1...Self.keyBytesLimit).contains(key.utf8.count), "an idempotency key is within its limit")
        self.caller = caller
        self.route = route
        self.key = key
        self.fingerprint = fingerprint
    }

    /// Returns the key in the namespace of a guest's visit, or unchanged for nil.
    package func scoped(to guest: GuestMark?) -> RequestKey {
        guard let guest else { return self }
        return RequestKey(caller: caller, route: route + guest.keyScope, key: key, fingerprint: fingerprint)
    }

    package func matches(_ record: RequestRecord) -> Bool {
        record.fingerprint == fingerprint || record.fingerprint == legacyFingerprint
    }

    /// The key of the request's record. It is in the caller's bucket, with the caller's wallet.
    package var place: DomainKey { Self.place(caller: caller, route: route, key: key) }

    package static func place(caller: UserID, route: String, key: String) -> DomainKey {
        DomainKey(.requests, in: Bucket(of: caller), room: 16 + route.utf8.count + key.utf8.count)
            .appending(caller).appending(route).appending(key)
    }
}

extension Table {
    /// caller │ route │ key → request.
    package static let requests = Table(0x28)
}

/// The final result of a request, stored for replay.
public enum RequestResult: Hashable, Sendable {
    /// The request was executed or started, and this response was sent.
    case answered(RecordedResponse)
    /// The request was rejected by a business rule and had no effect.
    case refused(DomainError)
}

/// A response, stored byte for byte.
public struct RecordedResponse: Hashable, Sendable {
    /// The HTTP status code.
    public let status: Int
    /// The response body.
    public let content: [UInt8]
    /// The location of the resource that the response refers to.
    public let location: String?

    public init(status: Int, content: [UInt8], location: String? = nil) {
        self.status = status
        self.content = content
        self.location = location
    }
}

/// The result of an idempotent request, and whether it is a replay.
public struct IdempotentResult: Hashable, Sendable {
    public let conclusion: RequestResult
    /// Whether this repeats an earlier response.
    public let isReplay: Bool
    /// The timestamp of the commit that produced the result. It is the same in every replay.
    public let at: Timestamp

    package init(_ conclusion: RequestResult, isReplay: Bool, at timestamp: Timestamp) {
        self.conclusion = conclusion
        self.isReplay = isReplay
        at = timestamp
    }
}

extension Table {
    /// user │ id → outbox entry.
    package static let outbox = Table(0x29)
}
