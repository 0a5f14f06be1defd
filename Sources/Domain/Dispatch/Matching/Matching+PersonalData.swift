import DomainAccounts
import DomainCore
import DomainPositions
import KVStore

/// A user's data are their requests, their engagements, shift and offers, and the services of their personal
/// organization.
extension MatchingPart {
    static let personalData: [PersonalDataPart] = [
        .export("dispatchRequests", exportRequests),
        .export("associate", at: MatchingKeys.associate) { (associate: Associate) in
            ["online": .init(associate.isOnline), "lastOrderAt": .init(associate.lastOrderAt)]
        },
        .export("engagements", under: MatchingKeys.engagements(of:)) { (engagement: Engagement) in
            [
                "organizationId": .init(engagement.organization), "skills": texts(engagement.skills),
                "zones": engagement.zones.map(texts) ?? .null, "createdAt": .init(engagement.createdAt),
                "consent": .text(engagement.namedUser.consent.rawValue),
            ]
        },
        .export("leftOrganizations", under: MatchingKeys.refusals(by:)) { (entry: MatchingEntry) in
            ["organizationId": .init(OrganizationID(entry.id))]
        },
        .export("dispatchOffers", under: MatchingKeys.offers(to:)) { (offer: DispatchOffer) in
            [
                "id": .init(offer.id), "status": .text(offer.status.name), "serviceId": .init(offer.service),
                "zone": .text(offer.zone), "distanceMeters": .integer(Int64(offer.distanceMeters)),
                "orderId": .init(offer.order), "createdAt": .init(offer.createdAt),
            ]
        },
        .each("dispatch-requests", under: MatchingKeys.requests(by:), eraseRequest),
        .each("engagements", under: MatchingKeys.engagements(of:)) { (stored: Stored<Engagement>, context) in
            try await dismiss(stored.record.user, from: stored.record.organization, context)
        },
        .each("own-associates", under: ownAssociates) { (entry: Stored<MatchingEntry>, context) in
            try await dismiss(UserID(entry.record.id), from: .personal(context.user), context)
        },
        .each("own-services", under: ownServices, eraseService),
        .each("refusals", under: MatchingKeys.refusals(by:)) { (entry: Stored<MatchingEntry>, context) in
            context.delete(MatchingKeys.refusals(by: context.user).appending(entry.record.id))
        },
        .delete(under: MatchingKeys.offers(to:)),
        .delete(under: MatchingKeys.associate),
    ]

    @Sendable private static func ownAssociates(_ user: UserID) -> DomainKey {
        MatchingKeys.associates(of: .personal(user))
    }

    @Sendable private static func ownServices(_ user: UserID) -> DomainKey {
        MatchingKeys.services(of: .personal(user))
    }

    private static func texts(_ values: [String]) -> ExportValue { .list(values.map(ExportValue.text)) }

    @Sendable private static func exportRequests(_ context: ExportContext) async throws -> ([ExportValue], [UInt8]?) {
        let list = MatchingKeys.requests(by: context.user)
        let page = try await context.snapshot.page(DispatchRequest.ofUser, under: list, context.page)
        return (page.items.map { row($0.record) }, page.next)
    }

    private static func row(_ request: DispatchRequest) -> ExportValue {
        let details = request.details
        let place = details.place.map { ExportValue($0) }
        let minutes: Int64? = details.minutes.map { Int64($0) }
        return [
            "id": ExportValue(request.id), "status": .text(request.status.name),
            "serviceId": ExportValue(request.terms.service), "place": place ?? .null,
            "address": ExportValue(details.address), "startsAt": ExportValue(details.startsAt),
            "minutes": ExportValue(minutes), "skills": texts(details.skills), "eventId": ExportValue(details.event),
            "recipient": ExportValue(details.recipient), "note": ExportValue(details.note),
            "promoCode": ExportValue(details.promoCode), "orderId": ExportValue(request.order),
            "contactPhone": ExportValue(details.contactPhone), "createdAt": ExportValue(request.createdAt),
        ]
    }

    /// Takes a commit of its own, because cancelling a request also changes its offer, associate and promo code.
    @Sendable private static func eraseRequest(
        _ entry: Stored<MatchingEntry>,
        _ context: inout ErasureContext
    )
        async throws
    {
        _ = try await context.registry.services.database.transact { txn in
            var editor = try await DispatchRequestEditor(DispatchRequestID(entry.record.id), in: txn)
            if editor.request.isOpen { try await editor.cancel() }
            editor.erase()
            try await editor.save()
        }
    }

    /// An open offer belongs to one of the engagements, so none is left after the last.
    private static func dismiss(
        _ user: UserID,
        from organization: OrganizationID,
        _ context: ErasureContext
    ) async throws {
        _ = try await context.registry.services.database.transact { txn in
            try await Associates.dismiss(user, from: organization, by: user == context.user ? user : nil, in: txn)
        }
    }

    /// The record stays, because idempotency records refer to it. Without zones, it takes no requests. A
    /// sweep cancels its bookings.
    @Sendable private static func eraseService(
        _ entry: Stored<MatchingEntry>,
        _ context: inout ErasureContext
    )
        async throws
    {
        guard let stored = try await context.snapshot.dispatchService(DispatchServiceID(entry.record.id)),
            !stored.record.details.zones.isEmpty
        else { return }
        _ = try await context.registry.services.database.transact { txn in
            try await txn.sweepRights(of: .organization(stored.record.organization), at: txn.now())
        }
        var service = stored.record
        service.details = .init(name: "[erased]", zones: [], terms: service.details.terms)
        context.replace(stored, with: service)
    }
}
