package import DomainAccounts
package import DomainCore
import DomainLedger
import KVStore
import Synchronization  // impure: a briefly held lock, so that the mode can be read without suspending

/// The two values that tie the stored books to a payment gateway: the ledger id, and the mode (test or live).
///
/// Both are domain data, so a backup keeps them. Each is written once and never changes, so nodes cache them for good.
/// The mode cannot change because the ledger does not distinguish test money from real money.
package final class LedgerIdentity: Sendable {
    private static let idBytes = 12
    static let key = DomainKey(.ledgerIdentity, in: Bucket(0)).appending("identity")

    let services: Services
    /// The mode of this node's gateway. The built-in gateway's mode is `test`.
    package let gatewayMode: GatewayMode
    package let hasGateway: Bool
    private let secrets: (any SecretMaker)?
    private let cache = Mutex<LedgerIdentityRecord?>(nil)

    /// - Parameter secrets: The source of the ledger id. If nil, a minted number serves as the id.
    package init(_ services: Services, gateway: (any PaymentGateway)?, secrets: (any SecretMaker)? = nil) {
        self.services = services
        self.secrets = secrets
        hasGateway = gateway != nil
        gatewayMode = gateway?.mode ?? .test
    }

    // MARK: Ledger id

    /// Returns the id that marks this ledger's objects at the gateway, and creates it on first use.
    package func id() async throws -> String {
        if let known = cached { return known.id }
        return try await store(nil).id
    }

    /// Returns whether a gateway object with this ledger id in its metadata was made for this ledger.
    package func owns(_ ledger: String?) async throws -> Bool {
        guard let ledger else { return false }
        if let known = cached { return known.id == ledger }
        return try await read()?.id == ledger
    }

    // MARK: Mode

    /// Whether the money in this ledger is test money.
    ///
    /// Reading this never fails. If no mode is stored yet, or none is cached and the store cannot be read, the mode of
    /// this node's gateway applies.
    package var isTestMode: Bool {
        get async {
            ((try? await storedMode()) ?? gatewayMode) == .test
        }
    }

    /// Like ``isTestMode``, but without reading the store, for responses that must not wait for it. The node keeps it
    /// current by polling ``storedMode()``.
    package var lastKnownMode: GatewayMode { cached?.mode ?? gatewayMode }

    /// Returns the stored mode, or nil if no payment has fixed it yet.
    package func storedMode() async throws -> GatewayMode? {
        if let mode = cached?.mode { return mode }
        return try await read()?.mode
    }

    /// Checks that the ledger has the mode of this node's gateway. If no mode is stored, it stores that one for good,
    /// even if the payment that follows is declined.
    ///
    /// - Throws: ``GatewayUnavailable`` if the ledger has the other mode, or ``TransactionError``.
    package func requireMatchingMode() async throws {
        var mode = cached?.mode
        if mode == nil { mode = try await store(gatewayMode).mode }
        guard mode != gatewayMode else { return }
        throw GatewayUnavailable(
            reason: "Payments are switched off: this server's payment gateway is set up wrongly. Nothing was charged."
        )
    }

    /// Stores the mode of this node's gateway for a ledger that an earlier release has written. A ledger that has never
    /// received money stays without a mode.
    ///
    /// - Returns: The stored mode, if there is one now.
    @discardableResult
    package func adoptEarlierData() async throws -> GatewayMode? {
        if let mode = try await storedMode() { return mode }
        guard try await hasReceivedMoney() else { return nil }
        return try await store(gatewayMode).mode
    }

    /// Returns whether `gateway-clearing` has a posted or pending transfer. A declined payment leaves neither.
    package func hasReceivedMoney() async throws -> Bool {
        let snapshot = try await services.database.snapshot()
        for home in try await snapshot.homesInUse() {
            let clearing = LedgerAccount.platform(.gatewayClearing, home)
            for prefix in [LedgerKeys.entries(of: clearing), LedgerKeys.holds(at: clearing)] {
                let rows = ListCursor(pageSize: 1) { try await snapshot.entries(under: prefix, $0) }
                if try await !rows.isEmpty() { return true }
            }
        }
        return false
    }

    // MARK: Storage

    private func read() async throws -> LedgerIdentityRecord? {
        let found = try await services.database.snapshot().record(LedgerIdentityRecord.self, at: Self.key)?.record
        if let found { keep(found) }
        return found
    }

    /// Creates the record and sets its mode, unless another node has already done so.
    private func store(_ mode: GatewayMode?) async throws -> LedgerIdentityRecord {
        if let found = try await read(), mode == nil || found.mode != nil { return found }
        let id =
            if let secrets { Base64.encodeForAddresses(secrets.random(Self.idBytes)) } else {
                String(try await services.ids.mint(1)[0], radix: 36)
            }
        do {
            let stored = try await services.database.transact { txn in
                let found = try await txn.record(LedgerIdentityRecord.self, at: Self.key)?.record
                var record = found ?? LedgerIdentityRecord(id: id)
                record.mode = record.mode ?? mode
                if record != found { txn.put(record, at: Self.key) }
                return record
            }.value
            keep(stored)
            return stored
        } catch TransactionError.unknown {
            // The caller's own request has not begun, so its outcome must not be reported as unknown.
            throw TransactionError.overloaded
        }
    }

    private var cached: LedgerIdentityRecord? { cache.withLock { $0 } }

    private func keep(_ found: LedgerIdentityRecord) {
        cache.withLock { record in
            if record?.mode == nil { record = found }
        }
    }
}

struct LedgerIdentityRecord: Record, Hashable {
    let id: String
    /// The ledger's mode, or nil until it is fixed, usually by the first attempt to pay.
    var mode: GatewayMode?
    var unknownFields = UnknownFields()

    init(id: String) { self.id = id }

    init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.text(1)
        mode = try reader.flag(ifPresent: 2).map { $0 ? .live : .test }
    }

    func write(to writer: inout RecordWriter) {
        writer.text(1, id)
        writer.flag(2, mode.map { $0 == .live })
    }
}
