/// Faults between the services of a node and its store.
///
/// Crashes and broken networks cause all of these too, but only at rare moments: a service is between its read and its
/// commit only briefly. Here they are frequent, so that a missing check shows within a few seeds.
struct ServiceFaults {
    /// What happens to one commit.
    enum CommitFault: Equatable {
        /// It reaches the store so much later. What its transaction has read may change meanwhile.
        case delayed(Duration)
        /// The store is overloaded, and does not try it.
        case refused
        /// It is tried. If it succeeds, its service is told `unknown`.
        case outcomeLost
    }

    private let delayPercent: Int
    private let longestDelayMilliseconds: Int
    private let refusalPercent: Int
    private let outcomeLossPercent: Int
    private let falseLeaderPercent: Int

    /// Draws how frequent each fault is in one run. Many runs leave some of them out.
    ///
    /// - Parameter isStable: Whether the cluster has no faults of its own. Some commits are always delayed then.
    init(_ chance: inout Chance, isStable: Bool) {
        delayPercent = chance.pick(isStable ? [5, 25, 50] : [0, 0, 5, 25])
        longestDelayMilliseconds = chance.pick([50, 1_000, 3_000])
        refusalPercent = chance.pick([0, 0, 2, 10])
        outcomeLossPercent = chance.pick([0, 2, 10])
        falseLeaderPercent = chance.pick([0, 0, 0, 40])
    }

    /// The fault of the next commit; nil for none.
    func commitFault(_ chance: inout Chance) -> CommitFault? {
        if chance.percent(outcomeLossPercent) { return .outcomeLost }
        if chance.percent(refusalPercent) { return .refused }
        return chance.percent(delayPercent) ? .delayed(chance.milliseconds(0...longestDelayMilliseconds)) : nil
    }

    /// Whether the services of a new process are told that it leads every partition. They then compete with the real
    /// leaders for jobs, as do those of a leader that has not heard of its successor.
    func isFalseLeader(_ chance: inout Chance) -> Bool { chance.percent(falseLeaderPercent) }
}
