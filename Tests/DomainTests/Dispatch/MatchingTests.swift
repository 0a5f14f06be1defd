import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainDispatch

@Suite struct MatchingTests {
    /// Declines offers until none is left, and returns their recipients.
    private func declineAll(_ request: DispatchRequestID, _ world: DispatchFixture) async throws -> [UserID] {
        var asked: [UserID] = []
        while let user = try await world.asked(request) {
            asked.append(user)
            try await world.decline(user)
        }
        return asked
    }

    private func waitingJobs(_ world: DispatchFixture) throws -> [UInt8] {
        try world.model.contents.compactMap { item in
            guard var key = try? KeyReader(item.key), key.table == .jobs else { return nil }
            _ = try key.number()
            return try key.byte()
        }
    }

    // MARK: Ranking

    @Test func associatesAreAskedByBandThenRatingThenIdleTimeThenID() async throws {
        try await DispatchFixture.run { world in
            let service = try await world.service()
            let recent = try await world.associate("recent", at: 10)
            let earlier = try await world.request(service)
            try await world.accept(recent)
            try await world.cancel(earlier)
            let nextBand = try await world.associate("next", at: 260)
            let poor = try await world.associate("poor", at: 5)
            let first = try await world.associate("first", at: 200)
            let second = try await world.associate("second", at: 20)
            let good = try await world.associate("good", at: 240)
            let ratings = [(poor, 3), (good, 5), (nextBand, 5)].map { user, score in
                var rating = DispatchRating()
                rating.add(score)
                return (key: DispatchRating.key(of: user, as: .associate).bytes, value: rating.encoded)
            }
            for (key, value) in ratings { world.model.damage(key, .bytes(value)) }
            let request = try await world.request(service)
            try await expectEqual(declineAll(request, world), [good, first, second, recent, poor, nextBand])
            let waiting = try await world.read(request)
            expectEqual(waiting.status, .searching)
            expectEqual(waiting.offers, 6)
            // No feedback backs these ratings.
            for (key, _) in ratings { world.model.damage(key, nil) }
        }
    }

    @Test func onlyFreeAndQualifiedAssociatesAreAsked() async throws {
        try await DispatchFixture.run { world in
            let service = try await world.service {
                $0.skills = ["Singing"]
                $0.terms.searchMeters = 1_000
            }
            let all = ["singing", "piano"]
            _ = try await world.associate("unreachable", skills: all)
            try await world.runJobs(after: .seconds(121))
            _ = try await world.associate("unskilled", skills: ["singing"])
            _ = try await world.associate("elsewhere", skills: all, zones: ["Suburbs"])
            _ = try await world.associate("distant", at: 1_010, skills: all)
            let offline = try await world.associate("offline", skills: all)
            _ = try await world.associates.setShift(online: false, of: offline)
            let dismissed = try await world.associate("dismissed", skills: all)
            try await world.associates.dismiss(dismissed, from: world.organization, by: world.mia)
            let requester = try await world.associate("requester", skills: all)
            let fit = try await world.associate("fit", at: 990, skills: all, zones: ["Suburbs", "city"])
            let request = try await world.request(service, by: requester) { $0.skills = ["PIANO"] }
            try await expectEqual(declineAll(request, world), [fit])
        }
    }

    @Test func aDebtAboveTheLimitStopsOffers() async throws {
        try await DispatchFixture.run { world in
            let service = try await world.service()
            let alan = try await world.associate("alan")
            let balance = LedgerKeys.balance(of: .associate(alan), try require(Currency("EUR"))).bytes
            world.model.damage(balance, .counter(-10_001))
            let request = try await world.request(service)
            try await expectNil(world.asked(request))
            world.model.damage(balance, .counter(-10_000))
            try await world.runJobs(after: .seconds(1))
            try await expectEqual(world.asked(request), alan)
            world.model.damage(balance, nil)
        }
    }

    /// More users than one batch are nearer than the associates, and the band of those lies across two batches.
    @Test(arguments: [31, 100]) func aCrowdDoesNotHideAssociates(crowd: Int) async throws {
        try await DispatchFixture.run { world in
            for index in 0..<crowd { try world.move(UserID(9_000_000 + UInt64(index)), to: index) }
            let service = try await world.service()
            let farther = try await world.associate("farther", at: 700)
            let nearer = try await world.associate("nearer", at: 600)
            let last = try await world.associate("last", at: 800)
            try await expectEqual(declineAll(world.request(service), world), [farther, nearer, last])
        }
    }

    /// They are 2 m apart, so the first band has 125 of them.
    @Test func choosingAmongTenThousandReadsOnlyTheNearest() async throws {
        let world = try await DispatchFixture()
        let service = try await world.service { $0.terms.searchMeters = 30_000 }
        let request = try await world.read(world.request(service))
        let search = try require(AssociateSearch(request))
        let users = (0..<10_000).map { UserID(9_000_000 + $0) }
        for start in stride(from: 0, to: users.count, by: 250) {
            _ = try await world.database.transact { txn in
                for user in users[start..<start + 250] {
                    var associate = Associate(user)
                    associate.isOnline = true
                    let engagement = Engagement(user, in: world.organization, skills: [], zones: nil, since: world.now)
                    txn.put(associate, at: MatchingKeys.associate(user))
                    try await txn.save(engagement, replacing: nil)
                }
            }
        }
        for (index, user) in users.enumerated() { try world.move(user, to: 2 * index + 1) }
        var finder = Matcher(world.registry).finder(try await world.database.snapshot())
        try await expectEqual(finder.best(for: search)?.user, users[0])
        expectEqual(finder.readCount, 125)
        for user in users[..<1_000] { finder.take(user) }
        try await expectEqual(finder.best(for: search)?.user, users[1_000])
        expectComparison(finder.readCount, <, 1_000)
    }

    @Test func theOldestWaitingRequestGetsTheNextAssociate() async throws {
        try await DispatchFixture.run { world in
            let service = try await world.service()
            let alan = try await world.associate("alan", at: 15_000)
            let first = try await world.request(service)
            let second = try await world.request(service)
            // The third request is made before any pass has seen Alan move closer.
            try world.move(alan, to: 100)
            let third = try await world.request(service)
            try await expectEqual(world.asked(first), alan)
            try await world.decline(alan)
            try await expectEqual(world.asked(second), alan)
            let berta = try await world.associate("berta")
            try await expectEqual(world.asked(first), berta)
            try await expectNil(world.asked(third))
        }
    }

    @Test func anAssociateOfTwoOrganizationsHasOneOfferOrOrder() async throws {
        try await DispatchFixture.run { world in
            let service = try await world.service()
            let alan = try await world.associate("alan")
            let olga = try await world.user("olga")
            _ = try await world.associates.engage(alan, in: .personal(olga), skills: [], zones: nil, by: olga)
            let details = try await world.dispatchServices.service(service, in: world.organization).record.details
            let other: DispatchService = try await world.result {
                try await world.dispatchServices.create(details, in: .personal(olga), by: olga, once: nil, answer: $0)
            }
            let first = try await world.request(service)
            let second = try await world.request(other.id)
            try await world.accept(alan)
            try await world.runJobs(after: .seconds(1))
            try await expectEqual(world.requests.request(second, for: olga).request.offers, 0)
            try await world.cancel(first)
            try await world.runJobs(after: .seconds(1))
            try await expectEqual(world.associates.status(of: alan).offer?.request, second)
        }
    }

    @Test func concurrentRequestsShareTheAssociates() async throws {
        try await DispatchFixture.run { world in
            let service = try await world.service()
            for name in ["alan", "berta", "carl"] { _ = try await world.associate(name) }
            let requests = try await withThrowingTaskGroup(of: DispatchRequestID.self) { group in
                for _ in 0..<6 { group.addTask { try await world.request(service) } }
                return try await group.reduce(into: []) { $0.append($1) }
            }
            try await world.runJobs(after: .seconds(1))
            var asked: [UserID] = []
            for request in requests { if let user = try await world.asked(request) { asked.append(user) } }
            expectEqual(asked.count, 3)
            expectEqual(Set(asked).count, 3)
        }
    }

    @Test func aUserHasALimitedNumberOfOpenRequests() async throws {
        try await DispatchFixture.run { world in
            let service = try await world.service()
            let first = try await world.request(service)
            for _ in 1..<MatchingLimits.openRequests { _ = try await world.request(service) }
            try await expectEqual(world.refusal { try await world.request(service) }, "too-many-open-requests")
            try await world.cancel(first)
            try await expectNil(world.refusal { try await world.request(service) })
        }
    }

    // MARK: Time

    @Test func threeExpiriesInARowEndTheShift() async throws {
        try await DispatchFixture.run { world in
            let service = try await world.service { $0.terms.offerSeconds = 5 }
            let alan = try await world.associate("alan")
            let berta = try await world.associate("berta", at: 900)
            for (round, answers) in [false, false, true, false, false, false].enumerated() {
                expect(try await world.associates.status(of: alan).isOnline, "round \(round)")
                let request = try await world.request(service)
                if answers { try await world.decline(alan) } else { try await world.runJobs(after: .seconds(6)) }
                try await expectEqual(world.asked(request), berta)
                try await world.cancel(request)
            }
            expect(try await !world.associates.status(of: alan).isOnline)
        }
    }

    @Test func missedOffersGoRoundAgainAfterEverybodyElse() async throws {
        try await DispatchFixture.run { world in
            let service = try await world.service { $0.terms.offerSeconds = 5 }
            let alan = try await world.associate("alan")
            let berta = try await world.associate("berta", at: 900)
            let carl = try await world.associate("carl", at: 2_000)
            let request = try await world.request(service)
            var asked: [UserID] = []
            while let user = try await world.asked(request) {
                asked.append(user)
                if user == carl { try await world.decline(user) } else { try await world.runJobs(after: .seconds(6)) }
            }
            expectEqual(asked, [alan, berta, carl, alan, berta, alan, berta])
        }
    }

    @Test func aSearchEndsOnlyWithoutAnOpenOfferAndThenNothingRuns() async throws {
        try await DispatchFixture.run { world in
            let service = try await world.service { $0.terms.searchSeconds = 10 }
            let alan = try await world.associate("alan")
            _ = try await world.associate("berta", at: 900)
            let unserved = try await world.request(service) { $0.skills = ["juggling"] }
            let late = try await world.request(service)
            for _ in 0..<3 { try await world.runJobs(after: .seconds(1)) }
            try expectEqual(waitingJobs(world).count { $0 == MatchingPass.kind.rawValue }, 1)
            try await world.runJobs(after: .seconds(8))
            try await expectEqual(world.read(unserved).status, .noAssociate)
            try await expectEqual(world.asked(late), alan)
            try await world.decline(alan)
            try await expectEqual(world.read(late).status, .noAssociate)
            try await expectEqual(world.refusal { try await world.cancel(late) }, "illegal-transition")
            try await world.runJobs(after: .seconds(2))
            expect(try waitingJobs(world).allSatisfy { !(210...212).contains($0) })
        }
    }

    @Test func aScheduledRequestSearchesThirtyMinutesBeforeItsStart() async throws {
        try await DispatchFixture.run { world in
            let service = try await world.service()
            let alan = try await world.associate("alan")
            let request = try await world.request(service) { $0.startsAt = world.now.advanced(by: .seconds(7_200)) }
            // This moves the start of the queue's scans forward.
            try await world.runJobs(after: .seconds(5_390))
            try world.move(alan, to: 100)
            try await world.cancel(world.request(service))
            try await expectEqual(world.read(request).status, .scheduled)
            try await world.runJobs(after: .seconds(11))
            try await expectEqual(world.asked(request), alan)
            let past = world.now.advanced(by: .seconds(-3_600))
            try await expectEqual(world.refusal { try await world.request(service) { $0.startsAt = past } }, "invalid")
        }
    }

    // MARK: Races

    @Test(arguments: ["expiry", "cancel", "offline", "dismissal", "decline"])
    func anOfferThatHasEndedCannotBeAccepted(end: String) async throws {
        try await DispatchFixture.run { world in
            let service = try await world.service()
            let alan = try await world.associate("alan")
            let request = try await world.request(service)
            let offer = try await world.offer(to: alan)
            switch end {
            // The timer has not run.
            case "expiry": world.model.advance(by: .seconds(45))
            case "cancel": try await world.cancel(request)
            case "offline": _ = try await world.associates.setShift(online: false, of: alan)
            case "dismissal": try await world.associates.dismiss(alan, from: world.organization, by: world.mia)
            default: try await world.decline(alan)
            }
            try await expectEqual(world.refusal { try await world.accept(alan, offer) }, "illegal-transition")
            let repeated = try await world.refusal { try await world.decline(alan, offer) }
            expectEqual(repeated, end == "offline" || end == "decline" ? nil : "illegal-transition")
            try await expectNil(world.read(request).order)
        }
    }

    @Test func anAcceptanceThatIsRepeatedReturnsItsOrderAndACancellationEndsIt() async throws {
        try await DispatchFixture.run { world in
            let service = try await world.service()
            let alan = try await world.associate("alan")
            let request = try await world.request(service)
            let offer = try await world.offer(to: alan)
            let order = try await world.accept(alan)
            try await expectEqual(world.accept(alan, offer), order)
            try await expectEqual(world.refusal { try await world.decline(alan, offer) }, "illegal-transition")
            try await expectEqual(world.associates.setShift(online: false, of: alan).order?.order, order)
            let cancelled = try await world.cancel(request).request
            expectEqual(cancelled.status, .cancelled)
            expectEqual(cancelled.order, order.id)
            try await expectEqual(world.cancel(request, by: world.mia).request, cancelled)
            try await expectEqual(world.accept(alan, offer).status, .cancelled)
            try await expectNil(world.associates.status(of: alan).order)
        }
    }

    @Test func aNewSearchIncludesAssociatesAfterADeclineButNotACancellation() async throws {
        try await DispatchFixture.run { world in
            let service = try await world.service()
            let alan = try await world.associate("alan")
            let berta = try await world.associate("berta", at: 900)
            let request = try await world.request(service)
            try await world.decline(alan)
            let order = try await world.accept(berta)
            try await world.runJobs(after: .seconds(700))
            for user in [alan, berta] { try world.move(user, to: user == berta ? 0 : 900) }
            try await world.take(.cancel, on: order.id, by: berta)
            try await world.runJobs(after: .seconds(1))
            try await expectEqual(world.asked(request), alan)
            let second = try await world.accept(alan)
            try await world.take(.arrive(code: second.code), on: second.id, by: alan)
            try await world.take(.start(code: second.code), on: second.id, by: alan)
            try await expectEqual(world.refusal { try await world.cancel(request) }, "illegal-transition")
            try await expectEqual(world.read(request).order, second.id)
        }
    }

    // MARK: Verification

    @Test func verificationFindsASecondOfferAndALostOrder() async throws {
        let world = try await DispatchFixture()
        let service = try await world.service()
        let alan = try await world.associate("alan")
        var free = Associate(alan)
        free.isOnline = true
        let forget = { world.model.damage(MatchingKeys.associate(alan).bytes, .bytes(free.encoded)) }
        _ = try await world.request(service)
        let first = try await world.offer(to: alan)
        forget()
        _ = try await world.request(service)
        try await expectEqual(world.breaches(), ["the associate of open offer \(first) does not match"])
        let order = try await world.accept(alan)
        forget()
        expect(try await world.breaches().contains("the associate of order \(order.id) does not match"))
    }

    // MARK: Services by place

    @Test(
        arguments: [
            (47.0, 8.0, 47.85, 8.0, 100_000), (59.9, 9.95, 60.1, 11.6, 100_000), (0.0, 179.9, 0.0, -179.9, 30_000),
            (89.9, 0.0, 89.9, 180.0, 30_000), (-90.0, -180.0, -89.9, 20.0, 30_000), (47.0, 8.0, 40.0, -3.0, 2_000_000),
        ] as [(Double, Double, Double, Double, Int)]
    )
    func aServiceIsFoundFromTheEdgeOfItsZone(zone: (Double, Double, Double, Double, Int)) async throws {
        try await DispatchFixture.run { world in
            let center = try require(GeoPoint(latitude: zone.0, longitude: zone.1))
            let place = try require(GeoPoint(latitude: zone.2, longitude: zone.3))
            let id = try await world.service()
            func found(radius: Int) async throws -> [DispatchServiceID] {
                let version = try await world.dispatchServices.service(id, in: world.organization).version
                _ = try await world.dispatchServices.change(id, in: world.organization, seen: version, by: world.mia) {
                    $0.zones = [ServiceZone(name: "Zone", center: center, radiusMeters: radius)]
                }
                let page = try await world.dispatchServices.nearby(place, minutes: nil, for: world.rita, PageRequest())
                return page.items.map(\.service.id)
            }
            try await expectEqual(found(radius: zone.4), [id])
            try await expectEqual(found(radius: 1_000), [])
        }
    }
}
