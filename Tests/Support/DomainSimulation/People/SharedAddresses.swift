import Domain
import DomainHarness
import KVStore
import PaymentSandbox
import Simulation

/// Guests, strangers who type their addresses, and accounts that confirm them.
///
/// A story ends early if the outcome of one of its requests is unknown.
struct SharedAddresses: Sendable {
    let requests: PeopleClient

    private var client: CardMoneyClient { requests.world.client }
    private var cluster: SimulatedCluster<PaymentNode> { client.cluster }

    func run() async throws {
        guard let event = try await requests.createEvent(of: ScenarioWorld.organizer) else { return }
        try await claimAndChangeAddress(event)
        try await chargeBackUnderAnothersAddress(event)
        try await eraseDuringCheckout(event)
    }

    private func visit(_ address: String) async throws -> GuestPass? {
        try await client.attempt("a visit") {
            try await $0.registry[GuestVisits.self].begin(.init(name: "Vera", email: address))
        }
    }

    private func give(
        to event: PeopleClient.OwnedEvent,
        with pass: GuestPass,
        _ source: CardSource
    ) async throws -> DonationID? {
        try await requests.give(to: event, by: pass.user, from: source, as: pass.mark)
    }

    private func expect(_ rule: String, _ holds: @escaping @Sendable (PaymentNode) async throws -> Bool) async throws {
        guard let result = try await client.attempt(rule, holds) else { return }
        cluster.count("checks of guests")
        if !result { cluster.fail("not true: \(rule)") }
    }

    // MARK: Stories

    private func claimAndChangeAddress(_ event: PeopleClient.OwnedEvent) async throws {
        let user = try await requests.signUp()
        let address = "user\(user)@example.org"
        guard let pass = try await visit(address), let gift = try await give(to: event, with: pass, .card(.ok)) else {
            return
        }
        let listed: @Sendable (PaymentNode) async throws -> [DonationID] = {
            try await $0.donations.history(of: user, PageRequest()).items.map(\.record.id)
        }
        try await expect("an account sees nothing of an unconfirmed address") { try await listed($0).isEmpty }
        let changed = try await client.attempt("a change of address") { node in
            let accounts = Accounts(node.registry.services, secrets: requests.world.outside)
            try await accounts.confirm(FoldedAddress(address), of: user)
            return try await accounts.update(user, ifVersion: accounts.user(user).version) {
                $0.email = "new-" + address
            }
        }
        guard changed != nil, let later = try await visit(address) else { return }
        _ = try await give(to: event, with: later, .card(.ok))
        cluster.count("claims")
        try await expect("an account keeps exactly what it has claimed") { try await listed($0) == [gift] }
    }

    private func chargeBackUnderAnothersAddress(_ event: PeopleClient.OwnedEvent) async throws {
        guard let owner = try await visit("vera@example.org"), let stranger = try await visit("vera@example.org"),
            let owed = try await give(to: event, with: owner, .card(.refundFails))
        else { return }
        try await expect("a visit opens only its own gifts") {
            try await !$0.database.snapshot().opens(stranger, GuestObject(.donation, owed.rawValue))
        }
        guard try await requests.refund(owed, of: event), try await requests.awaitRefund(to: owner.user),
            let gift = try await give(to: event, with: stranger, .card(.ok)), try await requests.refund(gift, of: event)
        else { return }
        let payments = try await client.attempt("the payments") {
            try await $0.payments.history(of: owner.user, PageRequest()).items
        }
        guard let intent = payments?.first(where: { $0.record.purpose.id == gift.rawValue })?.record.intent,
            let dispute = requests.sandbox.dispute(intent, amount: PeopleClient.amount)
        else { return }
        cluster.count("chargebacks of strangers")
        try await expect("a stranger's chargeback leaves what a guest is owed") { node in
            try await node.disputes.heard(ofDispute: dispute)
            return try await node.database.snapshot().balance(of: .wallet(owner.user), PaymentNode.currency)
                == PeopleClient.amount
        }
    }

    private func eraseDuringCheckout(_ event: PeopleClient.OwnedEvent) async throws {
        guard let pass = try await visit("gia@example.org"),
            try await give(to: event, with: pass, .checkout(returnURL: "https://gala.example/back")) != nil
        else { return }
        try await expect("an erased guest has no open payment") { node in
            _ = try await node.registry[PersonalData.self].beginErasure(of: pass.user, by: pass.user)
            return try await node.payments.history(of: pass.user, PageRequest()).items.allSatisfy {
                $0.record.status != .processing
            }
        }
    }
}
