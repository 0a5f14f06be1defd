/// The state machine of a record, as a transition table. Next states are defined here and nowhere else.
///
///     static let lifeCycle = LifeCycle([Step(.active, .disable, .disabled), Step(.disabled, .enable, .active)])
public struct LifeCycle<State: Hashable & Sendable, Event: Hashable & Sendable>: Sendable {
    /// A state transition.
    public struct Step: Sendable {
        public let from: State
        public let event: Event
        public let to: State

        public init(_ from: State, _ event: Event, _ to: State) {
            self.from = from
            self.event = event
            self.to = to
        }
    }

    /// The transition table.
    public let steps: [Step]

    /// Creates a life cycle. Each pair of state and event must have at most one transition.
    public init(_ steps: [Step]) {
        self.steps = steps
        for (index, step) in steps.enumerated() {
            let isUnique = !steps[..<index].contains { $0.from == step.from && $0.event == step.event }
            precondition(isUnique, "duplicate transition for a state and event")
        }
    }

    /// Returns the state that an event leads to.
    ///
    /// - Returns: nil if `state` is already a result of this event, so that repeating the event is a no-op.
    /// - Throws: `illegal-transition`, listing the possible next states by `name`.
    public func next(
        from state: State,
        on event: Event,
        naming name: (State) -> String
    ) throws(DomainError) -> State? {
        if let step = steps.first(where: { $0.from == state && $0.event == event }) { return step.to }
        if steps.contains(where: { $0.to == state && $0.event == event }) { return nil }
        throw .illegalTransition(from: name(state), possible: possible(from: state).map(name))
    }

    /// Returns the states reachable in one transition, in table order.
    public func possible(from state: State) -> [State] {
        var found: [State] = []
        for step in steps where step.from == state && !found.contains(step.to) { found.append(step.to) }
        return found
    }
}
