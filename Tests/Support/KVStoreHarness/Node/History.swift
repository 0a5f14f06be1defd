import KVStore
import Raft

/// Records and checks clients' requests and responses.
///
/// Each key has one writer, which writes the next version only after the previous one is known to have taken effect. A
/// write with an unknown outcome is resubmitted unchanged. So a read must return a version no older than any known when
/// it began, and no newer than the last submitted when it ended.
struct History {
    private struct Version {
        let command: Command
        let value: [UInt8]?
    }

    private struct Key {
        let partition: PartitionID
        let name: [UInt8]
        var versions: [Version] = []
        /// The number of versions known to have taken effect, from a response or a read.
        var known = 0
        /// The number of acknowledged versions.
        var answered = 0
        var waiting: (token: RequestToken, node: NodeID)?
    }

    private struct Read {
        let key: Int
        let known: Int
        let node: NodeID
    }

    private var keys: [Key] = []
    private var reads: [RequestToken: Read] = [:]
    private var lastToken: UInt64 = 0
    /// Where each command took effect.
    private var locations: [World.EntryLocation: CommandID] = [:]
    private(set) var decided = 0
    private(set) var unknown = 0
    private(set) var values = 0

    init(partitions: [PartitionID]) {
        for id in partitions {
            for name in ["a", "b"] { keys.append(Key(partition: id, name: bytes(name))) }
        }
    }

    /// True when no request is pending.
    var isSettled: Bool { keys.allSatisfy { $0.answered == $0.versions.count } }

    private mutating func token() -> RequestToken {
        lastToken += 1
        return RequestToken(lastToken)
    }

    private func slot(_ partition: PartitionID, _ key: Int) -> Int {
        keys.indices.filter { keys[$0].partition == partition }[key]
    }

    // MARK: Requests

    mutating func read(_ partition: PartitionID, at node: NodeID, _ store: Store, key: Int) {
        let key = slot(partition, key)
        let token = token()
        guard (try? store.read(partition, .value(of: keys[key].name[...]), token: token)) != nil else { return }
        reads[token] = Read(key: key, known: keys[key].known, node: node)
    }

    mutating func write(
        _ partition: PartitionID,
        at node: NodeID,
        _ store: Store,
        mayBegin: Bool,
        _ random: inout SplitMix
    ) {
        let candidates = keys.indices.filter { keys[$0].partition == partition && keys[$0].waiting == nil }
        guard let slot = candidates.randomElement(using: &random) else { return }
        if keys[slot].answered == keys[slot].versions.count {
            guard mayBegin, store.status(of: partition)?.role == .leader else { return }
            begin(slot, mintedAt: store.appliedPosition(of: partition)?.index ?? .zero, &random)
        }
        guard let version = keys[slot].versions.last else { return }
        let token = token()
        guard (try? store.submit(version.command, to: partition, token: token)) != nil else { return }
        keys[slot].waiting = (token, node)
    }

    private mutating func begin(_ slot: Int, mintedAt: LogIndex, _ random: inout SplitMix) {
        let key = keys[slot]
        let number = key.versions.count + 1
        let name = key.name[...]
        let id = CommandID(UInt128(slot) << 64 | UInt128(number))
        let fresh = bytes("\(number)") + [UInt8](repeating: 46, count: Int.random(in: 0..<80, using: &random))
        let before = key.versions.last?.value
        let operation: Command.Operation
        var value: [UInt8]? = fresh
        switch Int.random(in: 0..<4, using: &random) {
        case 0:
            operation = .delete(key: name)
            value = nil
        case 1: operation = .put(key: name, value: fresh[...])
        default: operation = .compareAndSet(key: name, expected: before.map { $0[...] }, new: fresh[...])
        }
        let command = Command(id: id, mintedAt: mintedAt, operations: [operation])
        keys[slot].versions.append(Version(command: command, value: value))
    }

    // MARK: Responses

    /// Marks the pending requests of a crashed node as unknown.
    mutating func lost(_ node: NodeID) {
        for slot in keys.indices where keys[slot].waiting?.node == node { keys[slot].waiting = nil }
        reads = reads.filter { $0.value.node != node }
    }

    mutating func take(_ answers: [StoreResult], of node: NodeID) throws {
        for answer in answers {
            switch answer {
            case .command(let token, let answer): try take(token, answer)
            case .read(let token, let answer): try take(token, answer)
            }
        }
    }

    private mutating func take(_ token: RequestToken, _ answer: CommandResult) throws {
        guard let slot = keys.firstIndex(where: { $0.waiting?.token == token }) else {
            throw Violation("unexpected result \(answer)")
        }
        keys[slot].waiting = nil
        guard case .decided(let outcome, let position, let firstIndex) = answer else {
            unknown += 1
            return
        }
        decided += 1
        let command = keys[slot].versions[keys[slot].versions.count - 1].command
        guard outcome == .applied else { throw Violation("\(command) came to \(outcome) at \(position)") }
        let spot = World.EntryLocation(partition: keys[slot].partition, index: firstIndex)
        guard locations[spot] ?? command.id == command.id, firstIndex <= position.index else {
            throw Violation("two commands took effect at \(firstIndex)")
        }
        locations[spot] = command.id
        keys[slot].answered = keys[slot].versions.count
        keys[slot].known = keys[slot].versions.count
    }

    private mutating func take(_ token: RequestToken, _ answer: ReadResult) throws {
        guard let read = reads.removeValue(forKey: token) else { throw Violation("a value without a pending read") }
        guard case .value(let value, _) = answer else { return }
        values += 1
        guard let version = version(value, of: read.key, from: read.known) else {
            let text = value.map { String(decoding: $0, as: UTF8.self) } ?? "nothing"
            throw Violation("a read that knew of version \(read.known) found \(text)")
        }
        keys[read.key].known = max(keys[read.key].known, version)
    }

    /// The oldest version with this value that is not older than `known`; version 0 is that of a key never written.
    private func version(_ value: [UInt8]?, of key: Int, from known: Int) -> Int? {
        (known...keys[key].versions.count).first { number in
            (number == 0 ? nil : keys[key].versions[number - 1].value) == value
        }
    }

    /// Compares a replica's final state with the acknowledged writes.
    func checkEnd(_ reader: PartitionReader, _ partition: PartitionID) throws {
        for slot in keys.indices where keys[slot].partition == partition {
            let value = try reader.value(of: keys[slot].name[...])
            guard value == keys[slot].versions.last?.value ?? nil else {
                throw Violation("the last acknowledged write is missing at the end")
            }
        }
    }
}
