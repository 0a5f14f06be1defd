import Domain
import HTTPTypes

@testable import APITestSupport

/// Visits whose steps reach the site late or never. No timer ends them, and a manager states how long they took.
extension ModelRun {
    /// The default of a service's `maximumMinutes`.
    private static let maximumMinutes = 480

    /// The associate taps nothing after the acceptance, the arrival or the start.
    func missTaps(of order: ModelOrder) async throws {
        let alert: ModelEvent = pick([.late, .notStarted, .overrun])
        if alert != .late { try await arrive(at: order) }
        if alert == .overrun { try await start(order) }
        site.announce(alert, order.request)
        try await pass(days: 2)
        let isProven = alert == .overrun || order.requester == nil || site.isTrusted(order.seller)
        if alert == .notStarted, dice.oneIn(2) { try await interrupt(order) } else { site.events.insert(.finished) }
        try await billRealLength(of: order, in: 1...(isProven ? Self.maximumMinutes : Self.expectedMinutes))
    }

    /// The requester cancels, or the associate is dismissed, before a manager has finished the order.
    private func interrupt(_ order: ModelOrder) async throws {
        let canceller = dice.oneIn(2) ? order.requester : nil
        let actor = canceller ?? pick(order.seller.managers)
        site.announce(.interrupted, order.request, by: actor)
        site.announce(.lengthUnknown, order.request, by: actor)
        if order.request.isBooking { site.announce(.bookingCancelled, order.request, by: actor) }
        if let canceller { return try await post(order.request.path + "/cancel", as: canceller) }
        order.seller.associates.removeAll { $0 === order.associate }
        site.announce(.dismissed, to: order.associate, of: order.seller)
        try await send(.delete, "\(order.seller.path)/associates/\(order.associate.user.id)", as: actor)
        try await settle(seconds: 1)
    }

    /// The signal returns when the work is done, so the start, and sometimes the arrival too, come just before the stop.
    func delayTaps(of order: ModelOrder) async throws {
        let minutes = dice.number(in: 35...55)
        // Any other seller can bill only from the arrival that Gala has received.
        let isArrivalLate = dice.oneIn(2) && (order.requester == nil || site.isTrusted(order.seller))
        if !isArrivalLate { try await arrive(at: order) }
        site.announce(isArrivalLate ? .late : .notStarted, order.request)
        try await settle(seconds: minutes * 60 - 40)
        if isArrivalLate { try await arrive(at: order) }
        try await start(order)
        try await settle(seconds: 10)
        try await stop(order, minutes: 1)
        let seen = order.bill?.total ?? 0
        site.events.insert(.raised)
        try await billRealLength(of: order, in: 2...minutes)

        // Neither a repeated stop nor a payment of the earlier bill undoes the correction.
        try await post(order.path + "/stop", #"{"at": "\#(now)"}"#, as: order.associate)
        guard let requester = order.requester, order.bill?.total ?? 0 > seen else { return }
        let payment = #"{"source": {"type": "wallet"}, "maxTotal": \#(seen)}"#
        try await send(.post, order.path + "/payment", payment, as: requester, refusedWith: ["bill-changed"])
    }

    private func billRealLength(of order: ModelOrder, in range: ClosedRange<Int>) async throws {
        let manager = pick(order.seller.managers)
        let body = { (minutes: Int) in #"{"minutes": \#(minutes), "reason": "No signal"}"# }
        try await send(
            .post,
            order.path + "/correct",
            body(range.upperBound + 1),
            as: manager,
            refusedWith: ["invalid"]
        )
        let minutes = pick([range.upperBound, dice.number(in: range)])
        site.bill(order, gross: order.seller.prices.gross(minutes: minutes))
        try await post(order.path + "/correct", body(minutes), as: manager)
    }
}
