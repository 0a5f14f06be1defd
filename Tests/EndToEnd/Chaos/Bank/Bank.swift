import FoundationEssentials
import NIOHTTP1
import Synchronization

/// Accounts in the store, and clients that transfer money between them.
final class Bank: Sendable {
    /// A transfer as its client saw it.
    private struct Transfer: Sendable {
        let id: String
        let from: Int
        let to: Int
        let amount: Int64
        let callNs: Int64
        var returnNs: Int64?
        /// Nil while the outcome is unknown.
        var hasCommitted: Bool?
        var sends = 0
    }

    private struct State {
        var transfers: [Transfer] = []
        var audits = 0
        var violations: [String] = []
    }

    /// The result of a run.
    struct Verdict: Sendable {
        var committed = 0
        var refused = 0
        var open = 0
        var retries = 0
        var audits = 0
        var p50 = 0
        var p99 = 0
        var longest = 0
        var violations: [String] = []
    }

    private let cluster: Cluster
    private let accounts: Int
    private let state = Mutex(State())
    private static let opening: Int64 = 1_000
    /// A request has at most a thousand operations.
    private static let accountsOfRequest = 500

    init(_ cluster: Cluster, accounts: Int) {
        self.cluster = cluster
        self.accounts = accounts
    }

    /// Keys with different first bytes fall into different partitions.
    private func key(_ account: Int) -> String { "\(String(account % 36, radix: 36))/account-\(account)" }

    /// The keys of a few accounts, spread among the others.
    var sampleKeys: [String] { stride(from: 1, to: min(accounts, 36), by: 6).map(key) }

    // MARK: Clients

    /// Gives every account its opening balance.
    func open() async throws {
        for start in stride(from: 0, to: accounts, by: Self.accountsOfRequest) {
            let adds = (start..<min(accounts, start + Self.accountsOfRequest)).map { addition($0, Self.opening) }
            let body = "{\"id\": \"open-\(start)\", \"adds\": [\(adds.joined(separator: ","))]}"
            for _ in 0..<50 {
                if await send(body, to: 1)?.status == 200 { break }
                try? await Task.sleep(for: .milliseconds(200))
            }
        }
    }

    /// Transfers money until stopped. A transfer with an unknown outcome is retried under its id, at any node.
    func move(as client: Int, _ dice: Dice, pausing pause: Duration = .zero, until isOver: @Sendable () -> Bool) async {
        var dice = dice
        var number = 0
        while !isOver(), !Interruption.isRequested {
            number += 1
            let from = dice.below(accounts)
            let to = (from + 1 + dice.below(accounts - 1)) % accounts
            let transfer = Transfer(
                id: "t-\(client)-\(number)",
                from: from,
                to: to,
                amount: Int64(dice.from(1...50)),
                callNs: Ledger.now()
            )
            await decide(transfer, &dice, isOver)
            if pause > .zero { try? await Task.sleep(for: pause) }
        }
    }

    private func decide(_ begun: Transfer, _ dice: inout Dice, _ isOver: @Sendable () -> Bool) async {
        var transfer = begun
        let body = """
            {"id": "\(transfer.id)", "adds": [\(addition(transfer.from, -transfer.amount, floor: 0)), \
            \(addition(transfer.to, transfer.amount))], "deadlineMs": 3000}
            """
        let giveUp = Ledger.now() + 60_000_000_000
        while Ledger.now() < giveUp {
            transfer.sends += 1
            let reply = await send(body, to: dice.pick(cluster.nodes))
            switch reply?.status {
            case 200: transfer.hasCommitted = true
            case 409: transfer.hasCommitted = reply?.text.contains("\"conflict\"") == true ? nil : false
            case nil, 503, 504, 429, 500: break
            case let status?:
                state.withLock {
                    $0.violations.append("transfer \(transfer.id) returned \(status): \(reply?.text ?? "")")
                }
            }
            if reply?.status == 409, transfer.hasCommitted == nil { transfer.hasCommitted = false }
            if transfer.hasCommitted != nil { break }
            try? await Task.sleep(for: .milliseconds(dice.from(5...50)))
        }
        if transfer.hasCommitted != nil { transfer.returnNs = Ledger.now() }
        state.withLock { $0.transfers.append(transfer) }
    }

    /// Repeatedly checks a snapshot of all accounts.
    func audit(pausing pause: Duration = .milliseconds(200), until isOver: @Sendable () -> Bool) async {
        while !isOver(), !Interruption.isRequested {
            for node in cluster.nodes {
                if let balances = await balances(from: node) { check(balances, "an audit by node \(node)") }
            }
            try? await Task.sleep(for: pause)
        }
    }

    private func check(_ balances: [Int: Int64], _ what: String) {
        let sum = balances.values.reduce(0, +)
        let expected = Int64(accounts) * Self.opening
        state.withLock { state in
            state.audits += 1
            if balances.count != accounts { state.violations.append("\(what) found \(balances.count) accounts") }
            if sum != expected { state.violations.append("\(what) found \(sum) instead of \(expected)") }
            if let least = balances.values.min(), least < 0 {
                state.violations.append("\(what) found \(least) in an account")
            }
        }
    }

    /// Every account at one timestamp, page by page; nil if the node did not respond.
    private func balances(from node: Int) async -> [Int: Int64]? {
        struct Page: Decodable {
            struct Item: Decodable {
                let key: String
                let value: String
            }

            let items: [Item]
            let nextCursor: String?
        }
        var balances: [Int: Int64] = [:]
        var cursor: String?
        repeat {
            let path = "/v1/kv?limit=1000" + (cursor.map { "&cursor=\($0)" } ?? "")
            let outcome = await cluster.nodeClient.sendRequest(
                cluster.endpoint(of: node),
                .GET,
                path,
                timeout: .seconds(5)
            )
            guard case .reply(let reply) = outcome, reply.status == 200,
                let page = try? JSONDecoder().decode(Page.self, from: Data(reply.body))
            else { return nil }
            for item in page.items {
                guard let number = item.key.split(separator: "-").last.flatMap({ Int($0) }),
                    let text = Data(base64Encoded: item.value), item.key.contains("/account-")
                else { continue }
                balances[number] = Int64(String(decoding: text, as: UTF8.self)) ?? .min / 2
            }
            cursor = page.nextCursor
        } while cursor != nil
        return balances
    }

    // MARK: Verification

    /// Violations found so far by transfers and audits.
    var violations: [String] { state.withLock { $0.violations } }

    /// Reads every account again and compares it with the clients' outcomes.
    func verifyState() async -> Verdict {
        var expected = [Int64](repeating: Self.opening, count: accounts)
        let (transfers, audits, known) = state.withLock { ($0.transfers, $0.audits, $0.violations) }
        var verdict = Verdict(audits: audits, violations: known)
        var undecided: Set<Int> = []
        var latencies: [Int64] = []
        for transfer in transfers {
            verdict.retries += transfer.sends - 1
            switch transfer.hasCommitted {
            case true?:
                verdict.committed += 1
                expected[transfer.from] -= transfer.amount
                expected[transfer.to] += transfer.amount
            case false?: verdict.refused += 1
            case nil:
                verdict.open += 1
                undecided.formUnion([transfer.from, transfer.to])
            }
            if let returnNs = transfer.returnNs { latencies.append((returnNs - transfer.callNs) / 1_000_000) }
        }
        latencies.sort()
        if !latencies.isEmpty {
            verdict.p50 = Int(latencies[latencies.count / 2])
            verdict.p99 = Int(latencies[latencies.count * 99 / 100])
            verdict.longest = Int(latencies[latencies.count - 1])
        }
        for node in cluster.nodes {
            guard let balances = await balances(from: node) else {
                verdict.violations.append("node \(node) does not show the accounts at the end")
                continue
            }
            check(balances, "the last look by node \(node)")
            for account in 0..<accounts where !undecided.contains(account) && balances[account] != expected[account] {
                verdict.violations.append(
                    "account \(account) has \(balances[account].map(String.init) ?? "nothing") by node \(node), "
                        + "and transfers come to \(expected[account])"
                )
            }
        }
        verdict.violations = state.withLock { $0.violations }.filter { !known.contains($0) } + verdict.violations
        if verdict.open > 0 {
            verdict.violations.append("\(verdict.open) transfers were not decided in a minute")
        }
        return verdict
    }

    /// One line per transfer.
    var history: String {
        state.withLock { state in
            state.transfers.map { transfer in
                let outcome = transfer.hasCommitted.map { "\($0)" } ?? "null"
                return """
                    {"p": "\(transfer.id)", "call": \(transfer.callNs), "ret": \(transfer.returnNs.map(String.init) ?? "null"), \
                    "op": {"t": [["add", "\(key(transfer.from))", \(-transfer.amount), 0], \
                    ["add", "\(key(transfer.to))", \(transfer.amount), null]]}, "out": {"ok": \(outcome), "r": {}}}
                    """
            }.joined(separator: "\n") + "\n"
        }
    }

    // MARK: Bytes

    private func addition(_ account: Int, _ delta: Int64, floor: Int64? = nil) -> String {
        "{\"key\": \"\(key(account))\", \"delta\": \(delta)\(floor.map { ", \"floor\": \($0)" } ?? "")}"
    }

    private func send(_ body: String, to node: Int) async -> NodeClient.Reply? {
        let outcome = await cluster.nodeClient.sendRequest(
            cluster.endpoint(of: node),
            .POST,
            "/v1/kv/transactions",
            headers: [("Content-Type", "application/json")],
            body: Array(body.utf8),
            timeout: .seconds(5)
        )
        if case .reply(let reply) = outcome { return reply }
        return nil
    }
}
