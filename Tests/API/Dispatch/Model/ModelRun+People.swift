import HTTPTypes

@testable import APITestSupport

extension ModelRun {
    var departureSteps: [Step] {
        let associates = site.sellers.flatMap { seller in seller.associates.map { (seller, $0) } }
        let parties = site.orders.flatMap { [$0.requester, $0.associate] }.compactMap(\.self)
        return [
            step(1, associates) { seller, associate in try await self.endEngagement(of: associate, with: seller) },
            step(1, site.sellers.filter { $0.managers.count > 1 && site.orders.count > 3 }, removeManager),
            step(1, parties.filter { !$0.isErased }, erase),
        ]
    }

    func signUp(_ role: String) async throws -> ModelPerson {
        let person = ModelPerson(try await api.client.user("\(role)\(site.people.count)"))
        site.people.append(person)
        person.notices = [.init(kind: "welcome", amount: nil)]
        return person
    }

    func engageAssociate(for seller: ModelSeller) async throws {
        let associate = try await signUp("associate")
        seller.associates.append(associate)
        site.announce(.engaged, to: associate)
        try await send(.put, "\(seller.path)/associates/\(associate.user.id)", "{}", as: seller.owner)
        try await settle()
        try await send(.put, "/v1/associates/me/shift", #"{"online": true}"#, as: associate)
    }

    func endEngagement(
        of associate: ModelPerson,
        with seller: ModelSeller,
        ending order: ModelOrder? = nil
    ) async throws {
        let actor = pick([associate, pick(seller.managers)])
        seller.associates.removeAll { $0 === associate }
        if let order {
            if order.status == .cancelled { site.announce(.reassigned, order.request, by: actor) }
            site.announceEnd(of: order, by: actor)
        }
        site.announce(actor === associate ? .left : .dismissed, to: associate, of: seller)
        try await send(.delete, "\(seller.path)/associates/\(associate.user.id)", as: actor)
        try await settle(seconds: 1)
    }

    private func removeManager(of seller: ModelSeller) async throws {
        let manager = seller.managers.removeLast()
        site.events.insert(.managerRemoved)
        try await send(.delete, "\(seller.path)/members/\(manager.user.id)", as: manager)
        try await settle()
    }

    private func erase(_ person: ModelPerson) async throws {
        let path = "/v1/users/\(person.user.id)"
        guard site.canErase(person) else {
            try await send(
                .delete,
                path,
                refusedWith: ["open-orders", "open-payment", "balance-remains", "debt-remains"]
            )
            return
        }
        person.isErased = true
        site.events.insert(.erased)
        for seller in site.sellers where seller.engages(person) {
            seller.associates.removeAll { $0 === person }
            site.announce(.left, to: person, of: seller)
        }
        if let index = requesters.firstIndex(where: { $0 === person }) {
            requesters[index] = try await signUp("requester")
        }
        try await send(.delete, path)
        try await settle(seconds: 60)
    }
}
