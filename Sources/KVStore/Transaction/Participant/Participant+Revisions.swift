/// The revision that a leader has chosen for a ``RevisionRead``.
struct PinnedRevision: Hashable {
    let revision: Timestamp
    /// The time at which the keys are read: the revision, or the safe point if that is later. Nothing has committed
    /// between the two, and nothing can.
    let snapshot: Timestamp
}

/// Reads of a namespace's revision without a timestamp.
///
///     latches on the keys released, leadership confirmed ──▶ revision pinned ──▶ latches up to it released ──▶ response
///
/// The revision is the namespace's last applied commit. It must be **recent**: no commit that was acknowledged or
/// observed before the read began is above it. The confirmation ensures that for this partition's log. Other commits
/// could only be in another partition, or in an intent, so the leader must own the whole namespace and hold no intent in
/// it.
///
/// It must also be **final**: nothing commits at or below it afterwards. Timestamps are not applied in their order, so
/// the read waits for the latched writes that may have a lower one. Every other write fetches its timestamp after the
/// revision was issued. That includes the writes of a later leader, because the revision was committed in this term.
extension Participant {
    /// Continues a read that is confirmed and waits for no latch.
    mutating func continueRead(
        _ number: UInt64,
        of read: RevisionRead,
        _ now: NodeTime,
        _ contents: some PartitionContents
    ) {
        if let pinned = requests[number]?.pinned {
            finish(number, response(to: read, at: pinned, contents), now: now, contents: contents)
            return
        }
        guard contents.owns(read.range) else {
            finish(number, .outcome(.wrongPartition(epoch: contents.epoch)), now: now, contents: contents)
            return
        }
        guard let pinned = pin(read, contents) else {
            finish(number, .needsTimestamp, now: now, contents: contents)
            return
        }
        requests[number]?.pinned = pinned
        let earlier = writers(among: latches.holders(changing: read.range), upTo: pinned.revision, except: nil)
        guard !earlier.isEmpty else { return continueRead(number, of: read, now, contents) }
        count(\.revisionWaits)
        wait(number, forLatchesOf: earlier)
    }

    /// Returns nil if the applied state and the latches do not determine the revision.
    private func pin(_ read: RevisionRead, _ contents: some PartitionContents) -> PinnedRevision? {
        // A lost proposal may still commit, and a successor's writes have no latches here.
        guard confirmedThrough != nil, contents.appliedTerm == term else { return nil }
        guard contents.holders(changing: read.range, upTo: .max).isEmpty else { return nil }
        guard let commits = contents.lastCommits(in: read.range) else { return nil }
        let revision = max(commits.last, read.floor)
        return PinnedRevision(revision: revision, snapshot: max(revision, commits.safePoint))
    }

    private func response(
        to read: RevisionRead,
        at pinned: PinnedRevision,
        _ contents: some PartitionContents
    ) -> PartitionResponse {
        let response = contents.read(read.keys, at: pinned.snapshot, valueBytes: nil)
        guard case .entries(let entries) = response else { return response }
        return .revised(RevisedEntries(revision: pinned.revision, entries: entries, snapshot: pinned.snapshot))
    }
}
