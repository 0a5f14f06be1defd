extension ModelSite {
    /// Notifies the parties of a request or its order, except the one who caused the event.
    func announce(_ event: ModelEvent, _ request: ModelRequest, by actor: ModelPerson? = nil, amount: Int? = nil) {
        let parties: [(ModelEvent.Role, ModelPerson?)] = [
            (.requester, request.requester), (.associate, request.associate),
        ]
        notify(event, parties, managers: request.seller.managers, by: actor, amount: amount)
    }

    /// Notifies the managers that an order was stopped or has lost its associate, if its client is a caller.
    func announceEnd(of order: ModelOrder, by actor: ModelPerson) {
        if order.requester == nil { announce(.callerOrderEnded, order.request, by: actor) }
    }

    /// Notifies of an associate's balance or engagement.
    func announce(_ event: ModelEvent, to associate: ModelPerson, of seller: ModelSeller? = nil, amount: Int? = nil) {
        notify(event, [(.associate, associate)], managers: seller?.managers ?? [], by: nil, amount: amount)
    }

    /// A person with two roles gets the notice of the first.
    private func notify(
        _ event: ModelEvent,
        _ parties: [(ModelEvent.Role, ModelPerson?)],
        managers: [ModelPerson],
        by actor: ModelPerson?,
        amount: Int?
    ) {
        events.insert(event)
        var notified: Set<String> = []
        for case (let role, let person?) in parties + managers.map({ (.managers, $0) }) {
            guard let kind = event.notices[role], person !== actor, !person.isErased else { continue }
            if notified.insert(person.name).inserted { person.notices.append(.init(kind: kind, amount: amount)) }
        }
    }
}
