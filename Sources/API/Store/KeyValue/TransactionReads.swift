internal import APIKit
internal import KVStore

/// A transaction's read results, and the memory reserved for returning them.
///
/// The size limit and the reservation are checked before the commit. Nothing may fail afterwards: a 503 would make the
/// client retry a transaction that has taken effect.
struct TransactionReads {
    /// The maximum total size of the keys and values that a transaction returns. A key that is read twice counts twice.
    static let limitBytes = 4 << 20

    /// The reads exceed ``limitBytes``.
    struct TooMuch: Error {}

    private(set) var entries: [StoredEntry?] = []
    private var bytes = 0
    /// An upper bound on the response size.
    private var responseBytes = 256
    /// The memory reserved for the response, or nil if it is too small to need a reservation.
    private(set) var reservation: MemoryBudget.Reservation?

    private static let overheadBytesPerRead = 96
    /// The maximum size of a key byte after JSON escaping.
    private static let maxEscapedBytesPerKeyByte = 6

    /// Adds the result of reading a key.
    mutating func add(_ entry: StoredEntry?, at key: [UInt8]) throws(TooMuch) {
        let valueBytes =
            switch entry?.content {
            case nil: 0
            case .bytes(let value): value.count
            case .counter(let value): String(value).utf8.count
            }
        bytes += key.count + valueBytes
        guard bytes <= Self.limitBytes else { throw TooMuch() }
        responseBytes +=
            Self.overheadBytesPerRead + Self.maxEscapedBytesPerKeyByte * key.count + (valueBytes + 2) / 3 * 4
        entries.append(entry)
    }

    /// Reserves memory for the response.
    ///
    /// - Throws: 503 if the memory budget is exhausted.
    mutating func reserveResponse(in budget: MemoryBudget) throws(Problem) {
        reservation = try budget.reserve(responseBytes: responseBytes)
    }
}

extension Problem {
    /// The transaction's reads exceed the size limit.
    static var tooMuchRead: Problem {
        var problem = invalid(
            pointer: "/reads",
            "must have at most \(TransactionReads.limitBytes) bytes of keys and values together"
        )
        problem.members = [("outcome", .string("refused"))]
        return problem
    }
}
