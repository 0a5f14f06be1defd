/// The kinds of writes, in the order in which a filling disk refuses them; see ``DiskLevel``.
enum SpaceNeed {
    /// New data in a namespace. Only the key-value service tells it from other data.
    case applicationData
    case data
    /// Frees space in the end, but first copies the deleted values to the history.
    case deletion
    /// Keeps or ends a lease, releases a lock, takes access away, or lets an operator act. If it copies much more than it
    /// writes, it needs an allowance as well.
    case essential
    /// Timestamps, the ends of transactions and garbage collection. Readers wait for them.
    case upkeep
}

extension DraftParts {
    /// Whether the draft may use the reserve: it says so, or it adds no data.
    var fitsReserve: Bool { mayUseReserve || changes.allSatisfy(\.isDeletion) }

    var spaceNeed: SpaceNeed {
        guard fitsReserve else { return .data }
        // The site asks for the reserve when it takes access away, but not for its routine deletions.
        if isExpiry || mayUseReserve && changes.first?.key.first == KeySpace.domain { return .essential }
        return changes.contains(where: \.isDeletion) ? .deletion : .essential
    }
}

extension Footprint.Use {
    fileprivate var isDeletion: Bool {
        if case .delete? = change { true } else { false }
    }
}

extension Command {
    var spaceNeed: SpaceNeed {
        switch content {
        case .operations: .data
        case .transaction(let step):
            switch step {
            case .commitOnce(let commit): commit.draft.parts.spaceNeed
            case .prepare(let prepare): DraftParts(prepare.draft).spaceNeed
            case .commit, .resolve, .decide, .settle, .collect, .reserveTimestamps, .describe: .upkeep
            }
        }
    }
}
