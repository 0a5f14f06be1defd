import Domain
import HTTPTypes

@testable import APISiteServices
@testable import APITestSupport

extension ModelRun {
    /// Creates two sellers. The first has two managers, and may become the site's charity.
    func open() async throws {
        let commission = pick([1_500, 1_500, 3_333, 0])
        try await api.client.configure("dispatch.commissionBasisPoints", "\(commission)")
        try await api.client.configure("dispatch.debtLimit", "1000000")

        let mia = ModelPerson(api.mia)
        let rita = ModelPerson(api.rita)
        let alan = ModelPerson(api.alan)
        site.people = [mia, rita, alan]
        requesters = [rita, try await signUp("requester")]
        let manager = try await signUp("manager")
        let id = String(api.organization.dropFirst("/v1/organizations/".count))
        let first = try await addSeller(id, owner: mia, commission: commission)
        first.associates = [alan]
        first.managers.append(manager)
        try await send(.put, "\(first.path)/members/\(manager.user.id)", #"{"role": "manager"}"#, as: mia)
        try await send(
            .post,
            "/v1/users/me/invitations/accept",
            #"{"kind": "membership", "id": "\#(id)"}"#,
            as: manager
        )
        let other = try await create("/v1/organizations", #"{"name": "Odd Jobs"}"#, as: manager)
        try await addSeller(other, owner: manager, commission: commission)

        try await runJobsInBusyHomes()
        for person in site.people {
            _ = try await newNotices(of: person)
            person.notices = []
        }
    }

    @discardableResult
    private func addSeller(_ id: String, owner: ModelPerson, commission: Int) async throws -> ModelSeller {
        let prices = ModelPrices(
            baseFee: dice.number(in: 900...6_000),
            minuteFee: dice.number(in: 0...150),
            cancelFee: dice.number(in: 300...900),
            taxBasisPoints: pick([810, 2_000, dice.number(in: 0...3_000)]),
            commissionBasisPoints: commission
        )
        let body = """
            {"name": "Cheer", "currency": "USD", "zones": \(DispatchScene.zones), "baseFee": \(prices.baseFee), \
            "minuteFee": \(prices.minuteFee), "cancelFee": \(prices.cancelFee), \
            "taxBasisPoints": \(prices.taxBasisPoints)}
            """
        let service = try await create("/v1/organizations/\(id)/services", body, as: owner)
        let promo = """
            {"code": "SPRING\(id)", "organizationId": "\(id)", "currency": "USD", \
            "percentOff": \(ModelPrices.percentOff), "maxDiscount": \(ModelPrices.maxDiscount), "budget": 1000000}
            """
        try await send(.post, "/v1/dispatch/promo-codes", promo)
        let seller = ModelSeller(id: id, service: service, prices: prices, owner: owner)
        site.sellers.append(seller)
        return seller
    }

    func giveSiteToCharity() async throws {
        note("the site becomes the charity's")
        site.charity = site.sellers[0]
        try await api.client.configure("site.organization", "\"\(site.sellers[0].id)\"")
    }

    /// Goes to a later month, sometimes past the archiving of orders, and closes the earlier one.
    func closeMonth() async throws {
        let month = site.month
        let seller = site.sellers[0]
        try await pass(days: pick([35, 100]))
        try await post(seller.path + "/closed-months", #"{"month": "\#(month)"}"#, as: seller.owner)
        let path = "\(seller.path)/books.csv?from=\(month)-01"
        closedMonths[path] = try await api.get(path, as: seller.owner.user).text
        site.events.insert(.monthClosed)
    }
}
