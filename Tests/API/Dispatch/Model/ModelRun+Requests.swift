import Domain
import HTTPTypes

@testable import APITestSupport

extension ModelRun {
    static let expectedMinutes = 60
    private static let bookingDays = 2

    /// Takes one request from its entry to the end of the work.
    func visit() async throws {
        // All positions expire, and the associate of an unpaid order is released.
        for order in site.orders where order.status == .unpaid { order.isOverdue = true }
        try await settle(seconds: 301)
        let seller = site.sellers[dice.oneIn(4) ? 1 : 0]
        if seller.associates.isEmpty { try await engageAssociate(for: seller) }
        guard let order = try await dice.oneIn(8) ? overlapBooking(of: seller) : takeRequest(to: seller) else { return }
        try await serve(order)
        if order.status == .unpaid, !dice.oneIn(3) { try await pay(order) }
    }

    private func takeRequest(to seller: ModelSeller) async throws -> ModelOrder? {
        let seconds = dice.oneIn(5) ? Self.bookingDays * 86_400 + 600 : nil
        guard let request = try await enterRequest(to: seller, by: pickClient(), startsIn: seconds) else { return nil }
        if request.isBooking {
            try await assign(request)
            site.announce(.assignmentDue, request)
            site.announce(.accepted, request)
            try await pass(days: Self.bookingDays)
        } else {
            site.announce(.offered, request)
            try await settle()
            site.announce(.accepted, request)
            try await post(api.offer(to: request.associate.user) + "/accept", as: request.associate)
        }
        return try await order(of: request)
    }

    /// An associate has a booking in 45 minutes, so the search skips them for an hour's work. A manager gives it to them
    /// all the same, and the booking waits for its end.
    private func overlapBooking(of seller: ModelSeller) async throws -> ModelOrder? {
        guard let booking = try await enterRequest(to: seller, by: pickClient(), startsIn: 45 * 60) else { return nil }
        try await assign(booking)
        guard let request = try await enterRequest(to: seller, by: nil, startsIn: nil) else { return nil }
        try await settle(seconds: 2)
        try await offerByHand(request)
        try await post(request.assignmentPath + "/accept", as: request.associate)
        let first = try await order(of: request)
        try await arrive(at: first)
        try await start(first)
        let minutes = dice.number(in: 31...38)
        site.announce(.bookingDelayed, booking)
        try await settle(seconds: minutes * 60 - 30)
        try await stop(first, minutes: minutes)
        first.isOverdue = true
        site.announce(.assignmentDue, booking)
        site.announce(.accepted, booking)
        try await settle(seconds: 301)
        return try await order(of: booking)
    }

    /// Returns nil for a caller.
    private func pickClient() -> ModelPerson? { dice.oneIn(8) ? nil : pick(requesters) }

    private func order(of request: ModelRequest) async throws -> ModelOrder {
        let id = try await send(.get, request.path, as: request.seller.owner)["orderId"].string ?? ""
        let order = ModelOrder(id: id, request)
        site.orders.append(order)
        return order
    }

    /// Returns nil if the requester has an overdue bill.
    private func enterRequest(
        to seller: ModelSeller,
        by requester: ModelPerson?,
        startsIn seconds: Int?
    ) async throws -> ModelRequest? {
        let author = requester ?? pick(seller.managers)
        let associate = pick(seller.associates)
        let hasPromo = requester != nil && dice.oneIn(3)
        var members = [#""serviceId": "\#(seller.service)""#, #""place": \#(DispatchScene.place)"#]
        members.append(#""minutes": \#(Self.expectedMinutes)"#)
        if requester == nil {
            members.append(#""callerName": "A caller""#)
            site.events.insert(.caller)
        }
        if hasPromo { members.append(#""promoCode": "SPRING\#(seller.id)""#) }
        if let seconds { members.append(#""startsAt": "\#(now.advanced(by: .seconds(seconds)))""#) }
        let path = "/v1/dispatch/requests"
        let body = "{\(members.joined(separator: ", "))}"
        if let debt = site.orders.first(where: { $0.status == .unpaid && $0.requester === author }) {
            site.events.insert(.refusedForDebt)
            try await send(.post, path, body, as: author, refusedWith: ["unpaid-order"])
            if dice.oneIn(2) { try await pay(debt) }
            return nil
        }
        try api.move(associate.user, to: 50)
        let request = ModelRequest(
            id: try await create(path, body, as: author),
            seller: seller,
            requester: requester,
            associate: associate,
            hasPromo: hasPromo,
            isBooking: seconds != nil
        )
        guard request.isBooking else { return request }
        site.announce(.booked, request, by: author)
        site.announce(.bookingReceived, request)
        try await settle()
        return request
    }

    /// Offers a booking by hand until its associate accepts it.
    private func assign(_ request: ModelRequest) async throws {
        try await offerByHand(request)
        if dice.oneIn(3) {
            site.announce(.assignmentDeclined, request)
            try await send(.delete, request.assignmentPath, as: request.associate)
            try await settle()
            try await offerByHand(request)
        }
        site.announce(.assignmentConfirmed, request)
        try await post(request.assignmentPath + "/accept", as: request.associate)
    }

    private func offerByHand(_ request: ModelRequest) async throws {
        site.announce(.assigned, request)
        let body = #"{"associateId": "\#(request.associate.user.id)"}"#
        try await send(.put, request.path + "/assignment", body, as: pick(request.seller.managers))
        try await settle()
    }
}
