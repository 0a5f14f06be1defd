import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

/// Correct, Bounced and Refund.
extension Clerk {
    func correct(_ index: Int, to new: Payment) async throws {
        let old = try require(entries[index]).payment
        if new.order != old.order, old.bouncedOn != nil {
            // Only a payment that has not bounced can move to an order.
            var received = old
            received.bouncedOn = nil
            return try await correct(index, to: received)
        }
        var body: [String: Any] = [:]
        if new.amount != old.amount { body["amount"] = new.amount }
        if new.day != old.day { body["date"] = new.day.description }
        if new.refunds != old.refunds { body["refunds"] = new.refunds.map { Self.body(of: $0, for: new) } }
        if new.bouncedOn != old.bouncedOn {
            body["status"] = new.bouncedOn == nil ? "received" : "bounced"
            body["bouncedOn"] = new.bouncedOn?.description
        }
        if new.payer != old.payer {
            body["contactId"] = try await donorID(new.payer)
            entries[index]?.hasLostDonor = false
        }
        if new.purpose != old.purpose, let order = new.order {
            body["reservationId"] = dinner.orders[order].id
        } else if new.cause != old.cause {
            body["eventId"] = id(of: new.cause)
        }
        try await change(index, "correct", body)
        entries[index]?.payment = new
    }

    func bounce(_ index: Int, on day: CalendarDate) async throws {
        try await change(index, "bounce", ["date": day.description])
        entries[index]?.payment.bouncedOn = day
    }

    func refund(_ index: Int, _ refund: ModelCharity.Refund) async throws {
        try await change(index, "refunds", Self.body(of: refund, for: charity.payments[index]))
        entries[index]?.payment.refunds.append(refund)
    }

    func remove(_ entry: Entry) async throws {
        try await send(.post, "/offline-payments/\(entry.id)/correct", ["status": "removed"])
    }

    private func change(_ index: Int, _ verb: String, _ body: [String: Any]) async throws {
        let id = try require(entries[index]).id
        let changed = try await send(.post, "/offline-payments/\(id)/\(verb)", body)
        entries[index]?.id = changed["id"].plain
        // An undo follows a gift to another cause.
        if Array(body.keys) != ["eventId"] { entries[index]?.isOnlyImported = false }
    }

    private static func body(of refund: ModelCharity.Refund, for payment: Payment) -> [String: Any] {
        var body: [String: Any] = [
            "amount": refund.amount, "date": refund.day.description, "from": refund.isFromHand ? "hand" : "bank",
        ]
        if payment.order != nil { body["dueAgain"] = refund.isDueAgain }
        return body
    }
}
