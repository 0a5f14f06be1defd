import Raft

/// A one-round commit or a prepare whose copies are being measured, or wait for disk space. It holds its latches.
final class CopyingStep {
    let proposal: Participant.Proposal
    let number: UInt64
    let leadership: ServedPartition
    let draft: DraftParts
    /// The total size of the replaced values that have been found.
    private(set) var copiedBytes = 0
    private(set) var largestBytes = 0
    var pendingReads = 0
    /// Set if a read has failed.
    var failure: PartitionResponse?
    /// The tick at which it stops waiting for other steps' reservations.
    var lastTick = 0
    /// The earliest tick of its next claim.
    var nextTick = 0

    init(_ proposal: Participant.Proposal, _ number: UInt64, _ leadership: ServedPartition, _ draft: DraftParts) {
        self.proposal = proposal
        self.number = number
        self.leadership = leadership
        self.draft = draft
    }

    func count(rowBytes: Int) {
        let valueBytes = max(0, rowBytes - CurrentVersion.headerBytes)
        copiedBytes += valueBytes
        largestBytes = max(largestBytes, valueBytes)
    }

    /// Whether it copies little more than it writes, as a gift or a renewal does. The disk levels suffice for those.
    /// A deletion gets no margin, because many small ones would add up.
    var isProportionate: Bool {
        let marginBytes = draft.spaceNeed == .deletion ? 0 : 4 << 10
        return copiedBytes <= draft.changes.reduce(marginBytes) { $0 + $1.writtenBytes }
    }
}

extension TransactionCommand {
    /// The draft of a step that may replace values.
    var copyingDraft: DraftParts? {
        switch self {
        case .commitOnce(let commit): commit.draft.parts
        case .prepare(let prepare): DraftParts(prepare.draft)
        default: nil
        }
    }
}

extension DraftParts {
    /// An upper bound that needs no reads.
    var maxCopiedBytes: Int { changes.count(where: \.mayReplaceValue) * TransactionLimits.largeValueBytes }
}

extension Footprint.Use {
    var mayReplaceValue: Bool {
        switch change {
        case .put, .delete: true
        case .insert, .add, nil: false
        }
    }

    fileprivate var writtenBytes: Int {
        switch change {
        case .put(let value), .insert(let value): value.count
        case .delete, .add, nil: 0
        }
    }
}
