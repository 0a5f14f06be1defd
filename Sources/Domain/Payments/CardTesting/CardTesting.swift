package import DomainCore
import KVStore

/// A payer or a client address has had too many cards declined. The request had no effect.
package struct TooManyDeclines: Error, Hashable {
    package let retryAfterSeconds: Int
}

/// Limits how fast stolen card numbers can be tried. A payer or a client address that has reached its limit of declines
/// within ``window`` cannot begin a payment. Off-session charges of saved cards are neither checked nor counted. In
/// test mode, only limits that the operator has set apply.
///
/// Each decline is stored as a row under its payer, so all nodes share one count. A second row is stored under the
/// client's network address, if addresses have a limit and ``DeclineAllowance`` does not excuse the decline. Rows are
/// only inserted, so declines do not conflict. A job deletes the rows when they leave the window.
///
///     0x10 │ bucket of the subject │ 0x88 │ kind │ subject │ ~time │ payment     DeclinedCard
///
/// A decline on the gateway's page counts only when its callback arrives, and an abandoned page does not count. A
/// client's address is stored only as a short digest, until its payment has ended and its declines have left the
/// window.
package final class CardTesting: Sendable {
    package static let window = Duration.minutes(10)
    package static let defaultPerUser = 10
    package static let defaultPerAddress = 50

    /// The network of the client whose request is being served, or nil if it is not known.
    @TaskLocal package static var clientNetwork: String?

    /// The number of declines that one user may have within the window. Nil means no limit.
    package var perUser: Int? { policy.declinesPerUser ?? (mode == .live ? Self.defaultPerUser : nil) }
    /// The number of declines that one client address may have within the window. Nil means no limit.
    package var perAddress: Int? { policy.declinesPerAddress ?? (mode == .live ? Self.defaultPerAddress : nil) }
    package let counts = DeclineCounts()
    let allowance = DeclineAllowance()
    private let services: Services
    private let policy: SecurityPolicy
    private let mode: GatewayMode

    /// - Parameter mode: The mode of the node's gateway. Payments are admitted only if the ledger has the same mode.
    package init(_ services: Services, policy: SecurityPolicy = SecurityPolicy(), mode: GatewayMode) {
        self.services = services
        self.policy = policy
        self.mode = mode
    }

    /// Returns the mark that a new payment stores so that its decline is counted, or nil if no limit applies.
    ///
    /// - Parameter ledger: The ledger id, which salts the digest of the client's address.
    func screening(ledger: String) -> Screening? {
        guard perUser != nil || perAddress != nil else { return nil }
        guard perAddress != nil, let network = Self.clientNetwork else { return Screening(client: nil) }
        // 32 bits are enough to distinguish the clients of ten minutes, and FNV-1a suffices for short-lived rows.
        let digest = (ledger + network).utf8.reduce(UInt32(0x811C_9DC5)) { ($0 ^ UInt32($1)) &* 0x0100_0193 }
        return Screening(client: UInt64(digest))
    }

    /// Checks that neither the payer nor the client's address has reached its limit of declines.
    ///
    /// - Throws: ``TooManyDeclines`` or ``TransactionError``.
    func check(_ payer: UserID, _ screening: Screening) async throws {
        let snapshot = try await services.database.snapshot().remembering()
        let now = snapshot.timestamp.instant
        var limits = [(Self.declines(of: payer, visit: screening.visit), perUser)]
        if let client = screening.client { limits.append((Self.declines(ofClient: client), perAddress)) }
        limits.removeAll { $0.1 ?? 0 <= 0 }
        guard let highest = limits.compactMap(\.1).max() else { return }
        // One round trip caches the first page of each list.
        let pageSize = min(highest, PageRequest.limits.upperBound)
        _ = try await snapshot.scan(limits.map { $0.0.range(after: nil) }, limit: pageSize)
        var blockedUntil = now
        for case (let prefix, let limit?) in limits {
            let newest = ListCursor(pageSize: pageSize) {
                try await snapshot.records(DeclinedCard.self, under: prefix, $0)
            }
            // The limit is reached for as long as the oldest of that many declines is within the window.
            guard let decline = try await newest.dropFirst(limit - 1).first(where: { _ in true })?.record else {
                continue
            }
            blockedUntil = max(blockedUntil, decline.at.advanced(by: Self.window))
        }
        guard blockedUntil > now else { return }
        throw TooManyDeclines(retryAfterSeconds: Int((blockedUntil.milliseconds - now.milliseconds + 999) / 1_000))
    }

    /// Counts a refused card, and removes the digest of the client's address from a payment that has ended.
    static func paymentEnded(
        _ payment: inout Payment,
        wasCardRefused: Bool,
        at now: Instant,
        in txn: Transaction
    ) async throws(TransactionError) {
        if wasCardRefused { try await recordDecline(of: payment, at: now, in: txn) }
        payment.screening = nil
    }

    /// Counts a decline once per payment and time. A payment on the gateway's own page can have several.
    static func recordDecline(of payment: Payment, at time: Instant, in txn: Transaction) async throws(TransactionError)
    {
        guard let screening = payment.screening else { return }
        try await record(DeclinedCard(payment.id, of: payment.payer, screening, at: time), in: txn)
    }

    static func record(_ decline: DeclinedCard, in txn: Transaction) async throws(TransactionError) {
        guard try await txn.get(decline.key.bytes) == nil else { return }
        try await txn.save(decline, replacing: nil)
        let job = DeclineJob(decline, isCounted: false)
        try txn.schedule(job, at: decline.home, due: decline.at)
    }

    /// Returns the key prefix of a payer's declines. A guest's declines are counted per visit, so that a stranger who
    /// types an email address cannot block its owner.
    static func declines(of payer: UserID, visit: UInt64? = nil) -> DomainKey {
        let key = DomainKey(.cardDeclines, in: Bucket(of: payer)).appending(byte: 1).appending(payer)
        return payer.isGuest ? key.appending(visit ?? 0) : key
    }

    static func declines(ofClient client: UInt64) -> DomainKey {
        DomainKey(.cardDeclines, in: Bucket(of: client)).appending(byte: 2).appending(client)
    }
}

/// Marks an open payment or card change as subject to ``CardTesting``.
package struct Screening: Record, Hashable {
    /// A digest of the client's network, or nil if there is no limit per address.
    var client: UInt64?
    /// See ``GuestMark/visit``.
    var visit: UInt64?
    package var unknownFields = UnknownFields()

    init(client: UInt64?) { self.client = client }

    package init(from reader: inout RecordReader) throws(RecordError) {
        client = try reader.number(ifPresent: 1)
        visit = try reader.number(ifPresent: 2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, client)
        writer.number(2, visit)
    }
}
