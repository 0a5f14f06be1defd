import FoundationEssentials
import NIOHTTP1
import Synchronization

/// Many concurrent gifts to one cause through all nodes, each with its own idempotency key.
///
/// A client retries a gift until its outcome is known. One in five sends it twice at once, like a double click.
/// Meanwhile the cause's total is polled: it must include every gift acknowledged before the poll, and none that was
/// never sent.
final class Giving: Sendable {
    /// A gift as its client saw it.
    struct Gift: Sendable {
        let number: Int
        let donor: Int
        let amount: Int64
        let callNs: Int64
        var returnNs: Int64?
        var sends = 0
        /// The exact response body.
        var body: [UInt8] = []
        var reply: Reply?

        var key: String { "gift-\(number)" }
    }

    /// The fields of a donation that are checked here.
    struct Reply: Decodable, Sendable {
        struct Transfer: Decodable, Sendable {
            let id: String
            let eventId: String
            let amount: Int64
        }

        let id: String
        let status: String
        let transactions: [Transfer]
    }

    private struct State {
        var gifts: [Gift] = []
        var begunAmount: Int64 = 0
        var acknowledgedAmount: Int64 = 0
        var looks = 0
        var violations: [String] = []
    }

    let client: PersistentClient
    let donors: [Donor]
    let cause: String
    /// How many gifts are decided.
    let answered = Counter()
    private let numbers = Counter()
    private let state = Mutex(State())

    init(_ client: PersistentClient, donors: [Donor], cause: String) {
        self.client = client
        self.donors = donors
        self.cause = cause
    }

    var gifts: [Gift] { state.withLock { $0.gifts } }
    var looks: Int { state.withLock { $0.looks } }
    var violations: [String] { state.withLock { $0.violations } }

    func complain(_ text: String) { state.withLock { $0.violations.append(text) } }

    // MARK: Clients

    /// Sends `count` gifts concurrently.
    func give(_ count: Int, _ dice: Dice) async {
        var dice = dice
        await withTaskGroup(of: Void.self) { group in
            for _ in 0..<count {
                let dice = dice.fork()
                let number = numbers.next()
                group.addTask { await self.giveOnce(number, dice) }
            }
        }
    }

    private func giveOnce(_ number: Int, _ dice: Dice) async {
        var dice = dice
        var gift = Gift(
            number: number,
            donor: number % donors.count,
            amount: Int64(dice.from(1...100)),
            callNs: Ledger.now()
        )
        let donor = donors[gift.donor]
        let amount = gift.amount
        let key = gift.key
        let client = client
        let cause = cause
        state.withLock { $0.begunAmount += amount }
        let copies = (0..<(dice.percent(20) ? 2 : 1)).map { _ in dice.fork() }
        await withTaskGroup(of: PersistentClient.RetryResult.self) { group in
            for dice in copies {
                group.addTask {
                    var dice = dice
                    return await donor.give(amount, to: cause, key: key, client, &dice)
                }
            }
            for await retryResult in group { take(retryResult, &gift) }
        }
        state.withLock { [gift] in $0.gifts.append(gift) }
        _ = answered.next()
    }

    /// Records a gift's response. All later responses must equal the first.
    private func take(_ retryResult: PersistentClient.RetryResult, _ gift: inout Gift) {
        gift.sends += retryResult.sends
        guard let reply = retryResult.reply else { return }
        guard reply.status == 201 else { return complain("\(gift.key) returned \(retryResult.summary)") }
        guard gift.reply == nil else {
            if reply.body != gift.body { complain("\(gift.key) got a different response: \(retryResult.summary)") }
            return
        }
        gift.returnNs = Ledger.now()
        gift.body = reply.body
        gift.reply = try? JSONDecoder().decode(Reply.self, from: Data(reply.body))
        guard let reply = gift.reply, reply.status == "succeeded", reply.transactions.count == 1,
            reply.transactions[0].eventId == cause, reply.transactions[0].amount == gift.amount
        else { return complain("\(gift.key) returned \(retryResult.summary)") }
        state.withLock { [gift] in $0.acknowledgedAmount += gift.amount }
    }

    /// Polls the cause's total.
    func watch(_ dice: Dice, until isOver: @Sendable () -> Bool) async {
        var dice = dice
        while !isOver(), !Interruption.isRequested {
            let floor = state.withLock { $0.acknowledgedAmount }
            let node = dice.pick(client.cluster.nodes)
            if let total = await total(from: node, &dice)?.raised.amount {
                state.withLock { state in
                    state.looks += 1
                    if !(floor...state.begunAmount ~= total) {
                        state.violations.append(
                            "node \(node) showed a total of \(total): \(floor) had been acknowledged, "
                                + "\(state.begunAmount) begun"
                        )
                    }
                }
            }
            try? await Task.sleep(for: .milliseconds(20))
        }
    }

    /// The response of `GET /v1/events/{id}/totals`.
    struct Totals: Decodable, Sendable {
        struct Money: Decodable, Sendable {
            let amount: Int64
        }

        let raised: Money
        let count: Int
    }

    func total(from node: Int, _ dice: inout Dice) async -> Totals? {
        let retryResult = await client.sendRequest(.GET, "/v1/events/\(cause)/totals", at: node, &dice)
        guard retryResult.status == 200, let reply = retryResult.reply else { return nil }
        return try? JSONDecoder().decode(Totals.self, from: Data(reply.body))
    }
}
