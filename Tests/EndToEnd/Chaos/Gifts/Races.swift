import NIOHTTP1
import Synchronization

/// Many clients compete for a limited resource while a node is killed.
struct Races {
    let client: PersistentClient
    private static let crowd = 100

    // MARK: One wallet

    /// A hundred gifts from a wallet that can pay for forty of them: forty succeed, the others are refused for good.
    ///
    /// - Parameter expected: How many gifts the wallet can pay for.
    func overdraw(
        _ cause: String,
        paysFor expected: Int = 40,
        _ strikes: inout Strikes,
        _ dice: inout Dice
    ) async throws -> (text: String, violations: [String]) {
        let price: Int64 = 100
        let rest: Int64 = 99
        let opening = price * Int64(expected) + rest
        let donor = try await Donor.make("poor-donor", opening: opening, client, &dice)
        let retryResults = RetryResults(Self.crowd)
        let isOver = Latch()
        let watching = dice.fork()
        async let overdrafts = watch(donor, watching, until: isOver)
        let all = (0..<Self.crowd).map { _ in dice.fork() }
        do {
            try await strikes.during(answered: retryResults.answered, of: Self.crowd) { [client] in
                try await inParallel(0..<Self.crowd, atOnce: Self.crowd) { number in
                    var dice = all[number]
                    let node = client.cluster.nodes[number % client.cluster.nodes.count]
                    retryResults.note(
                        number,
                        await donor.give(price, to: cause, key: "debit-\(number)", at: node, client, &dice)
                    )
                }
            }
        } catch {
            isOver.set()
            throw error
        }
        isOver.set()
        var violations = await overdrafts
        let paid = retryResults.all.count { $0.status == 201 }
        let refused = retryResults.all.count { $0.status == 409 && $0.summary.contains("insufficient-funds") }
        if paid != expected || refused != Self.crowd - expected {
            violations.append("a wallet that can pay for \(expected) gifts paid for \(paid), and refused \(refused)")
        }
        let left = await donor.balance(client, &dice)
        if left != rest { violations.append("a wallet holds \(left.map(String.init) ?? "nothing"), not \(rest)") }
        violations += try await changedMinds(donor, cause, price, retryResults, &dice)
        let sends = retryResults.all.map(\.sends).reduce(0, +)
        return ("\(Self.crowd) debits: \(paid) paid, \(refused) refused, \(sends) sends", violations)
    }

    /// Resends all debits after a top-up. A rejection must stay a rejection.
    private func changedMinds(
        _ donor: Donor,
        _ cause: String,
        _ price: Int64,
        _ retryResults: RetryResults,
        _ dice: inout Dice
    ) async throws -> [String] {
        let topUp = await donor.topUp(price * Int64(Self.crowd), key: "later", client, &dice)
        if topUp.status != 201 { throw HarnessError("a wallet cannot be filled again: \(topUp.summary)") }
        let again = RetryResults(Self.crowd)
        let all = (0..<Self.crowd).map { _ in dice.fork() }
        try await inParallel(0..<Self.crowd, atOnce: Self.crowd / 4) { [client] number in
            var dice = all[number]
            again.note(number, await donor.give(price, to: cause, key: "debit-\(number)", client, &dice))
        }
        return again.differences(from: retryResults)
    }

    private func watch(_ donor: Donor, _ dice: Dice, until isOver: Latch) async -> [String] {
        var dice = dice
        var violations: [String] = []
        while !isOver.isSet, !Interruption.isRequested {
            if let balance = await donor.balance(client, &dice), balance < 0 {
                violations.append("a wallet was overdrawn: \(balance)")
            }
            try? await Task.sleep(for: .milliseconds(5))
        }
        return violations
    }

    // MARK: One name

    /// A hundred sign-ups under one name: one gets it.
    func signUp(_ strikes: inout Strikes, _ dice: inout Dice) async throws -> (text: String, violations: [String]) {
        let retryResults = RetryResults(Self.crowd)
        let all = (0..<Self.crowd).map { _ in dice.fork() }
        try await strikes.during(answered: retryResults.answered, of: Self.crowd) { [client] in
            try await inParallel(0..<Self.crowd, atOnce: Self.crowd) { number in
                var dice = all[number]
                let retryResult = await client.sendRequest(
                    .POST,
                    "/v1/users",
                    Donor.body("the-name", Self.password(number), number: number),
                    at: client.cluster.nodes[number % client.cluster.nodes.count],
                    key: "name-\(number)",
                    timeout: PersistentClient.passwordTimeout,
                    maxWait: PersistentClient.passwordMaxWait,
                    &dice
                )
                retryResults.note(number, retryResult)
            }
        }
        let winners = retryResults.all.indices.filter { retryResults.all[$0].status == 201 }
        let losers = retryResults.all.count { $0.status == 409 && $0.summary.contains("username-taken") }
        var violations: [String] = []
        if winners.count != 1 || losers != Self.crowd - 1 {
            violations.append("of \(Self.crowd) sign-ups for one name \(winners.count) got it, \(losers) were refused")
        }
        if let winner = winners.first {
            let own = await Donor.logIn("the-name", Self.password(winner), client, &dice)
            if own.status != 201 { violations.append("the name's owner cannot log in: \(own.summary)") }
            let other = await Donor.logIn("the-name", Self.password(winner + 1), client, &dice)
            if other.status != 401 { violations.append("a rejected user logged in: \(other.summary)") }
        }
        let sends = retryResults.all.map(\.sends).reduce(0, +)
        return ("\(Self.crowd) sign-ups: \(winners.count) got the name, \(losers) refused, \(sends) sends", violations)
    }

    private static func password(_ number: Int) -> String { "\(Donor.password) \(number)" }
}

/// The result of each concurrent client.
private final class RetryResults: Sendable {
    let answered = Counter()
    private let retryResults: Mutex<[PersistentClient.RetryResult?]>

    init(_ count: Int) { retryResults = Mutex(Array(repeating: nil, count: count)) }

    var all: [PersistentClient.RetryResult] { retryResults.withLock { $0.map { $0 ?? .init() } } }

    func note(_ number: Int, _ retryResult: PersistentClient.RetryResult) {
        retryResults.withLock { $0[number] = retryResult }
        _ = answered.next()
    }

    /// The results that differ from the first attempt's.
    func differences(from first: RetryResults) -> [String] {
        zip(first.all, all).enumerated().compactMap { number, pair in
            if pair.0.status == pair.1.status, pair.1.isReplay { return nil }
            return "request \(number), sent again, came to \(pair.1.summary), not \(pair.0.summary)"
        }
    }
}
