import Domain
import DomainHarness
import KVStore
import PaymentSandbox
import Simulation

struct TicketSale: Sendable {
    let event: EventID
    /// A paid type, then a free one.
    let types: [TicketTypeID]
}

/// A user that reserves places, pays for most by wallet or card, returns some, and joins the waitlist if they are sold
/// out.
struct TicketBuyer: Sendable {
    let user: UserID
    let client: TicketClient
    let sale: TicketSale

    private var cluster: SimulatedCluster<PaymentNode> { client.cluster }

    /// Runs until the fault phase ends.
    func run() async throws {
        var number = 0
        while cluster.isFaultPhase {
            try await cluster.sleep(.milliseconds(Int64(1 + cluster.draw(cluster.draw(4) == 0 ? 2_000 : 100))))
            number += 1
            try await buy("\(user)-\(number)")
            if cluster.draw(3) == 0 { try await takeOffers("\(user)-\(number)") }
        }
    }

    private func buy(_ name: String) async throws {
        let type = sale.types[cluster.draw(3) == 0 ? 1 : 0]
        switch try await reserve(type, Int64(1 + cluster.draw(3)), seconds: Int64(1 + cluster.draw(3)), name) {
        case .answered(let answer):
            let sold = Sold(answer)
            if sold.codes.isEmpty { return try await end(sold.reservation, name) }
            client.journal.sold(sold.codes)
            if cluster.draw(2) == 0 { try await refund(sold, name) }
        case .refused(let error):
            if error.code == "sold-out", cluster.draw(2) == 0 { try await wait(for: type, name) }
        case nil: break
        }
    }

    private func reserve(
        _ type: TicketTypeID,
        _ quantity: Int64,
        seconds: Int64,
        _ name: String
    ) async throws -> RequestResult? {
        let draft = ReservationDraft(
            event: sale.event,
            items: [.init(type: type, quantity: quantity)],
            holdSeconds: seconds
        )
        let key = RequestKey(caller: user, route: "POST /reservations", key: name, fingerprint: [1])
        return try await count("reservations") {
            try await client.sendUntilKnown("\(name) reserves") { node in
                try await node.tickets.reservations.reserve(draft, once: key) { Self.answer($0, 201) }.conclusion
            }
        }
    }

    /// After the faults, a place must be purchasable unless all are taken. It retries because a leader may still be
    /// missing for the length of a hold.
    func buyAfterFaults() async throws {
        for attempt in 1...5 {
            let name = "\(user)-last-\(attempt)"
            guard case .answered(let answer) = try await reserve(sale.types[0], 1, seconds: 3, name) else { return }
            if try await pay(Sold(answer).reservation, name, from: nil) != nil { return }
        }
        cluster.fail("places are held, there is money, and they cannot be paid")
    }

    /// Buys several tickets with a card that pays at once, often together with a gift.
    func buyByCard(_ name: String) async throws {
        let quantity = Int64(2 + cluster.draw(3))
        guard case .answered(let answer) = try await reserve(sale.types[0], quantity, seconds: 3, name) else { return }
        let id = Sold(answer).reservation
        if cluster.draw(2) == 0 { try await addGift(to: id) }
        let cards: [SandboxCard] = [.ok, .ok, .refundLate, .refundFails]
        _ = try await pay(id, name, from: cards[cluster.draw(cards.count)].rawValue)
    }

    /// A cancelled event sells nothing, even on nodes that have cached its sale.
    func expectNoSale() async throws {
        for attempt in 1...6 {
            guard case .answered = try await reserve(sale.types[1], 1, seconds: 3, "\(user)-late-\(attempt)") else {
                continue
            }
            return cluster.fail("a ticket of a cancelled event is sold")
        }
    }

    /// Pays for a hold, releases it, does both concurrently, or lets it expire.
    private func end(_ id: ReservationID, _ name: String) async throws {
        switch cluster.draw(10) {
        case 0: return
        case 1: try await release(id)
        case 2:
            cluster.count("holds paid and released at once")
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask { try await release(id) }
                _ = try await pay(id, name, from: anySource())
                try await group.waitForAll()
            }
        default:
            if cluster.draw(4) == 0 { try await cluster.sleep(.milliseconds(Int64(cluster.draw(3_000)))) }
            let card = anySource()
            if card != nil, cluster.draw(3) == 0 { try await addGift(to: id) }
            guard let sold = try await pay(id, name, from: card) else { return }
            if cluster.draw(2) == 0 { try await refund(sold, name) }
        }
    }

    /// A card; nil for the wallet.
    private func anySource() -> String? {
        let cards = SandboxCard.allCases.filter { $0 != .wrongMode && $0 != .authenticationRequired }
        return cluster.draw(2) == 0 ? nil : cards[cluster.draw(cards.count)].rawValue
    }

    /// The gift may equal the tickets' price, which makes a return of that amount ambiguous.
    private func addGift(to id: ReservationID) async throws {
        let user = user
        let amount = cluster.draw(3) == 0 ? 2 * TicketWorkload.price : 5
        _ = try await client.call("the gift with \(id)") { node in
            let gifts = node.registry[AddedGifts.self]
            // The hold may have ended.
            do { try await gifts.set(amount, inSamePayment: true, for: id, by: user) } catch is DomainError {}
        }
    }

    private func release(_ id: ReservationID) async throws {
        let user = user
        _ = try await client.call("the release of \(id)") { node in
            do { try await node.tickets.reservations.release(id, by: user) } catch is DomainError {}
        }
    }

    /// - Parameter card: Nil for the wallet.
    /// - Returns: The sale; nil if it was refused or is still processing.
    private func pay(_ id: ReservationID, _ name: String, from card: String?) async throws -> Sold? {
        let key = RequestKey(caller: user, route: "POST /payment/\(id)", key: name, fingerprint: [2])
        let paid = try await client.sendUntilKnown("\(name) pays \(id)") { node in
            let reservations = node.tickets.reservations
            guard let card else {
                return try await reservations.pay(id, fromWallet: true, once: key) { Self.answer($0, 200) }.conclusion
            }
            let page = "https://example.org"
            return try await reservations.pay(id, fromCard: card, returnURL: page, once: key) { shown in
                Self.answer(shown, shown.status == .paid ? 200 : 202)
            }.conclusion
        }
        switch paid {
        case .answered(let answer):
            let sold = Sold(answer)
            guard answer.status == 200 else {
                cluster.count("payments under way")
                return nil
            }
            cluster.count(card == nil ? "sales" : "sales by card")
            client.journal.sold(sold.codes)
            client.journal.paid(id)
            return sold
        case .refused(let error): cluster.count(error.code)
        case nil: break
        }
        return nil
    }

    private func refund(_ sold: Sold, _ name: String) async throws {
        let id = sold.reservation
        let draft = RefundDraft(isForWallet: cluster.draw(4) == 0)
        let key = RequestKey(caller: user, route: "POST /refunds/\(id)", key: name, fingerprint: [3])
        let refunded = try await count("refunds") {
            try await client.sendUntilKnown("\(name) refunds \(id)") { node in
                try await node.tickets.reservations.refund(id, draft, once: key) { refund in
                    RecordedResponse(status: 201, content: Array("\(refund.part.amount)".utf8))
                }.conclusion
            }
        }
        if case .answered = refunded { client.journal.gaveBack(sold.codes, at: cluster.elapsed) }
    }

    // MARK: Waitlist

    private func wait(for type: TicketTypeID, _ name: String) async throws {
        let user = user
        let event = sale.event
        let quantity = Int64(1 + cluster.draw(2))
        let key = RequestKey(caller: user, route: "POST /waitlist", key: name, fingerprint: [4])
        _ = try await count("entries of the waitlist") {
            try await client.sendUntilKnown("\(name) waits") { node in
                let waitlist = node.tickets.waitlist
                return try await waitlist.join(event, for: type, quantity: quantity, once: key, by: user) { shown in
                    RecordedResponse(status: 201, content: Array(shown.entry.id.description.utf8))
                }.conclusion
            }
        }
    }

    private func takeOffers(_ name: String) async throws {
        let user = user
        let offered = try await client.call("the waitlist of \(user)") { node in
            try await node.tickets.waitlist.list(of: user, PageRequest()).items
        }
        for entry in offered ?? [] where entry.status == .offered {
            cluster.count("offers")
            if let id = entry.entry.reservation, cluster.draw(3) != 0 { _ = try await pay(id, name, from: nil) }
        }
    }

    // MARK: Responses

    /// Counts a success under `name`, and a refusal under its error code.
    private func count(_ name: String, _ request: () async throws -> RequestResult?) async throws -> RequestResult? {
        let conclusion = try await request()
        switch conclusion {
        case .answered: cluster.count(name)
        case .refused(let error): cluster.count(error.code)
        case nil: break
        }
        return conclusion
    }

    private static func answer(_ shown: VisibleReservation, _ status: Int) -> RecordedResponse {
        let parts = [shown.reservation.id.description] + (shown.tickets ?? []).compactMap(\.code)
        return RecordedResponse(status: status, content: Array(parts.joined(separator: " ").utf8))
    }

    private struct Sold {
        let reservation: ReservationID
        let codes: [String]

        init(_ answer: RecordedResponse) {
            let parts = String(decoding: answer.content, as: UTF8.self).split(separator: " ").map { String($0) }
            reservation = ReservationID(parts[0]) ?? ReservationID(1)
            codes = Array(parts.dropFirst())
        }
    }
}

/// A door that scans random sold tickets, some of them repeatedly.
struct TicketDoor: Sendable {
    let gate: String
    let client: TicketClient

    func run() async throws {
        let cluster = client.cluster
        var number = 0
        while cluster.isFaultPhase {
            try await cluster.sleep(.milliseconds(Int64(1 + cluster.draw(60))))
            let codes = client.journal.codes
            guard !codes.isEmpty else { continue }
            number += 1
            let scan = Scan(code: codes[cluster.draw(codes.count)], gate: gate, nonce: "\(gate)-\(number)")
            let began = cluster.elapsed
            for _ in 0..<(cluster.draw(4) == 0 ? 2 : 1) {
                let result = try await client.call("scan \(scan.nonce)") { node in
                    Self.brief(try await node.tickets.doors.scan(scan, by: TicketWorkload.organizer))
                }
                guard let result else { return }
                cluster.count("scans: \(result)")
                client.journal.scanned(scan.code, nonce: scan.nonce, result, began: began)
                if let wrong = client.journal.wrong { cluster.fail(wrong) }
            }
        }
    }

    private static func brief(_ result: ScanResult) -> String {
        switch result {
        case .unknown: "unknown"
        case .wrongEvent: "wrong event"
        case .known(let checkIn):
            switch checkIn.result {
            case .valid: "valid"
            case .alreadyRedeemed: "redeemed"
            case .cancelled(let reason): reason.name
            }
        }
    }
}
