import NIOHTTP1
import Simulation

/// A register client that runs operations sequentially, sending each once to its preferred node.
///
/// HTTP conditions compare versions and the history compares values. Every value is written once, so the two are
/// equivalent. After an unknown outcome the client continues under a new client number.
struct RegisterClient {
    let cluster: Cluster
    let ledger: Ledger
    let ring: KeyRing
    let slots: Int
    private var dice: Dice
    private var number: Int
    private var writes = 0
    /// The last observed value of each key.
    private var seen: [String: (value: String, tag: String)] = [:]
    private var favourite: Int?
    private let meanPause: Duration

    init(_ cluster: Cluster, _ ledger: Ledger, _ ring: KeyRing, slots: Int, meanPause: Duration, dice: Dice) {
        self.cluster = cluster
        self.ledger = ledger
        self.ring = ring
        self.slots = slots
        self.meanPause = meanPause
        self.dice = dice
        number = ledger.newClient()
    }

    mutating func run(until isOver: @Sendable () -> Bool) async {
        while !isOver(), !Interruption.isRequested {
            let microseconds = max(1, Int(meanPause / .microseconds(1)))
            try? await Task.sleep(for: .microseconds(dice.below(2 * microseconds)))
            let slot = dice.below(slots)
            if dice.percent(5), let key = ring.oldKey(slot, &dice) {
                await perform(RegisterOperation(key: key, action: .get))
            } else {
                let key = ring.key(slot)
                await perform(RegisterOperation(key: key, action: action(on: key)))
            }
        }
    }

    /// Reads every key from a node, with retries; false on timeout.
    mutating func readAll(from node: Int, maxWait: Duration) async -> Bool {
        let end = ContinuousClock.now + maxWait
        for key in ring.all {
            while !(await perform(RegisterOperation(key: key, action: .get), at: node)) {
                guard ContinuousClock.now < end, !Interruption.isRequested else { return false }
                try? await Task.sleep(for: .milliseconds(50))
            }
        }
        return true
    }

    private mutating func action(on key: String) -> RegisterOperation.Action {
        writes += 1
        let value = "\(number).\(writes)" + String(repeating: ".", count: dice.percent(10) ? dice.below(300) : 0)
        switch dice.below(100) {
        case 0..<40: return .get
        case 40..<65: return .put(value)
        case 65..<72: return .del
        default:
            let expected = seen[key]?.value
            return .cas(expected: expected, new: expected == nil || dice.percent(90) ? value : nil)
        }
    }

    // MARK: One operation

    /// Performs an operation once; false if it had no effect or its outcome is unknown.
    @discardableResult
    private mutating func perform(_ operation: RegisterOperation, at node: Int? = nil) async -> Bool {
        let usual = dice.percent(70) ? favourite : nil
        let node = node ?? usual ?? dice.pick(cluster.nodes)
        let request = request(operation)
        let timeout = dice.milliseconds(300...6_000)
        let callNs = ledger.call()
        let outcome = await cluster.nodeClient.sendRequest(
            cluster.endpoint(of: node),
            request.method,
            "/v1/kv/\(operation.key)",
            headers: request.headers,
            body: request.body,
            timeout: timeout
        )
        ledger.count(outcome.name)
        switch meaning(of: outcome, operation) {
        case .answered(let reply):
            favourite = node
            ledger.answered(client: number, operation, callNs: callNs, reply)
            return true
        case .withoutEffect:
            favourite = nil
            return false
        case .unknown:
            favourite = nil
            ledger.unknown(client: number, operation, callNs: callNs)
            number = ledger.newClient()
            writes = 0
            return false
        }
    }

    private func request(
        _ operation: RegisterOperation
    ) -> (method: HTTPMethod, headers: [(String, String)], body: [UInt8]?) {
        switch operation.action {
        case .get: return (.GET, [], nil)
        case .put(let value): return (.PUT, [], Array(value.utf8))
        case .del: return (.DELETE, [], nil)
        case .cas(let expected, let new):
            let tag = seen[operation.key]?.tag
            precondition((expected == nil) == (tag == nil), "an expected value needs its version")
            let condition = tag.map { ("If-Match", $0) } ?? ("If-None-Match", "*")
            return (new == nil ? .DELETE : .PUT, [condition], new.map { Array($0.utf8) })
        }
    }

    private enum Meaning {
        case answered(RegisterOperation.Response)
        case withoutEffect
        case unknown
    }

    private mutating func meaning(of outcome: NodeClient.Outcome, _ operation: RegisterOperation) -> Meaning {
        guard case .reply(let reply) = outcome else {
            if case .neverArrived = outcome { return .withoutEffect }
            return .unknown
        }
        switch (operation.action, reply.status) {
        case (.get, 200):
            note(reply.text, reply.tag, at: operation.key)
            return .answered(.value(reply.text))
        case (.get, 404):
            seen[operation.key] = nil
            return .answered(.value(nil))
        case (.put(let value), 204):
            note(value, reply.tag, at: operation.key)
            return .answered(.done)
        case (.del, 204):
            seen[operation.key] = nil
            return .answered(.done)
        case (.cas(_, let new), 201), (.cas(_, let new), 204):
            note(new, reply.tag, at: operation.key)
            return .answered(.swapped(true))
        case (.cas, 412):
            // The observed value is stale, and the current one is unknown until the next read.
            seen[operation.key] = nil
            return .answered(.swapped(false))
        case (_, 503): return .withoutEffect
        case (_, 504): return .unknown
        default:
            ledger.unexpected("\(operation.action) of \(operation.key): \(reply.status) \(reply.text.prefix(300))")
            return reply.status < 500 ? .withoutEffect : .unknown
        }
    }

    private mutating func note(_ value: String?, _ tag: String?, at key: String) {
        guard let value else {
            seen[key] = nil
            return
        }
        if tag == nil { ledger.unexpected("no ETag for a value at \(key)") }
        seen[key] = tag.map { (value, $0) }
    }
}
