import FoundationEssentials
import NIOHTTP1

extension Giving {
    private static let atOnce = 32
    private static let maxComplaints = 20

    /// Resends every gift. Each must get its original response, marked as a replay.
    func sendAgain(_ dice: Dice) async throws {
        var dice = dice
        let gifts = gifts
        let all = gifts.map { _ in dice.fork() }
        try await inParallel(0..<gifts.count, atOnce: Self.atOnce) { [self] index in
            var dice = all[index]
            let gift = gifts[index]
            guard gift.reply != nil else { return }
            let retryResult = await donors[gift.donor].give(gift.amount, to: cause, key: gift.key, client, &dice)
            guard retryResult.status == 201, retryResult.reply?.body == gift.body, retryResult.isReplay else {
                return complain("\(gift.key), sent again, returned \(retryResult.summary)")
            }
        }
    }

    /// Compares the cluster's state with the clients' responses.
    func verifyState(_ dice: Dice) async throws {
        var dice = dice
        let gifts = gifts
        let undecided = gifts.count { $0.reply == nil }
        if undecided > 0 { complain("\(undecided) gifts were not decided in two minutes") }
        let ids = gifts.compactMap { $0.reply?.id }
        if Set(ids).count != ids.count { complain("two gifts have the same id") }

        let raised = gifts.map(\.amount).reduce(0, +)
        for node in client.cluster.nodes {
            guard let totals = await total(from: node, &dice) else {
                complain("node \(node) does not show the cause's total")
                continue
            }
            if totals.raised.amount != raised || totals.count != gifts.count {
                complain(
                    "node \(node) shows \(totals.raised.amount) from \(totals.count) gifts, "
                        + "and \(gifts.count) gifts come to \(raised)"
                )
            }
        }
        let transfers = gifts.compactMap { $0.reply?.transactions.first }
        let path = "/v1/events/\(cause)/donations"
        await compare("the cause's history", path, as: donors[0], transfers.map { ($0.id, $0.amount) }, &dice)
        let all = donors.map { _ in dice.fork() }
        try await inParallel(0..<donors.count, atOnce: Self.atOnce) { [self] number in
            await verifyState(number, gifts.filter { $0.donor == number }, all[number])
        }
    }

    /// A donor's wallet and histories.
    private func verifyState(_ number: Int, _ gifts: [Gift], _ dice: Dice) async {
        var dice = dice
        let donor = donors[number]
        let given = gifts.map(\.amount).reduce(0, +)
        let balance = await donor.balance(client, &dice)
        if balance != donor.opening - given {
            complain("\(donor.name) has \(balance.map(String.init) ?? "nothing") after giving \(given)")
        }
        let donations = gifts.compactMap { gift in gift.reply.map { ($0.id, gift.amount) } }
        await compare("\(donor.name)'s history", "/v1/users/me/donations", as: donor, donations, &dice)
        let transfers = gifts.compactMap { $0.reply?.transactions.first }.map { ($0.id, -$0.amount) }
        await compare("\(donor.name)'s wallet", "/v1/wallet/entries", as: donor, transfers, &dice)
    }

    private struct Page: Decodable {
        struct Item: Decodable {
            let id: String
            let kind: String?
            let amount: Int64
        }

        let items: [Item]
        let nextCursor: String?
    }

    /// Reads a whole list, which must contain exactly the expected items, once each.
    private func compare(
        _ what: String,
        _ path: String,
        as donor: Donor,
        _ expected: [(id: String, amount: Int64)],
        _ dice: inout Dice
    ) async {
        var wanted = Dictionary(expected, uniquingKeysWith: { first, _ in first })
        var cursor: String?
        var wrong: [String] = []
        repeat {
            let query = "?limit=100" + (cursor.map { "&cursor=\($0)" } ?? "")
            let retryResult = await client.sendRequest(.GET, path + query, as: donor.token, &dice)
            guard retryResult.status == 200, let reply = retryResult.reply,
                let page = try? JSONDecoder().decode(Page.self, from: Data(reply.body))
            else { return complain("\(what) cannot be read: \(retryResult.summary)") }
            for item in page.items where item.kind != "top-up" {
                guard let amount = wanted.removeValue(forKey: item.id) else {
                    wrong.append("\(what) shows \(item.id), which was not given, or shows it twice")
                    continue
                }
                if amount != item.amount { wrong.append("\(what) shows \(item.amount) for \(item.id), not \(amount)") }
            }
            cursor = page.nextCursor
        } while cursor != nil
        wrong += wanted.keys.sorted().map { "\(what) lacks \($0)" }
        for text in wrong.prefix(Self.maxComplaints) { complain(text) }
    }

    /// One line per gift.
    var history: String {
        gifts.map { gift in
            let returned = gift.returnNs.map(String.init) ?? "null"
            return """
                {"key": "\(gift.key)", "donor": \(gift.donor), "amount": \(gift.amount), "call": \(gift.callNs), \
                "ret": \(returned), "sends": \(gift.sends), "id": "\(gift.reply?.id ?? "")"}

                """
        }.joined()
    }

    /// Milliseconds until gifts were decided, in order.
    var latencies: [Double] {
        gifts.compactMap { gift in gift.returnNs.map { Double($0 - gift.callNs) / 1e6 } }.sorted()
    }
}
