import KVStore
import Raft

/// The parent's record of a partition, which it compares with the recovered state.
///
/// Within one run of a writer, each entry after the announced one is one more command. So the last recovered index
/// gives the number of commands, and the model gives their expected result.
struct PartitionHistory {
    let partition: PartitionID
    /// The last recovered state.
    private(set) var model: Model
    /// The last command that was ever acknowledged.
    private(set) var last: Acknowledgement?
    /// The last index that was found.
    private var index = LogIndex.zero
    /// The writer's announcement in this round.
    private var ready: (number: UInt64, index: LogIndex)?
    /// The writer's acknowledgements in this round.
    private var acknowledged: [Acknowledgement] = []

    init(_ workload: Workload, _ partition: PartitionID) {
        self.partition = partition
        model = Model(workload, partition)
    }

    /// The state that an inspector recovered.
    struct Found {
        /// The last entry before the inspector's own.
        let last: LogIndex
        /// The last entry now.
        let now: LogIndex
        let contents: [[UInt8]: [UInt8]]
    }

    mutating func begin(number: UInt64, index: LogIndex) throws {
        guard number == model.number, index > self.index else {
            throw Violation("partition \(partition) begins at command \(number), index \(index)")
        }
        ready = (number, index)
    }

    mutating func take(_ acknowledgement: Acknowledgement) throws {
        guard let ready else { throw Violation("an acknowledgement came before partition \(partition) was ready") }
        let number = (acknowledged.last?.number ?? ready.number) + 1
        let index = LogIndex(ready.index.rawValue + number - ready.number)
        guard acknowledgement.number == number, acknowledgement.index == index else {
            throw Violation("partition \(partition): \(acknowledgement) follows command \(number - 1)")
        }
        acknowledged.append(acknowledgement)
    }

    /// Compares the round with the recovered state, which becomes the start of the next round.
    ///
    /// - Returns: How many commands were acknowledged, and how many more were recovered.
    mutating func settle(_ found: Found?) throws -> (acknowledged: Int, beyond: Int) {
        defer {
            ready = nil
            acknowledged = []
        }
        guard let found else {
            guard index == .zero, ready == nil else { throw Violation("partition \(partition) is gone") }
            return (0, 0)
        }
        let recovered = try recoveredNumber(found)
        let lastAcknowledged = acknowledged.last?.number ?? model.number
        try advance(to: recovered, found.contents)
        last = acknowledged.last ?? last
        index = found.now
        return (acknowledged.count, Int(recovered - lastAcknowledged))
    }

    private func recoveredNumber(_ found: Found) throws -> UInt64 {
        let lastAcknowledged = acknowledged.last?.number ?? model.number
        let start = ready?.index ?? index
        guard found.last >= start else {
            throw Violation(
                "partition \(partition): \(acknowledged.count) acknowledged commands, and entries before them, are lost"
            )
        }
        guard let ready else { return model.number }
        let recovered = ready.number + (found.last.rawValue - ready.index.rawValue)
        guard recovered >= lastAcknowledged else {
            throw Violation(
                """
                partition \(partition): \(lastAcknowledged - recovered) of \(acknowledged.count) acknowledged commands are \
                lost: acknowledged through \(lastAcknowledged), found through \(recovered)
                """
            )
        }
        guard recovered <= lastAcknowledged + UInt64(Workload.maxInFlight) else {
            throw Violation(
                "partition \(partition) has \(recovered) commands, of which no more than \(lastAcknowledged) were acknowledged"
            )
        }
        return recovered
    }

    /// Advances the model, and compares the data and the outcomes.
    private mutating func advance(to number: UInt64, _ contents: [[UInt8]: [UInt8]]) throws {
        var matching = model.data == contents ? model.number : nil
        var answers = acknowledged[...]
        while model.number < number {
            let outcome = model.applyNext()
            if matching == nil, model.data == contents { matching = model.number }
            if let answer = answers.popFirst(), answer.outcome != outcome {
                throw Violation(
                    "partition \(partition), command \(answer.number): returned \(answer.outcome), should be \(outcome)"
                )
            }
        }
        guard model.data != contents else { return }
        let place =
            matching.map { "they are as after command \($0)" } ?? "they are as after no command since the last round"
        throw Violation(
            """
            partition \(partition): the log has \(number) commands, but the data are not what they come to; \(place); \
            \(difference(contents))
            """
        )
    }

    private func difference(_ contents: [[UInt8]: [UInt8]]) -> String {
        let keys = Set(model.data.keys).union(contents.keys).filter { model.data[$0] != contents[$0] }
        let first = keys.min { $0.lexicographicallyPrecedes($1) } ?? []
        return "\(keys.count) keys differ, the first is \(first)"
    }
}
