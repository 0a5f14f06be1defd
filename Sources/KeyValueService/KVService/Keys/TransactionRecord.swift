package import KVStore

/// The final outcome of a transaction with an id. Its version is the transaction's timestamp.
///
///     format: 1 │ outcome │ digest: 32 bytes │ rest
///     format: 2 │ outcome │ digest: 32 bytes │ seconds to keep it: 8 bytes │ rest
///
///     outcome   0 committed      1 to 5 see ``codes``: the caller's key      6: code │ 00 │ detail
package struct TransactionRecord {
    /// Nil if the transaction committed.
    let rejection: ServiceError?
    let digest: [UInt8]
    private let keptSeconds: Int64?

    private static let digestEnd = 34
    static let maxHeaderBytes = digestEnd + 8
    private static let codes: [ServiceError.Code] = [.conflict, .checkFailed, .boundReached, .wrongType, .tooMuchRead]

    /// The records of transactions over the operators' keys.
    package static let operatorRange = KeyRange(prefix: [KeySpace.operatorTransactions])

    init(rejection: ServiceError?, of identity: TransactionRequest.Identity) {
        self.rejection = rejection
        digest = identity.digest
        keptSeconds = identity.keptSeconds
    }

    init(_ entry: StoredEntry) throws(TransactionError) {
        let unreadable = TransactionError.unreadable("the transaction record has an unknown format")
        keptSeconds = Self.keptSeconds(of: entry)
        guard case .bytes(let bytes) = entry.content, bytes.count >= Self.digestEnd, bytes[0] == 1 || keptSeconds != nil
        else {
            throw unreadable
        }
        digest = Array(bytes[2..<Self.digestEnd])
        let rest = bytes[(keptSeconds == nil ? Self.digestEnd : Self.maxHeaderBytes)...]
        switch Int(bytes[1]) {
        case 0: rejection = nil
        case let tag where tag <= Self.codes.count: rejection = ServiceError(Self.codes[tag - 1], key: Array(rest))
        case Self.codes.count + 1:
            let parts = rest.split(separator: 0, maxSplits: 1, omittingEmptySubsequences: false)
                .map { String(decoding: $0, as: UTF8.self) }
            guard parts.count == 2, let code = ServiceError.Code(rawValue: parts[0]) else { throw unreadable }
            rejection = ServiceError(code, parts[1])
        default: throw unreadable
        }
    }

    /// Returns nil if the record is kept for the longest time. It needs only the first ``maxHeaderBytes``.
    static func keptSeconds(of entry: StoredEntry) -> Int64? {
        guard case .bytes(let bytes) = entry.content, bytes.count >= maxHeaderBytes, bytes[0] == 2 else { return nil }
        return Int64(clamping: UInt64(bytes: bytes[digestEnd..<maxHeaderBytes]))
    }

    var encoded: [UInt8] {
        guard let rejection else { return header(outcome: 0) }
        if let index = Self.codes.firstIndex(of: rejection.code) {
            return header(outcome: index + 1) + (rejection.key ?? [])
        }
        return header(outcome: Self.codes.count + 1) + "\(rejection.code.rawValue)\0\(rejection.detail)".utf8
    }

    private func header(outcome: Int) -> [UInt8] {
        guard let keptSeconds else { return [1, UInt8(outcome)] + digest }
        return [2, UInt8(outcome)] + digest + UInt64(keptSeconds).bytes
    }
}
