public import KVStore

/// The dependencies shared by all services.
public struct Services: Sendable {
    /// One reference is cheap to copy, and every service holds a copy.
    @usableFromInline
    final class Storage: Sendable {
        @usableFromInline let database: Database
        @usableFromInline let ids: any IdentifierSource

        init(database: Database, ids: any IdentifierSource) {
            self.database = database
            self.ids = ids
        }
    }

    @usableFromInline let storage: Storage
    @inlinable public var database: Database { storage.database }
    @inlinable public var ids: any IdentifierSource { storage.ids }
    /// Slows background work while requests queue. If it is nil, background work never waits: neither for requests, nor
    /// to share a commit with other homes.
    package var pacer: BackgroundPacer?

    public init(database: Database, ids: any IdentifierSource) { storage = Storage(database: database, ids: ids) }
}

/// Mints globally unique numbers that increase roughly with time.
public protocol IdentifierSource: Sendable {
    /// Returns `count` new numbers, each from 1 to 2^63 − 1.
    ///
    /// Call this before a transaction, because a transaction's closure may run several times.
    func mint(_ count: Int) async throws -> [UInt64]

    /// Returns a new number for each home, in the same order. The low six bits encode the home; see
    /// ``HomedIdentifier``. Each id consumes one number, however many share a home.
    func mint(at homes: [Home]) async throws -> [UInt64]

    /// Like ``mint(at:)``, but returns nil instead of waiting.
    func mintNow(at homes: [Home]) -> [UInt64]?

    /// Returns a number with the time and home of `id` that cannot be derived from numbers minted together with it.
    ///
    /// The result is random, so it is unique only with high probability: insert it with a check that its key is new.
    func obscure(_ id: UInt64) -> UInt64
}

extension IdentifierSource {
    /// By default, the id is unchanged.
    public func obscure(_ id: UInt64) -> UInt64 { id }

    /// Returns a new id.
    public func mint<ID: Identifier>(_ type: ID.Type = ID.self) async throws -> ID {
        ID(try await mint(1)[0])
    }
}

extension Timestamp {
    /// The cluster time of a transaction.
    public var instant: Instant { Instant(milliseconds: milliseconds) }
}

extension Transaction {
    /// Returns the cluster time of the transaction's snapshot, which is later than every commit visible to it.
    public func now() async throws(TransactionError) -> Instant { try await startTimestamp().instant }
}
