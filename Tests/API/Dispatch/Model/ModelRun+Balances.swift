import HTTPTypes

@testable import APITestSupport

extension ModelRun {
    var balanceSteps: [Step] {
        let people = site.people.filter { !$0.isErased }
        return [
            step(4, people.filter { $0.balance > 0 }, requestPayout),
            step(3, people.filter { $0.held > 0 }, decidePayout),
            step(3, people.filter { $0.balance < 0 && $0.held == 0 }, settleDebt),
        ]
    }

    private func requestPayout(for person: ModelPerson) async throws {
        let amount = pick([person.balance, share(of: person.balance)])
        let body = #"{"amount": \#(amount), "currency": "USD", "bankAccount": "DE02 1203"}"#
        person.balance -= amount
        let id = try await create("/v1/associates/me/payouts", body, as: person)
        // Some payouts are approved at once, so that refunds and chargebacks meet them before they are recorded as sent.
        let isApproved = amount % 2 == 1
        person.openPayouts.append((id, amount, isApproved))
        site.announce(.payoutRequested, to: person, amount: amount)
        try await settle()
        if isApproved { try await post("/v1/payouts/\(id)/approve", "{}") }
    }

    private func decidePayout(of person: ModelPerson) async throws {
        let payout = person.openPayouts.removeFirst()
        let path = "/v1/payouts/\(payout.id)"
        if person.balance < 0, !payout.isApproved {
            try await send(.post, path + "/approve", "{}", refusedWith: ["payout-uncovered"])
        } else if person.balance < 0 || !dice.oneIn(4) {
            if person.balance < 0 { site.events.insert(.payoutPaidIntoDebt) }
            try await post(path + "/approve", "{}")
            person.paidOut += payout.amount
            site.announce(.payoutPaid, to: person, amount: payout.amount)
            return try await post(path + "/pay", #"{"bankReference": "R1"}"#)
        }
        person.balance += payout.amount
        site.announce(.payoutRejected, to: person, amount: payout.amount)
        try await post(path + (payout.isApproved ? "/fail" : "/reject"), #"{"reason": "Wrong account"}"#)
    }

    private func settleDebt(of person: ModelPerson) async throws {
        let amount = share(of: -person.balance)
        let money = #""amount": \#(amount), "currency": "USD""#
        let event: ModelEvent = pick([.debtRepaidFromWallet, .debtRepaidToBank, .debtWrittenOff])
        if event == .debtRepaidFromWallet {
            try await fillWallet(of: person, to: amount)
            site.settleDebt(amount, of: person, as: event)
            return try await post("/v1/associates/me/repayments", "{\(money)}", as: person)
        }
        site.settleDebt(amount, of: person, as: event)
        let path = "/v1/users/\(person.user.id)/debt/\(event == .debtWrittenOff ? "write-off" : "repayment")"
        try await post(path, #"{\#(money), "earnings": true, "reason": "As agreed"}"#)
    }
}
