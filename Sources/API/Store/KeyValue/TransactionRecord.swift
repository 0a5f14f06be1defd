internal import APIKit
internal import HTTPTypes
package import KVStore

/// The stored record of a transaction with an ID: its outcome and the digest of its body.
///
///     format: 1 │ outcome │ SHA-256 of the canonical body: 32 bytes │ (if rejected: the operator-visible key)
struct TransactionRecord {
    /// The final outcome.
    enum Outcome: Hashable {
        case committed
        case conflict(key: [UInt8])
        case refused(TransactionError.Refusal, key: [UInt8])
        /// The reads exceeded the size limit.
        case tooMuchRead
    }

    /// The result that is returned to the client.
    struct Report {
        let outcome: Outcome
        let timestamp: Timestamp
        /// Nil for a replay.
        let reads: TransactionReads?

        init(_ outcome: Outcome, _ timestamp: Timestamp, reads: TransactionReads?) {
            self.outcome = outcome
            self.timestamp = timestamp
            self.reads = reads
        }
    }

    let outcome: Outcome
    let digest: [UInt8]

    private static let space: UInt8 = 0x02
    private static let format: UInt8 = 1
    private static let digestBytes = 32
    private static let headerBytes = 2 + digestBytes

    /// The key range of all records.
    static let range = KeyRange([space], [space + 1])

    /// Returns the key of an ID's record.
    static func key(of id: String) -> [UInt8] { [space] + Array(id.utf8) }

    init(outcome: Outcome, digest: [UInt8]) {
        self.outcome = outcome
        self.digest = digest
    }

    /// Decodes a record.
    init(_ entry: StoredEntry) throws(TransactionError) {
        guard case .bytes(let bytes) = entry.content, bytes.count >= Self.headerBytes, bytes[0] == Self.format else {
            throw .unreadable("the transaction record has an unknown format")
        }
        digest = Array(bytes[2..<Self.headerBytes])
        let key = Array(bytes[Self.headerBytes...])
        switch bytes[1] {
        case 0: outcome = .committed
        case 1: outcome = .conflict(key: key)
        case 2: outcome = .refused(.checkFailed, key: key)
        case 3: outcome = .refused(.boundReached, key: key)
        case 4: outcome = .refused(.wrongType, key: key)
        case 5: outcome = .tooMuchRead
        default: throw .unreadable("the transaction record has an unknown format")
        }
    }

    var encoded: [UInt8] {
        let (tag, key): (UInt8, [UInt8]) =
            switch outcome {
            case .committed: (0, [])
            case .conflict(let key): (1, key)
            case .refused(.checkFailed, let key): (2, key)
            case .refused(.boundReached, let key): (3, key)
            case .refused(.wrongType, let key): (4, key)
            case .tooMuchRead: (5, [])
            }
        return [Self.format, tag] + digest + key
    }

    /// Returns the result for a client that retries the transaction.
    func report(at version: Timestamp) -> Report { Report(outcome, version, reads: nil) }
}

extension TransactionRecord.Outcome {
    /// Converts a final rejection. Returns nil if a retry might have a different outcome.
    init?(_ error: TransactionError) {
        switch error {
        case .conflict(let key): self = .conflict(key: OperatorKeys.known(key))
        case .refused(let refusal, let key): self = .refused(refusal, key: OperatorKeys.known(key))
        default: return nil
        }
    }

    /// The problem to return to the client, or nil if the transaction committed.
    var problem: Problem? {
        switch self {
        case .committed: nil
        case .conflict(let key):
            Problem.refused("conflict", "The transaction kept conflicting until its deadline.", key)
        case .refused(.checkFailed, let key):
            Problem.refused(TransactionError.Refusal.checkFailed.rawValue, "A check failed.", key)
        case .refused(.boundReached, let key):
            Problem.refused(TransactionError.Refusal.boundReached.rawValue, "A counter would exceed its bounds.", key)
        case .refused(.wrongType, let key):
            Problem.refused(
                TransactionError.Refusal.wrongType.rawValue,
                "The operation does not match the value's type.",
                key
            )
        case .tooMuchRead: Problem.tooMuchRead
        }
    }
}

extension Problem {
    /// A final rejection, with the key that caused it.
    fileprivate static func refused(_ code: String, _ title: String, _ key: [UInt8]) -> Problem {
        Problem(
            status: .conflict,
            code: code,
            title: title,
            members: [("outcome", .string("refused")), ("key", .string(String(decoding: key, as: UTF8.self)))]
        )
    }

    /// Maps a transaction error to a problem.
    ///
    /// - Parameter location: The URL at which to check the outcome, if any.
    package init(_ error: TransactionError, location: String?) {
        if let problem = TransactionRecord.Outcome(error)?.problem {
            self = problem
            return
        }
        self.init(KeyValueError(error), location: location ?? "/v1/kv")
    }
}
