/// A client of one namespace of Gala's key-value service.
///
/// It fails over between nodes, and retries. Each write is a transaction with an id, so it takes effect at most once.
/// Its methods throw ``ClientError``, or `CancellationError`, which leaves the outcome of a write unknown.
///
/// Copies share their connections, which close when the last copy is gone.
public struct KeyValueClient: Sendable {
    public struct Options: Sendable {
        /// How long a node may take to respond before the next one is tried.
        public var requestTimeout = Duration.seconds(5)
        /// After this time, no further attempt begins, once every node has had one.
        public var retryTimeout = Duration.seconds(30)
        /// The PEM file of the trusted CAs for HTTPS. Nil for the system's trust store.
        public var authorityFile: String?
        /// The name of ``authorityFile`` in error messages.
        package var authorityOption = "authorityFile"
        /// The longest time for which a healthy node sends nothing to a watch or to a waiter for a lock.
        package var heartbeatSeconds = 10

        public init() {}

        var silenceTimeout: Duration { .seconds(heartbeatSeconds) + requestTimeout }
    }

    private struct APIKey: TokenSource {
        let secret: String

        func current() -> String? { secret }

        func renew(at endpoint: String) -> Bool { false }
    }

    /// How long the service keeps an id that never leaves its call. The call retries for at most half of it.
    private static let shortIDSeconds = 600

    package let transport: Transport

    /// Creates a client, without connecting.
    ///
    /// - Parameter endpoints: The nodes' URLs, such as `https://node1.example.org:7001`.
    public init(endpoints: [String], namespace: String, apiKey: String, options: Options = Options()) throws {
        guard !apiKey.isEmpty, apiKey.utf8.allSatisfy({ (33...126).contains($0) }) else {
            throw ClientError(.invalidArgument, "apiKey must be a key's secret, without spaces or line breaks")
        }
        try self.init(endpoints: endpoints, namespace: namespace, token: APIKey(secret: apiKey), options: options)
    }

    package init(endpoints: [String], namespace: String, token: any TokenSource, options: Options) throws {
        transport = try Transport(endpoints: endpoints, namespace: namespace, token: token, options: options)
    }

    /// Reads a key, now or at a past timestamp. Returns nil if it does not exist.
    public func get(_ key: ByteString, at timestamp: Timestamp? = nil) async throws -> Entry? {
        let path = try Self.path("kv", key) + (timestamp.map { "?at=\($0)" } ?? "")
        guard let response = try await find(path) else { return nil }
        // A proxy that compresses responses makes the tag weak.
        guard let version = response.entityTag.flatMap({ Timestamp($0.filter(\.isNumber)) }) else {
            throw ClientError(.invalidResponse, "The response has no ETag.")
        }
        return Entry(key: key, value: ByteString(response.body), version: version)
    }

    /// Reads the keys of a range in order, all at one timestamp.
    ///
    /// - Parameter keysOnly: If true, the values are empty.
    public func list(
        _ range: KeyRange,
        at timestamp: Timestamp? = nil,
        limit: Int = .max,
        reverse: Bool = false,
        keysOnly: Bool = false
    ) async throws -> Listing {
        struct Page: Decodable {
            let items: [Item]
            let nextCursor: String?
            let at: Timestamp
            let watchCursor: String
        }
        let path = "/kv?\(range.query)&reverse=\(reverse)&keysOnly=\(keysOnly)"
        var entries = [Entry]()
        var position = timestamp.map { "&at=\($0)" } ?? ""
        while true {
            let request = Transport.Request("GET", "\(path)&limit=\(min(limit - entries.count, 1_000))\(position)")
            let page: Page = try await transport.send(request).decoded()
            entries += page.items.compactMap(\.entry)
            guard let cursor = page.nextCursor, entries.count < limit else {
                return Listing(entries: entries, timestamp: page.at, cursor: Watch.Cursor(rawValue: page.watchCursor))
            }
            position = "&at=\(page.at)&cursor=\(ByteString(cursor).percentEncoded)"
        }
    }

    /// Sets a key's value, and returns its new version.
    @discardableResult
    public func put(_ key: ByteString, _ value: ByteString, lifetime: Lifetime = .permanent) async throws -> Timestamp {
        var transaction = Transaction.forOneCall()
        transaction.put(key, value, lifetime: lifetime)
        return try await commit(transaction).timestamp
    }

    /// Deletes a key if it exists.
    public func delete(_ key: ByteString) async throws {
        var transaction = Transaction.forOneCall()
        transaction.delete(key)
        try await commit(transaction)
    }

    /// Deletes a range atomically.
    ///
    /// - Returns: The number of deleted keys, as in ``Transaction/Outcome/deletedCounts``.
    /// - Throws: ``ClientError/Code/limitExceeded`` if it has more keys than a transaction can delete.
    @discardableResult
    public func delete(range: KeyRange) async throws -> Int? {
        var transaction = Transaction.forOneCall()
        transaction.delete(range: range)
        return try await commit(transaction).deletedCounts?.first
    }

    /// Commits a transaction, or returns its earlier outcome if its id has been used.
    @discardableResult
    public func commit(_ transaction: Transaction) async throws -> Transaction.Outcome {
        let path = "/transactions" + (transaction.isForOneCall ? "?idSeconds=\(Self.shortIDSeconds)" : "")
        var request = Transport.Request("POST", path, body: try transaction.body.encoded(), isWrite: true)
        if transaction.isForOneCall { request.repeatableUntil = .now + .seconds(Self.shortIDSeconds / 2) }
        let response = try await transport.send(request)
        do { return Transaction.Outcome(try response.decoded()) } catch {
            throw ClientError(.outcomeUnknown, "\(error)")
        }
    }

    /// Returns nil if the key or lock does not exist.
    func find(_ path: String) async throws -> Transport.Response? {
        do {
            return try await transport.send(Transport.Request("GET", path))
        } catch let error as ClientError where error.code == .notFound {
            return nil
        }
    }

    /// An empty name would address the collection.
    package static func path(_ collection: String, _ name: ByteString) throws -> String {
        guard !name.bytes.isEmpty else { throw ClientError(.invalidArgument, "A key or a name must not be empty.") }
        return "/\(collection)/\(name.percentEncoded)"
    }
}

/// A key with its value.
public struct Entry: Hashable, Sendable {
    public let key: ByteString
    /// A counter's value is its decimal text.
    public let value: ByteString
    /// The commit that wrote the value.
    public let version: Timestamp
    /// The length of a value that a list has left out.
    package var omittedBytes = 0
}

/// The keys of a range at one timestamp.
public struct Listing: Sendable {
    public let entries: [Entry]
    public let timestamp: Timestamp
    /// A watch from here delivers exactly the later writes.
    public let cursor: Watch.Cursor
}
