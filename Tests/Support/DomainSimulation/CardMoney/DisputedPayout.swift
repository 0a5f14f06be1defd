import Domain
import DomainHarness
import KVStore
import PaymentSandbox
import Simulation

/// A bank disputes a gift between the approval and the payment of its payout. Independent steps rarely do that, because
/// the other events are often in debt, so this uses a new event. ``CardMoneyAudit`` checks the payout and the debt.
struct DisputedPayout: Sendable {
    let donor: UserID
    let amount: Int64
    let staff: EventStaff
    let sandbox: SandboxWorld
    let client: CardMoneyClient

    /// - Returns: The new event.
    func run() async throws -> EventID? {
        let created = try await client.create("appeal") { node, key, respond in
            let details = EventDetails(name: "Appeal")
            let draft = Events.Draft(owner: EventStaff.organizer, currency: PaymentNode.currency, details: details)
            return try await node.events.make(draft, once: key) { respond($0.id.rawValue) }
        }
        guard let event = created.map({ EventID($0) }) else { return nil }
        guard let intent = try await give(to: event) else { return event }
        // Money is payable only once its fee is known.
        try await staff.reconcile("appeal")
        try await staff.payOutGifts(of: event, "appeal-payout") {
            guard let dispute = sandbox.dispute(intent) else { return }
            try await client.attempt("the dispute of the appeal") { try await $0.disputes.heard(ofDispute: dispute) }
            // Leave time for the job that checks the event's payouts.
            try await client.cluster.sleep(.seconds(5))
        }
        return event
    }

    /// Returns the gateway's id of the gift's payment.
    private func give(to event: EventID) async throws -> String? {
        let parts = [Gift.Allocation(event: event, amount: amount)]
        let gift = Gift(donor: donor, allocations: parts, currency: PaymentNode.currency)
        let given = try await client.send("gifts", "appeal-gift", as: donor) { node, key, respond in
            let source = CardSource.token(SandboxCard.ok.rawValue, returnURL: nil)
            return try await node.donations.give(gift, by: source, once: key) { respond($0.id.rawValue) }
        }
        guard let given else { return nil }
        let intent = try await client.attempt("the payment of the appeal") { node -> String? in
            let snapshot = try await node.database.snapshot()
            guard let id = try await snapshot.donation(DonationID(given), of: donor)?.record.payment else { return nil }
            return try await snapshot.payment(id, of: donor)?.record.intent
        }
        return intent ?? nil
    }
}
