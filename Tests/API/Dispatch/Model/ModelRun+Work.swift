import HTTPTypes

@testable import APITestSupport

extension ModelRun {
    /// Takes an accepted order to one of its endings.
    func serve(_ order: ModelOrder) async throws {
        if dice.oneIn(9) { return try await loseAssociate(of: order) }
        if dice.oneIn(order.request.isBooking ? 5 : 14) { return try await cancel(order, hasArrived: false) }
        if dice.oneIn(4) { return try await dice.oneIn(2) ? missTaps(of: order) : delayTaps(of: order) }
        try await arrive(at: order)
        if dice.oneIn(8) { return try await cancel(order, hasArrived: true) }
        if dice.oneIn(12) { return try await reportNoShow(of: order) }
        try await start(order)
        let minutes = dice.number(in: 1...30)
        try await settle(seconds: minutes * 60 - 30)
        guard dice.oneIn(12) else { return try await stop(order, minutes: minutes) }
        site.events.insert(.leftDuringWork)
        site.bill(order, gross: order.seller.prices.gross(minutes: minutes))
        try await endEngagement(of: order.associate, with: order.seller, ending: order)
    }

    func arrive(at order: ModelOrder) async throws {
        site.announce(.arrived, order.request)
        try api.move(order.associate.user, to: 50)
        try await post(order.path + "/arrive", as: order.associate)
    }

    func start(_ order: ModelOrder) async throws {
        let manager = pick(order.seller.managers)
        let code = try await send(.get, order.path, as: order.requester ?? manager)["code"].string ?? ""
        site.announce(.started, order.request)
        let starter = order.requester == nil ? manager : order.associate
        try await post(order.path + "/start", #"{"code": "\#(code)"}"#, as: starter)
    }

    func stop(_ order: ModelOrder, minutes: Int) async throws {
        let manager = pick(order.seller.managers)
        let actor = pick([order.associate, order.requester ?? manager, manager])
        site.bill(order, gross: order.seller.prices.gross(minutes: minutes))
        site.announceEnd(of: order, by: actor)
        try await post(order.path + "/stop", as: actor)
    }

    private func cancel(_ order: ModelOrder, hasArrived: Bool) async throws {
        let manager = pick(order.seller.managers)
        let actor = dice.oneIn(3) ? manager : order.requester ?? manager
        if hasArrived, actor === order.requester {
            site.announce(.cancelledWithFee, order.request)
            chargeFee(for: order)
        } else {
            order.status = .cancelled
            site.announce(.cancelled, order.request, by: actor)
        }
        if order.request.isBooking { site.announce(.bookingCancelled, order.request, by: actor) }
        try await post(order.request.path + "/cancel", as: actor)
    }

    private func reportNoShow(of order: ModelOrder) async throws {
        site.announce(.notStarted, order.request)
        try await settle(seconds: 1_700)
        site.announce(.noShow, order.request)
        chargeFee(for: order)
        try api.move(order.associate.user, to: 50)
        try await post(order.path + "/no-show", as: order.associate)
    }

    private func chargeFee(for order: ModelOrder) {
        order.isFee = true
        site.bill(order, gross: order.seller.prices.cancelFee)
    }

    /// The request searches again, and finds nobody.
    private func loseAssociate(of order: ModelOrder) async throws {
        order.status = .cancelled
        switch dice.number(in: 1...3) {
        case 1:
            site.announce(.givenBack, order.request)
            site.announceEnd(of: order, by: order.associate)
            try await post(order.path + "/cancel", as: order.associate)
        case 2:
            let manager = pick(order.seller.managers)
            site.announce(.reassigned, order.request)
            site.announceEnd(of: order, by: manager)
            try await post(order.path + "/reassign", as: manager)
        default: try await endEngagement(of: order.associate, with: order.seller, ending: order)
        }
        site.announce(.unserved, order.request)
        try await settle(seconds: 601)
    }
}
