import Domain
import HTTPTypes

@testable import APITestSupport

extension ModelRun {
    private static let bookingDays = 2

    /// Takes one request from its entry to the end of the work.
    func visit() async throws {
        // All positions expire, and the associate of an unpaid order is released.
        for order in site.orders where order.status == .unpaid { order.isOverdue = true }
        try await settle(seconds: 301)
        let seller = site.sellers[dice.oneIn(4) ? 1 : 0]
        if seller.associates.isEmpty { try await engageAssociate(for: seller) }
        guard let request = try await enterRequest(to: seller) else { return }
        let id = try await request.isBooking ? assign(request) : acceptOffer(of: request)
        let order = ModelOrder(id: id, request)
        site.orders.append(order)
        try await serve(order)
        if order.status == .unpaid, !dice.oneIn(3) { try await pay(order) }
    }

    /// Returns nil if the requester has an overdue bill.
    private func enterRequest(to seller: ModelSeller) async throws -> ModelRequest? {
        let requester = dice.oneIn(8) ? nil : pick(requesters)
        let (author, associate) = (requester ?? pick(seller.managers), pick(seller.associates))
        let (hasPromo, isBooking) = (requester != nil && dice.oneIn(3), dice.oneIn(5))
        var members = [#""serviceId": "\#(seller.service)""#, #""place": \#(DispatchAPI.place)"#, #""minutes": 60"#]
        if requester == nil {
            members.append(#""callerName": "A caller""#)
            site.events.insert(.caller)
        }
        if hasPromo { members.append(#""promoCode": "SPRING""#) }
        if isBooking {
            members.append(#""startsAt": "\#(now.advanced(by: .seconds(Self.bookingDays * 86_400 + 600)))""#)
        }
        let (path, body) = ("/v1/dispatch/requests", "{\(members.joined(separator: ", "))}")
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
            isBooking: isBooking
        )
        site.announce(isBooking ? .booked : .offered, request, by: author)
        try await settle()
        return request
    }

    /// Returns the order's id.
    private func acceptOffer(of request: ModelRequest) async throws -> String {
        site.announce(.accepted, request)
        let id = try await create(api.offer(to: request.associate.user) + "/accept", as: request.associate)
        try await settle()
        return id
    }

    /// Offers a booking by hand, waits until ten minutes before its start, and returns the order's id.
    private func assign(_ request: ModelRequest) async throws -> String {
        let (associate, path) = (request.associate, "/v1/associates/me/assignments/\(request.id)")
        try await offerByHand(request)
        if dice.oneIn(3) {
            site.announce(.assignmentDeclined, request)
            try await send(.delete, path, as: associate)
            try await settle()
            try await offerByHand(request)
        }
        site.announce(.assignmentConfirmed, request)
        try await post(path + "/accept", as: associate)
        site.announce(.assignmentDue, request)
        site.announce(.accepted, request)
        try await pass(days: Self.bookingDays)
        return try await send(.get, request.path, as: request.seller.owner)["orderId"].string ?? ""
    }

    private func offerByHand(_ request: ModelRequest) async throws {
        site.announce(.assigned, request)
        let body = #"{"associateId": "\#(request.associate.user.id)"}"#
        try await send(.put, request.path + "/assignment", body, as: pick(request.seller.managers))
        try await settle()
    }
}
