import NIOConcurrencyHelpers
import Raft

/// Runs one task at a time, from pause to pause, in a seeded order, so that interleavings are reproducible.
final class SeededScheduler: Sendable {
    private struct State {
        var generator: SeededGenerator
        /// Tasks that have not ended.
        var live: Int
        var waiting: [(number: Int, continuation: CheckedContinuation<Void, Never>)] = []
    }

    private let state: NIOLockedValueBox<State>

    /// Each task must pause before it does anything else.
    init(seed: UInt64, tasks: Int) {
        state = NIOLockedValueBox(State(generator: SeededGenerator(seed: seed), live: tasks))
    }

    /// Suspends until this task is scheduled again.
    func pause(_ number: Int) async {
        await withCheckedContinuation { continuation in
            next { $0.waiting.append((number, continuation)) }
        }
    }

    /// Removes a finished task.
    func leave() { next { $0.live -= 1 } }

    private func next(_ change: (inout State) -> Void) {
        let chosen = state.withLockedValue { state -> CheckedContinuation<Void, Never>? in
            change(&state)
            guard !state.waiting.isEmpty, state.waiting.count == state.live else { return nil }
            state.waiting.sort { $0.number < $1.number }
            let index = Int(state.generator.next() % UInt64(state.waiting.count))
            return state.waiting.remove(at: index).continuation
        }
        chosen?.resume()
    }
}
