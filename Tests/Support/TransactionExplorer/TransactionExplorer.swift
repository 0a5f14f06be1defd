/// Explores the transaction protocol: the store's own coordinators, participants, oracle and state machines, in small
/// closed worlds, in every order in which things can happen in them.
public enum TransactionExplorer {
    /// A world that can be explored.
    public struct Entry: Sendable {
        public let name: String
        /// A one-line description.
        public let about: String
    }

    /// The result of an exploration.
    public struct Report: Sendable {
        /// States that were visited, each once.
        public let states: Int
        /// Choices that were taken.
        public let transitions: Int
        /// Quiet states whose final states were checked.
        public let ends: Int
        /// The longest chain of choices without a state that was seen before.
        public let depth: Int
        /// False if the limit came before the end.
        public let isComplete: Bool
        public let violation: String?
        /// The choices that lead to the violation.
        public let path: [String]
    }

    /// The worlds, in the order in which `run all` explores them.
    public static var entries: [Entry] {
        Scenario.all.map { Entry(name: $0.name, about: $0.about) } + [
            Entry(name: oracle, about: "two nodes query an oracle that loses its leadership without knowing it"),
            Entry(name: oracleAtWork, about: "the same after its first timestamp, and one of the nodes has not voted"),
            Entry(name: changes, about: "a subscriber reads changes while commits are applied out of order"),
        ]
    }

    private static let oracle = "oracle"
    private static let oracleAtWork = "oracle-at-work"
    private static let changes = "changes"

    /// Explores a world; nil if there is none of this name.
    ///
    /// - Parameter limit: how many states are visited at most.
    public static func explore(_ name: String, limit: Int = .max) -> Report? {
        if name == oracle {
            return report(Exploration(of: OracleWorld(callers: 3, leaders: 1, resends: 0), limit: limit))
        }
        if name == oracleAtWork {
            let world = OracleWorld(callers: 4, leaders: 1, resends: 0, votingBatchers: 1).afterFirstCaller
            return report(Exploration(of: world, limit: limit))
        }
        if name == changes { return report(Exploration(of: ChangesWorld(commits: 6), limit: limit)) }
        guard let scenario = Scenario.named(name) else { return nil }
        return report(Exploration(of: scenario.world, limit: limit))
    }

    private static func report<World>(_ exploration: Exploration<World>) -> Report {
        Report(
            states: exploration.states,
            transitions: exploration.transitions,
            ends: exploration.ends,
            depth: exploration.depth,
            isComplete: exploration.isComplete,
            violation: exploration.violation?.rule,
            path: exploration.violation?.path.map(\.description) ?? []
        )
    }
}
