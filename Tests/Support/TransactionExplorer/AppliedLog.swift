import Raft

@testable import KVStore

/// A log that has been applied, as a node in the tree of all logs that were ever applied.
///
///     setup ─┬─ W1 at 5 ─┬─ W2 at 6
///            │           └─ no-op
///            └─ W2 at 5 ─── …
///
/// A log's state depends on its entries alone. So each is applied once in the whole exploration, on a copy of its
/// parent's state, and worlds share the result. It is never changed.
final class AppliedLog {
    /// Names the log.
    let number: Int
    let machine: StateMachine
    /// The last entry's outcome; nil for a no-op or a command outside the deduplication window.
    let outcome: TransactionOutcome?
    /// The error from applying it, if any.
    let errorMessage: String?
    private let engine: MemoryEngine
    private let parent: AppliedLog?
    private let entry: Entry?
    private let shared: SharedState
    private var children: [Entry: AppliedLog] = [:]
    private var replayed: String??

    /// State shared by the logs of one exploration.
    private final class SharedState {
        let partition: PartitionID
        let disk = MemoryDisk()
        var count = 0

        init(_ partition: PartitionID) { self.partition = partition }
    }

    static let configuration = Configuration(voters: [NodeID(1), NodeID(2), NodeID(3)])

    /// The empty log of a partition.
    convenience init(of partition: PartitionID) {
        let shared = SharedState(partition)
        self.init(shared, engine: Self.engine(shared), parent: nil, entry: nil)
    }

    private init(_ shared: SharedState, engine: MemoryEngine, parent: AppliedLog?, entry: Entry?) {
        shared.count += 1
        number = shared.count
        self.shared = shared
        self.engine = engine
        self.parent = parent
        self.entry = entry
        machine = Self.machine(shared.partition, engine)
        guard let entry else {
            outcome = nil
            errorMessage = nil
            return
        }
        do {
            let applied = try machine.apply([entry])
            if case .command(_, let outcome, _)? = applied.first?.outcome {
                self.outcome = outcome.step
            } else {
                outcome = nil
            }
            errorMessage = nil
        } catch {
            outcome = nil
            errorMessage = "an entry cannot be applied: \(error)"
        }
    }

    private static func engine(_ shared: SharedState) -> MemoryEngine {
        do { return try MemoryEngine(shared.disk, directory: "\(shared.count + 1)") } catch {
            preconditionFailure("an engine in memory cannot be opened: \(error)")
        }
    }

    private static func machine(_ partition: PartitionID, _ engine: MemoryEngine) -> StateMachine {
        do { return try StateMachine(partition, in: engine, initial: configuration) } catch {
            preconditionFailure("a state machine cannot be opened: \(error)")
        }
    }

    /// A leader's view of the applied state.
    var contents: AppliedContents { AppliedContents(machine: machine) }

    var position: LogPosition { machine.state.position }

    /// The log without its last entry, and that entry; nil for the empty log.
    var last: (before: AppliedLog, entry: Entry)? {
        guard let parent, let entry else { return nil }
        return (parent, entry)
    }

    /// The log with one more entry.
    func appending(_ payload: EntryPayload, in term: Term) -> AppliedLog {
        let entry = Entry(index: position.index.next, term: term, payload: payload)
        if let known = children[entry] { return known }
        do { try engine.checkpoint(into: "\(shared.count + 1)") } catch {
            preconditionFailure("an engine in memory cannot be copied: \(error)")
        }
        let child = AppliedLog(shared, engine: Self.engine(shared), parent: self, entry: entry)
        children[entry] = child
        return child
    }

    /// Replays the whole log in one batch, as another replica might, and describes any difference.
    func differenceOnReplay() -> String? {
        if let replayed { return replayed }
        var entries: [Entry] = []
        var place: AppliedLog? = self
        while let here = place {
            if let entry = here.entry { entries.append(entry) }
            place = here.parent
        }
        let difference: String?
        do {
            let other = Self.machine(shared.partition, try MemoryEngine(MemoryDisk(), directory: "replay"))
            _ = try other.apply(entries.reversed())
            let isEqual = try other.checksum() == machine.checksum()
            difference = isEqual ? nil : "replicas differ that have applied the same log in different batches"
        } catch {
            difference = "the log cannot be applied again: \(error)"
        }
        replayed = .some(difference)
        return difference
    }
}
