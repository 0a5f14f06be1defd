import KVService

/// The memory for a response that is built whole, from its namespace's share.
///
/// A response's size is known only after reading it, and calls that waited with half a response could deadlock. So a call
/// that runs out of credit discards its partial result, waits for several times as much, and starts again.
///
/// Reserving the largest possible response before reading would make small lists queue too.
final class Holding {
    private struct Shortage: Error {
        let neededBytes: Int
    }

    /// Of the keys and values.
    static let maxBytes = 16 << 20
    /// This much needs no credit, so that small calls do not queue behind lists.
    private static let exemptBytes = 48 << 10
    /// A streamed response buffers less than four full pages, so it usually waits only once.
    private static let growthFactor = 4

    private let shares: NamespaceShares
    private var reservedBytes = 0
    /// Nil if the call cannot start again, and so uses no credit.
    private var creditBytes: Int?
    private(set) var credit: [Share] = []
    private(set) var reservations: [Share] = []
    private(set) var heldBytes = 0

    /// Everything that must be kept until the response has been sent.
    var memory: [Share] { credit.isEmpty ? reservations : reservations + credit }

    /// Creates a holding that fails instead of waiting.
    init(_ view: NamespaceView) { shares = view.shares }

    /// Creates a holding that takes the credit which is free now, and fails if that is not enough.
    static func withFreeCredit(in view: NamespaceView) -> Holding {
        let holding = Holding(view)
        holding.creditBytes = 0
        return holding
    }

    /// Runs `build`, and again after each wait for credit. It must have changed nothing when the holding throws.
    static func waiting<Value>(in view: NamespaceView, _ build: (Holding) async throws -> Value) async throws -> Value {
        var bytes = 0
        while true {
            let holding = Holding(view)
            holding.creditBytes = bytes
            if bytes > 0 { holding.credit = [try await view.shares.waitForResponseCredit(bytes: bytes)] }
            do {
                let value = try await build(holding)
                holding.credit.first?.shrink(to: holding.reservedBytes)
                return value
            } catch let shortage as Shortage {
                holding.release()
                holding.credit = []
                bytes = growthFactor * shortage.neededBytes
            }
        }
    }

    static func size(of records: some Sequence<KeyRecord>) -> Int {
        records.reduce(0) { $0 + 128 + $1.key.count + $1.value.count }
    }

    func add(_ records: some Sequence<KeyRecord>) throws { try add(bytes: Self.size(of: records)) }

    func add(bytes: Int) throws {
        guard bytes > 0 else { return }
        heldBytes += bytes
        guard heldBytes <= Self.maxBytes else {
            let rule = "must have at most \(Self.maxBytes >> 20) MiB of keys and values. Use a limit or smaller ranges."
            throw EtcdError.invalid("a response", rule)
        }
        // The records, and their encoding.
        try reserve(bytes: 3 * bytes)
    }

    /// Reserves the memory for a value that a transaction keeps, but does not return.
    func keep(_ record: KeyRecord) throws {
        if !record.value.isEmpty { try reserve(bytes: 2 * record.value.count) }
    }

    /// Releases the memory of a transaction's attempt. The credit remains for the next one.
    func release() {
        reservations = []
        reservedBytes = 0
        heldBytes = 0
    }

    private func reserve(bytes: Int) throws {
        reservedBytes += bytes
        if reservedBytes > Self.exemptBytes { try extendCredit(to: min(reservedBytes, shares.maxResponseCredit)) }
        reservations.append(try shares.reserve(bytes: bytes))
    }

    private func extendCredit(to bytes: Int) throws {
        guard let current = creditBytes, current < bytes else { return }
        guard let share = shares.takeResponseCredit(bytes: bytes - current) else { throw Shortage(neededBytes: bytes) }
        credit.append(share)
        creditBytes = bytes
    }
}
