package import KVStore

/// A record of money, or a document, that takes a date from cluster time. Receipts and books cannot be corrected once
/// that date is in them.
///
/// While cluster time is late, a transaction that writes such a record fails with `timeIsLate`. A request then gets a
/// 503, and a job waits without using up its attempts. Every movement in the ledger writes a `Transfer`, which is
/// dated, so a record needs this conformance only if it can be written without one.
public protocol DatedRecord: Record {}

extension Record {
    public static var isDated: Bool { false }
}

extension DatedRecord {
    public static var isDated: Bool { true }
}

extension Transaction {
    /// Returns the bytes of a record that this transaction writes.
    func encode<R: Record>(_ record: R) -> [UInt8] {
        if R.isDated { markDated() }
        return record.encoded
    }
}

extension TransactionError {
    /// Explains `timeIsLate` to API clients and operators.
    package static let lateTimeAdvice = """
        The server was off for a long time, and its date is not confirmed yet. Nothing was changed or charged. \
        The operator has to run galactl clock confirm with today's date.
        """
}
