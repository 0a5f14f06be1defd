import Raft

/// The state of a node's admission by copied bytes. The participants' limit on requests bounds its lists.
struct CopyAdmission {
    fileprivate var reservations = CopyReservations()
    /// This node's share of the space for unmeasured steps.
    fileprivate var maxUnmeasuredBytes = 0
    /// The measured steps that have no claim, in order of arrival.
    fileprivate var waiting: [CopyingStep] = []
    /// The bytes of the steps for which the other nodes are being polled.
    fileprivate var claimedBytes = 0
    /// The bytes of copies that this node has admitted while deletes are refused. Small steps, such as renewals, do
    /// not count.
    fileprivate(set) var overdrawnBytes = 0

    /// See ``CopySpace/reservedBytes``.
    var reservedBytes: Int { reservations.measuredBytes + claimedBytes }
}

/// Admits steps by the bytes that they copy to the history. A few kilobytes of deletes can copy a gigabyte, and a disk
/// that they fill cannot run the garbage collection that would free it.
///
///     the largest possible values fit ─────────────────────────────────────▶ reserve ──▶ propose
///     otherwise: measure ──▶ claim ──▶ poll the other nodes ──▶ it fits ───▶ reserve ──▶ propose
///                              ▲                                  │
///                              └── reservations are in the way ───┴──▶ refuse
///
/// Leaders on several nodes write to the same disks. Each reports its claim from before its poll, so of two concurrent
/// claims at least one counts the other.
///
/// These rules apply to a transaction that copies more than it writes:
///
/// - It is refused if its uncompressed copies would leave less than 192 MiB + *C*, where *C* includes the copies. Its
///   last value may exceed this limit, so any single key can be deleted until the level is `collecting`.
/// - The copies of an application's transaction must fit on a majority of the nodes. They must also fit on each other
///   node that still has 176 MiB + *C*, so that nodes that compact at different times all recover, unless that node has
///   had no allowance for five minutes. Copies of more than 12 MiB at once must fit on every node that still stores new
///   writes. The site's writes wait for no follower.
/// - At `collecting`, a leading node allows about 4 MiB of copies in all for ending leases, locks and credentials. An
///   expired or revoked lease whose values do not fit into them keeps those above 4 KiB, and its locks, until there is
///   space. It cannot be renewed, although its revocation is refused.
extension Transactions {
    /// How long a step waits for the reservations of others.
    private static var reservationWaitTicks: Int { 150 }
    private static var claimBackoffTicks: Int { 5 }
    private static var shareUpdateTicks: Int { 10 }

    /// Proposes a step once the disks have space for its copies, or refuses it.
    func admitCopies(of proposal: Participant.Proposal, _ number: UInt64, _ leadership: ServedPartition) {
        guard let draft = proposal.command.copyingDraft else { return propose(proposal, number, leadership) }
        let bound = draft.maxCopiedBytes
        if bound == 0 { return propose(proposal, number, leadership) }
        if reserveFromShare(bound, for: proposal, leadership) { return propose(proposal, number, leadership) }
        measure(CopyingStep(proposal, number, leadership, draft))
    }

    func admitMeasured(_ step: CopyingStep) {
        if step.leadership.isOver { return }
        if let failure = step.failure { return refuse(step.number, failure, step.leadership) }
        if step.isProportionate || reserveFromShare(step.copiedBytes, for: step.proposal, step.leadership) {
            return propose(step.proposal, step.number, step.leadership)
        }
        step.lastTick = loop.ticks + Self.reservationWaitTicks
        copies.waiting.append(step)
        claimSpace()
    }

    func continueCopyAdmission() {
        copies.reservations.releaseFinished(in: loop.store, at: loop.ticks)
        if !loop.store.isAnyDiskShort { copies.overdrawnBytes = 0 }
        if loop.ticks % Self.shareUpdateTicks == 1 { copies.maxUnmeasuredBytes = loop.unmeasuredCopyShare }
        claimSpace()
    }

    /// Starts a poll for the steps that are due, unless one is under way.
    private func claimSpace() {
        guard copies.claimedBytes == 0, !copies.waiting.isEmpty else { return }
        if loop.awaitsFirstDiskCheck {
            loop.maintenanceIsDue = true
            return loop.wake()
        }
        let now = loop.ticks
        let due = copies.waiting.filter { $0.nextTick <= now }
        if due.isEmpty { return }
        copies.waiting.removeAll { $0.nextTick <= now }
        copies.claimedBytes = due.reduce(0) { $0 + $1.copiedBytes }
        loop.pollCopySpace { [unowned self] in
            for step in due where !step.leadership.isOver { decide(step) }
            copies.claimedBytes = 0
            claimSpace()
        }
    }

    private func decide(_ step: CopyingStep) {
        if loop.hasSpace(for: step, after: copies.reservations.measuredBytes + loop.copyBytesReservedByPeers) {
            let isOverdraft = loop.refusesDeletes(in: step.leadership.partition)
            copies.overdrawnBytes = isOverdraft ? copies.overdrawnBytes + step.copiedBytes : 0
            reserve(step.copiedBytes, isMeasured: true, for: step.proposal, step.leadership)
            return propose(step.proposal, step.number, step.leadership)
        }
        guard loop.ticks < step.lastTick, loop.hasSpace(for: step, after: 0) else {
            // A leader that sheds writes may be about to hand over, for which the sender waits after `diskFull`.
            return refuse(step.number, loop.store.shedsWrites ? .diskFull : .copiesTooMuch, step.leadership)
        }
        // Nodes whose claims have collided try again at different times.
        let rank = loop.peers.count { $0 < loop.node }
        step.nextTick = loop.ticks + (rank + 1) * Self.claimBackoffTicks
        copies.waiting.append(step)
    }

    /// Reserves space without a poll. Returns false if this node's share lacks it.
    private func reserveFromShare(
        _ bytes: Int,
        for proposal: Participant.Proposal,
        _ leadership: ServedPartition
    ) -> Bool {
        guard copies.reservations.unmeasuredBytes + bytes <= copies.maxUnmeasuredBytes else { return false }
        reserve(bytes, isMeasured: false, for: proposal, leadership)
        return true
    }

    /// Reserves space for the partition's next entry.
    private func reserve(
        _ bytes: Int,
        isMeasured: Bool,
        for proposal: Participant.Proposal,
        _ leadership: ServedPartition
    ) {
        guard let replica = loop.store.replicas[leadership.partition] else { return }
        let transaction: TransactionID? = if case .prepare(let prepare) = proposal.command { prepare.id } else { nil }
        copies.reservations.add(
            CopyReservations.Reservation(
                partition: leadership.partition,
                index: replica.core.lastIndex.next,
                transaction: transaction,
                bytes: bytes,
                isMeasured: isMeasured
            )
        )
    }
}
