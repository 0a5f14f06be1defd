import Raft

/// The disk space that a node has reserved for the steps that it proposed, until their copies are written.
///
/// Reservations follow the replica and not its leadership, because a step may be applied under the next leader.
struct CopyReservations {
    struct Reservation {
        let partition: PartitionID
        /// The step's entry.
        let index: LogIndex
        /// Set for a prepare, whose values are copied when its intents are resolved.
        let transaction: TransactionID?
        let bytes: Int
        /// False if `bytes` is taken from the node's share, usually as an upper bound.
        let isMeasured: Bool
        /// The tick at which the local replica was found to have finished the step.
        var finishedTick: Int?
    }

    private var reservations: [Reservation] = []
    private(set) var measuredBytes = 0
    private(set) var unmeasuredBytes = 0

    /// The time that followers get to apply a step, after which their own reports include its copies.
    private static var followerTicks: Int { 50 }

    mutating func add(_ reservation: Reservation) {
        reservations.append(reservation)
        if reservation.isMeasured { measuredBytes += reservation.bytes } else { unmeasuredBytes += reservation.bytes }
    }

    mutating func releaseFinished(in store: Store, at tick: Int) {
        if reservations.isEmpty { return }
        let held = reservations
        self = CopyReservations()
        for var reservation in held {
            if reservation.finishedTick == nil, reservation.isFinished(in: store) { reservation.finishedTick = tick }
            let delay = reservation.isMeasured ? Self.followerTicks : 0
            if let finished = reservation.finishedTick, tick >= finished + delay { continue }
            add(reservation)
        }
    }
}

extension CopyReservations.Reservation {
    fileprivate func isFinished(in store: Store) -> Bool {
        guard let replica = store.replicas[partition], let applied = store.appliedPosition(of: partition) else {
            return true
        }
        // The log is shorter if the entry was refused or truncated.
        guard applied.index >= min(index, replica.core.lastIndex) else { return false }
        return transaction.map { replica.machine.intents.parts(of: $0).isEmpty } ?? true
    }
}
