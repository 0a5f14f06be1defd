import DomainAccounts
import DomainCore
import KVStore

/// The user to whom a rebuilt payment belongs.
///
/// Most payers on a busy day are new, so their users are lost together with their payments. The gateway still has the
/// email address with which its page was opened. The guest user of that address replaces the lost user, as if the payer
/// had typed the address again.
struct LostPayer: Sendable {
    let id: UserID
    /// The email address, if the guest user must be created.
    private var address: String?

    /// Returns the user of a memo, or the guest user who has replaced them; nil if there is neither.
    static func existing(_ user: UserID, in snapshot: Snapshot) async throws -> LostPayer? {
        for id in [user, .guest(user.rawValue)] {
            if try await snapshot.userExists(id) { return LostPayer(id: id) }
        }
        return nil
    }

    /// Returns the guest user of an email address, or nil if the address is invalid.
    ///
    /// - Parameter seed: Determines the id of a new guest user. A lost guest user's id yields that id again.
    static func guest(at address: String, seed: UInt64, in snapshot: Snapshot) async throws -> LostPayer? {
        guard Profile.violatedRule(ofNewAddress: address) == nil else { return nil }
        let entry = try await snapshot.record(GuestEntry.self, at: GuestEntry.key(of: FoldedAddress(address)))
        return entry.map { LostPayer(id: $0.record.user) } ?? LostPayer(id: .guest(seed), address: address)
    }

    /// Returns the payer of a lost charge.
    ///
    /// - Throws: ``RebuildObstacle``, ``GatewayUnavailable`` or ``TransactionError``.
    static func of(
        _ intent: PaymentIntent,
        _ memo: ChargeMemo,
        at gateway: any PaymentGateway,
        _ snapshot: Snapshot
    ) async throws -> LostPayer {
        guard try await snapshot.erased(among: [memo.payer, .guest(memo.payer.rawValue)]).isEmpty else {
            throw RebuildObstacle("Its payer's data have been erased.")
        }
        if let known = try await existing(memo.payer, in: snapshot) { return known }
        let unknown = RebuildObstacle("Its payer's account is missing, and the gateway has no address.")
        switch await gateway.payerAddress(ofIntent: intent.id, timeout: Reconciliation.requestTimeout) {
        case .failure(let error):
            if error.meansNoList { throw unknown }
            throw GatewayUnavailable(reason: error.message)
        case .success(let address):
            guard let address, let payer = try await guest(at: address, seed: memo.payer.rawValue, in: snapshot) else {
                throw unknown
            }
            return payer
        }
    }

    /// Creates the guest user, if the payer needs a new one.
    func write(in txn: Transaction) async throws(TransactionError) {
        guard let address else { return }
        let folded = FoldedAddress(address)
        guard let entry = try await txn.record(GuestEntry.self, at: GuestEntry.key(of: folded))?.record else {
            return try await txn.insertGuest(id, at: folded)
        }
        // Another request has created the address's guest user in the meantime. The next attempt finds that user.
        guard entry.user == id else { throw .overloaded }
    }
}
