import Domain
import HTTPTypes

@testable import APITestSupport

/// Enters payments and their movements by hand.
extension Clerk {
    private var backlog: [Int] { charity.payments.indices.filter { entries[$0]?.payment != charity.payments[$0] } }

    /// Takes up some of what is missing or wrong, in any order, and makes new mistakes.
    func workOnBacklog() async throws {
        for index in dice.shuffled(backlog).prefix(2) {
            // Most transfers wait for a statement.
            if entries[index] == nil, charity.payments[index].method == .transfer, !dice.oneIn(3) { continue }
            try await advance(index, mistakenly: dice.oneIn(3))
        }
        if dice.oneIn(2) { try await enterDeposits() }
        if dice.oneIn(4) { try await removeDuplicates() }
        if dice.oneIn(10) { try await bounceWrongCheque() }
    }

    func catchUp() async throws {
        try await enterDeposits()
        try await settle(dice.shuffled(backlog))
        try await removeDuplicates()
        try await reopenPromises()
        try await completeDonors()
    }

    /// Makes the entries of some payments right.
    func settle(_ indexes: [Int]) async throws {
        for index in indexes {
            while entries[index]?.payment != charity.payments[index] { try await advance(index, mistakenly: false) }
        }
    }

    /// The payments of one order or promise are entered in their order, since each depends on what was due.
    func settlePayments(before index: Int) async throws {
        let purpose = charity.payments[index].purpose
        if case .gift = purpose { return }
        try await settle(charity.payments(for: purpose).filter { $0 < index })
    }

    private func advance(_ index: Int, mistakenly isMistaken: Bool) async throws {
        let truth = charity.payments[index]
        guard let entry = entries[index]?.payment else { return try await enter(index, mistakenly: isMistaken) }
        var corrected = truth
        corrected.refunds = Array(truth.refunds.prefix(entry.refunds.count))
        if entry.bouncedOn == nil { corrected.bouncedOn = nil }
        if entry.bouncedOn == nil, let day = truth.bouncedOn,
            dice.oneIn(2) || entry == corrected && entry.refunds == truth.refunds
        {
            try await bounce(index, on: isMistaken ? today : day)
        } else if entry != corrected {
            if entry.order != truth.order { try await settlePayments(before: index) }
            try await correct(index, to: corrected)
        } else if entry != truth {
            var next = truth.refunds[entry.refunds.count]
            if isMistaken, !next.isFromHand { next.amount -= next.amount / 10 }
            try await refund(index, next)
        }
    }

    private func enter(_ index: Int, mistakenly isMistaken: Bool) async throws {
        try await settlePayments(before: index)
        var payment = charity.payments[index]
        payment.bouncedOn = nil
        payment.refunds = []
        if isMistaken { mistype(&payment) }
        entries[index] = try await record(payment)
    }

    private func mistype(_ payment: inout Payment) {
        switch (dice.number(in: 1...4), payment.purpose) {
        case (1, .gift): payment.payer = (payment.payer + dice.number(in: 1...4)) % donors.count
        case (2, .gift(.dinner)): payment.purpose = .gift(.roof)
        case (2, .order) where !isOverpaid(payment.purpose): payment.purpose = .gift(.roof)
        case (3, _): payment.day = payment.day.adding(days: -dice.number(in: 1...20))
        case (_, .gift): payment.amount *= 10
        default: payment.amount -= payment.amount / 10
        }
    }

    func record(_ payment: Payment) async throws -> Entry {
        var body: [String: Any] = [
            "amount": payment.amount, "date": payment.day.description, "method": payment.method.rawValue,
        ]
        switch payment.purpose {
        case .gift(let cause):
            body["eventId"] = id(of: cause)
            body["contactId"] = try await donorID(payment.payer)
            body["sendReceipt"] = donors[payment.payer].isComplete && Self.email(payment.payer) != nil && dice.oneIn(2)
            return Entry(id: try await send(.post, "/offline-gifts", body)["id"].plain, payment: payment)
        case .promise(let index):
            body["promiserId"] = dinner.promises[index].promiser
            let gift = try await send(.post, dinner.path + "/commitment-payments", body)
            return Entry(id: gift["id"].plain, payment: payment)
        case .order(let index):
            let path = "/v1/reservations/\(dinner.orders[index].id)"
            body["allowExcess"] = isOverpaid(payment.purpose)
            try await send(.post, path + "/offline-payment", body)
            let listed = try await get(path + "/sale").json["offlinePayments"].array?.last
            return Entry(id: listed?["id"].plain ?? "", payment: payment)
        }
    }

    private func enterDeposits() async throws {
        for (number, deposit) in charity.deposits.enumerated() where enteredDeposits.insert(number).inserted {
            for index in deposit.payments where entries[index] == nil {
                try await enter(index, mistakenly: dice.oneIn(3))
            }
            let ids = deposit.payments.compactMap { entries[$0]?.id }
            try await send(.post, "/deposits", ["date": deposit.day.description, "giftIds": ids])
        }
    }

    private func bounceWrongCheque() async throws {
        let cheques = charity.deposits.flatMap(\.payments).filter { charity.payments[$0].method == .cheque }
        guard let index = dice.pick(cheques), let entry = entries[index], entry.payment.bouncedOn == nil else { return }
        try await bounce(index, on: today)
    }

    func enterAgain() async throws {
        guard var payment = dice.pick(charity.payments.filter { $0.purpose == .gift(.roof) }) else { return }
        payment.bouncedOn = nil
        payment.refunds = []
        duplicates.append(try await record(payment))
    }

    func removeDuplicates() async throws {
        while let entry = duplicates.popLast() { try await remove(entry) }
    }
}
