/// A takeover continues a group that has lost its majority for good. It is an election that an operator decides, and
/// for which all surviving replicas must vote. Entries that only the lost replicas had are lost, committed or not.
///
///     all survivors   castVote(in: T, for: S)   enter T, the first term of a new era, and vote for S
///     then S alone    takeOver(in: T)           appends a configuration where only S votes, and commits its whole log
///
/// That configuration's quorum need not overlap any earlier one. So a replica campaigns only if its log has reached the
/// era of its term: from their vote on, the others wait for S's entry, even if an earlier configuration, or one that
/// S's log commits, has a quorum among them. A takeover that is interrupted is repeated in the next era.
extension RaftCore {
    /// Whether the replica knows of an era that its log has not reached.
    var awaitsTakeover: Bool { log.last.term.era < term.era }

    /// Whether the term, the vote and the log are all on disk.
    package var isDurable: Bool { newestWrite == nil }

    /// The last entry known to be committed.
    package var committedPosition: LogPosition { log.lastCommitted }

    /// The latest configuration that is known to be committed, followed by the later ones in the log.
    package var latestConfigurations: [Configuration] {
        let committed = log.configurations.last { $0.index <= log.committed }?.configuration ?? configuration
        return [committed] + log.configurations.filter { $0.index > log.committed }.map(\.configuration)
    }

    /// Votes for a successor. The vote counts once ``isDurable``.
    ///
    /// - Parameter newTerm: The first term of an era.
    /// - Returns: False if the replica is past that term, or has voted for another one in it.
    package mutating func castVote(in newTerm: Term, for successor: NodeID) -> Bool {
        if term < newTerm { becomeFollower(term: newTerm, leader: nil) }
        guard term == newTerm, awaitsTakeover, vote == nil || vote == successor else { return false }
        vote = successor
        hasUnwrittenHardState = true
        return true
    }

    /// Commits the whole log and a new configuration. The replica then campaigns as usual.
    ///
    /// - Precondition: Every surviving replica has durably voted for this one in `newTerm`, and this log has every
    ///   entry that any of them knows to be committed.
    /// - Returns: False if a later takeover has begun, or this one is complete.
    package mutating func takeOver(in newTerm: Term, as configuration: Configuration) -> Bool {
        guard term == newTerm, vote == id, awaitsTakeover, configuration.voters == [id], configuration.isPlausible
        else { return false }
        log.append(.configuration(configuration), term: term)
        log.commit(through: log.lastIndex)
        return true
    }
}

extension Term {
    /// More terms than elections can use up, so only a takeover begins an era.
    private static let termsPerEra: UInt64 = 1_000_000_000_000

    package var era: UInt64 { rawValue / Self.termsPerEra }

    /// The first term of the next era, which is above every term that a lost replica can have reached.
    package var nextEra: Term { Term((era + 1) * Self.termsPerEra) }
}
