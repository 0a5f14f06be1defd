internal import KVService

/// The memory for a response that is built whole, from its namespace's share.
final class Holding {
    /// Of the keys and values.
    static let maxBytes = 16 << 20

    private let shares: NamespaceShares
    private(set) var memory: [Share] = []
    private(set) var heldBytes = 0

    init(_ view: NamespaceView) { shares = view.shares }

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
        memory.append(try shares.reserve(bytes: bytes * 3))
    }

    /// Reserves the memory for a value that a transaction keeps, but does not return.
    func keep(_ record: KeyRecord) throws {
        if !record.value.isEmpty { memory.append(try shares.reserve(bytes: 2 * record.value.count)) }
    }

    func release() { (memory, heldBytes) = ([], 0) }
}
