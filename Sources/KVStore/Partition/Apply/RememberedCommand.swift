import Raft

/// The deduplication record of a decided command, which must not be evaluated again.
///
///     id: 16 bytes │ index: number │ outcome │ later fields
///
///     outcome           0 for applied, the failed operation's number + 1,
///                       or 8,193 and the outcome of a transaction, see ``TransactionOutcome``
struct RememberedCommand: Hashable {
    let id: CommandID
    /// The log index of the first copy.
    let index: LogIndex
    /// Never `expired`: an expired command is not recorded.
    let outcome: CommandOutcome

    private static let transaction = CommandLimits.operations + 1

    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(32)
        encode(into: &bytes)
        return bytes
    }

    func encode(into bytes: inout [UInt8]) {
        bytes.append(upTo: MemoryLayout<UInt128>.size + ByteCursor.maxVarintBytes) { bytes in
            bytes.append(number: id.rawValue)
            bytes.append(varint: index.rawValue)
        }
        switch outcome {
        case .applied: bytes.appendNumber(0)
        case .conditionFailed(let operation): bytes.appendNumber(operation + 1)
        case .transaction(let outcome):
            bytes.appendNumber(Self.transaction)
            outcome.encode(into: &bytes)
        case .expired: preconditionFailure("an expired command is never remembered")
        }
    }

    init(id: CommandID, index: LogIndex, outcome: CommandOutcome) {
        self.id = id
        self.index = index
        self.outcome = outcome
    }

    init(encoded bytes: ArraySlice<UInt8>) throws(FieldError) {
        var reader = FieldReader(bytes)
        id = CommandID(try reader.fixed("remembered id", as: UInt128.self))
        index = try reader.index("remembered index")
        switch try reader.count("remembered outcome", upTo: Self.transaction) {
        case 0: outcome = .applied
        case Self.transaction: outcome = .transaction(try TransactionOutcome(from: &reader))
        case let failed: outcome = .conditionFailed(operation: failed - 1)
        }
        try reader.skipLaterFields()
    }
}
