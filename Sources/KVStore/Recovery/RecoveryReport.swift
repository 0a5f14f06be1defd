/// The plan or the result of a recovery after the loss of a majority.
package struct RecoveryReport: Hashable, Sendable {
    package enum State: String, Sendable {
        /// This request has changed nothing.
        case planned
        /// The recovery has begun. It continues when the request is repeated.
        case running
        case done
    }

    /// A partition that has no majority, and the replica that it continues from.
    package struct Partition: Hashable, Sendable {
        package let id: UInt64
        /// The node of the best survivor.
        package let node: UInt64
        /// The end of that replica's log. Later entries are lost.
        package let lastIndex: UInt64
        /// The number of entries at its end that no survivor knows to be committed. They take effect.
        package let undecidedEntries: Int
        /// About when the last write in that log was made; nil if the log no longer has one.
        package let lastWrite: Timestamp?
    }

    package internal(set) var state: State
    /// Confirms exactly this loss.
    package let code: String
    package let lost: [UInt64]
    package let survivors: [UInt64]
    /// The partitions that had no majority when the request arrived.
    package let partitions: [Partition]
    /// The pending step of a running recovery.
    package internal(set) var waitingFor: String?
}
