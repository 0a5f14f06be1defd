/// A closed, deterministic world: copies that take the same choices reach the same state.
protocol ExplorableWorld {
    associatedtype Choice: Hashable, CustomStringConvertible

    /// The enabled events, in an order that depends only on the state.
    var choices: [Choice] { get }

    mutating func take(_ choice: Choice)

    /// Equal for worlds that will behave alike from here on.
    var fingerprint: Int { get }

    /// The violation in the current state, if any.
    var violation: String? { get }

    /// True if nothing is in flight, so that only faults can follow.
    var isQuiet: Bool { get }

    /// The violation in the final state that this quiet world reaches without further faults.
    func violationAtTheEnd() -> String?
}

/// Visits every state that a world can reach, each once, depth first.
///
///     world ──▶ for each choice: a copy takes it ──▶ seen before? ──▶ violation? ──▶ and so on
///
/// Only visited states are pruned. A state is recognized by its fingerprint, so that two orders of independent events
/// are explored further only once.
struct Exploration<World: ExplorableWorld> {
    private(set) var states = 0
    private(set) var transitions = 0
    /// The number of quiet states whose final states were checked.
    private(set) var ends = 0
    private(set) var depth = 0
    private(set) var violation: Violation?
    /// False if the limit came first.
    private(set) var isComplete = true

    /// A violation and the path to it.
    struct Violation {
        let rule: String
        let path: [World.Choice]
    }

    private struct Frame {
        let world: World
        let choices: [World.Choice]
        var next = 0
    }

    private var seen: Set<Int> = []
    private var stack: [Frame] = []

    /// Explores until it finds a violation or has visited `limit` states.
    init(of world: World, limit: Int) {
        visit(world)
        while violation == nil, let frame = stack.last {
            guard frame.next < frame.choices.count else {
                stack.removeLast()
                continue
            }
            guard states < limit else {
                isComplete = false
                return
            }
            stack[stack.count - 1].next += 1
            var world = frame.world
            world.take(frame.choices[frame.next])
            transitions += 1
            visit(world)
        }
    }

    private mutating func visit(_ world: World) {
        guard seen.insert(world.fingerprint).inserted else { return }
        states += 1
        let isQuiet = world.isQuiet
        if isQuiet { ends += 1 }
        if let rule = world.violation ?? (isQuiet ? world.violationAtTheEnd() : nil) {
            violation = Violation(rule: rule, path: stack.map { $0.choices[$0.next - 1] })
            return
        }
        stack.append(Frame(world: world, choices: world.choices))
        depth = max(depth, stack.count)
    }
}
