import DequeModule
import Raft

/// The commands that one replica has proposed and not yet completed, in log order.
struct PendingCommands {
    struct Command {
        let token: RequestToken
        let position: LogPosition
        let bytes: Int
    }

    private var commands: Deque<Command> = []

    var isEmpty: Bool { commands.isEmpty }

    mutating func append(_ command: Command) {
        precondition(
            commands.last.map { $0.position.index < command.position.index } ?? true,
            "proposals must be in log order"
        )
        commands.append(command)
    }

    /// Removes and returns the first command if its index is at most `index`.
    mutating func removeFirst(through index: LogIndex) -> Command? {
        guard let first = commands.first, first.position.index <= index else { return nil }
        return commands.removeFirst()
    }

    /// Removes and returns the commands after `index`.
    mutating func removeAll(after index: LogIndex) -> [Command] {
        // Fast path: this is called for every proposal and usually removes nothing.
        guard let last = commands.last, last.position.index > index else { return [] }
        let kept = commands.prefix { $0.position.index <= index }.count
        let removed = Array(commands.dropFirst(kept))
        commands.removeLast(removed.count)
        return removed
    }
}
