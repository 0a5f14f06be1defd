import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainDispatch

/// An accepted order of Rita's, whose associate Alan is 100 m from the place.
private struct OrderFixture {
    let world: DispatchFixture
    let alan: UserID
    let accepted: Order

    static func run(
        terms: (inout ServiceTerms) -> Void = { _ in },
        startsIn seconds: Int? = nil,
        _ script: (OrderFixture) async throws -> Void
    ) async throws {
        try await DispatchFixture.run { world in
            let alan = try await world.associate("alan")
            let service = try await world.service { terms(&$0.terms) }
            _ = try await world.request(service) { $0.startsAt = seconds.map { world.now.advanced(by: .seconds($0)) } }
            try await script(OrderFixture(world: world, alan: alan, accepted: try await world.accept(alan)))
        }
    }

    func read() async throws -> Order { try require(try await world.database.snapshot().order(accepted.id)).record }

    @discardableResult
    func take(_ step: OrderStep, by user: UserID? = nil) async throws -> Order {
        try await world.take(step, on: accepted.id, by: user ?? alan)
    }

    func refusal(_ step: OrderStep) async throws -> String? { try await world.refusal { try await take(step) } }

    func start() async throws {
        try await take(.arrive(code: nil))
        try await take(.start(code: accepted.code))
    }

    /// Advances the clock, and returns the order after its timers have run.
    func after(_ seconds: Int) async throws -> Order {
        try await world.runJobs(after: .seconds(seconds))
        return try await read()
    }

    func isFree() async throws -> Bool { try await world.associates.status(of: alan).order == nil }

    func events() async throws -> [String] {
        let rita = Actor(user: world.rita, roles: .donor)
        return try await world.registry[Orders.self].history(of: accepted.id, for: rita, PageRequest()).items
            .map(\.event.name)
    }
}

@Suite struct OrderTests {
    @Test func onlyTheNextStepsAreLegalAndTheLastOneCanBeRepeated() async throws {
        try await OrderFixture.run { scene async throws in
            let code = scene.accepted.code
            let mia = scene.world.mia
            let all: [OrderStep] = [
                .arrive(code: code), .start(code: code), .stop, .cancel, .noShow, .waive(reason: "A"),
                .reassign(to: nil), .correct(.init(price: 1, reason: "A")),
            ]
            let path: [(last: OrderStep?, legal: [OrderStep.Kind])] = [
                (nil, [.arrive, .cancel, .reassign, .correct]),
                (all[0], [.start, .cancel, .noShow, .reassign, .correct]),
                (all[1], [.stop, .reassign, .correct]), (.stop, [.waive, .correct]),
                (all[5], []),
            ]
            let ofManagers: [OrderStep.Kind] = [.waive, .reassign, .correct]
            for (last, legal) in path {
                if let last { try await scene.take(last, by: last.kind == .waive ? mia : nil) }
                let before = try await scene.read()
                for step in all where !legal.contains(step.kind) {
                    let user = ofManagers.contains(step.kind) ? mia : scene.alan
                    do {
                        try await scene.take(step, by: user)
                        expectEqual(step, last)
                    } catch let error as DomainError {
                        let own = legal.filter { $0 == .stop || ofManagers.contains($0) == (user == mia) }.map(
                            \.rawValue
                        )
                        expectComparison(step, !=, last)
                        expectEqual(error.code, "illegal-transition")
                        expectEqual(error.possible, own)
                    }
                    try await expectEqual(scene.read(), before)
                }
            }
            try await expectEqual(scene.events(), ["accepted", "arrived", "started", "stopped", "waived"])
            expect(try await scene.isFree())
        }
    }

    @Test func arrivalNeedsACurrentPositionNearThePlaceOrTheCode() async throws {
        try await OrderFixture.run { scene async throws in
            try await scene.world.runJobs(after: .seconds(121))
            try await expectEqual(scene.refusal(.arrive(code: nil)), "too-far")
            try scene.world.move(scene.alan, to: 201)
            try await expectEqual(scene.refusal(.arrive(code: nil)), "too-far")
            try await expectEqual(scene.refusal(.arrive(code: "x")), "wrong-code")
            try await expectEqual(scene.take(.arrive(code: " " + scene.accepted.code)).status, .arrived)
        }
    }

    @Test func afterFiveWrongCodesOneTryAMinuteIsAllowed() async throws {
        try await OrderFixture.run { scene async throws in
            let right = OrderStep.start(code: scene.accepted.code)
            let wrong = OrderStep.start(code: "x")
            for _ in 0..<2 { try await expectEqual(scene.refusal(.arrive(code: "x")), "wrong-code") }
            try await scene.take(.arrive(code: nil))
            for _ in 0..<3 { try await expectEqual(scene.refusal(wrong), "wrong-code") }
            await expectThrows(TooManyOrderCodes.self) { try await scene.take(right) }
            try await scene.world.runJobs(after: .seconds(60))
            try await expectEqual(scene.refusal(wrong), "wrong-code")
            try await scene.world.runJobs(after: .seconds(55))
            await expectThrows(TooManyOrderCodes.self) { try await scene.take(right) }
            try await scene.world.runJobs(after: .seconds(5))
            try await expectEqual(scene.take(right).status, .started)
        }
    }

    @Test(arguments: [(115, false, 0), (121, false, 500), (1_795, false, 500), (1_801, false, 0), (0, true, 500)])
    func aRequestersCancellationMayCostTheFee(seconds: Int, hasArrived: Bool, fee: Int64) async throws {
        try await OrderFixture.run { scene async throws in
            if hasArrived { try await scene.take(.arrive(code: nil)) }
            try await scene.world.runJobs(after: .seconds(seconds))
            try await scene.world.cancel(scene.accepted.request)
            let order = try await scene.read()
            expectEqual(order.status, fee == 0 ? .cancelled : .unpaid)
            expectEqual(order.bill.total, fee)
            expectEqual(order.outcome, .cancelled)
            expectEqual(order.releasedAt, order.endedAt)
            expectEqual(order.list, .cancelled)
            expect(try await scene.isFree())
        }
    }

    @Test func aManagersCancellationIsFree() async throws {
        try await OrderFixture.run { scene async throws in
            try await scene.take(.arrive(code: nil))
            try await scene.world.cancel(scene.accepted.request, by: scene.world.mia)
            try await expectEqual(scene.read().status, .cancelled)
        }
    }

    @Test func aNoShowWaitsForTheArrivalAndTheStart() async throws {
        try await OrderFixture.run(startsIn: 600) { scene async throws in
            try await scene.take(.arrive(code: nil))
            try await scene.world.runJobs(after: .seconds(890))
            try await expectEqual(scene.refusal(.noShow), "too-early")
            try await scene.world.runJobs(after: .seconds(10))
            try scene.world.move(scene.alan, to: 100)
            try await scene.take(.noShow)
            let order = try await scene.after(10)
            expectEqual(order.status, .unpaid)
            expectEqual(order.outcome, .noShow)
            expectEqual(order.bill.total, 500)
            expect(try await scene.isFree())
        }
    }

    @Test func anArrivalAndAFeeNeedAnAccuratePositionAtThePlace() async throws {
        try await OrderFixture.run { scene async throws in
            let world = scene.world
            let place = try DispatchFixture.point()
            try await world.runJobs(after: .seconds(1))
            try world.registry[Positions.self].report(place, accuracyMeters: 5_000, at: world.now, of: scene.alan)
            try await expectEqual(scene.refusal(.arrive(code: nil)), "too-far")
            try await scene.take(.arrive(code: scene.accepted.code))
            try await world.runJobs(after: .seconds(301))
            let reported = try await scene.take(.noShow)
            expectEqual(reported.status, .cancelled)
            expectEqual(reported.bill.total, 0)
            expectEqual(reported.unansweredDoor, .unseen)
        }
    }

    @Test func aLateStopBillsTheMaximumAndTimersReleaseAndArchive() async throws {
        let terms: (inout ServiceTerms) -> Void = { $0.maximumMinutes = 10 }
        try await OrderFixture.run(terms: terms) { scene async throws in
            func isOverdue() async throws -> Bool {
                try await scene.world.database.snapshot().hasOverdueOrder(of: scene.world.rita, at: scene.world.now)
            }
            try await scene.start()
            try await expectEqual(scene.after(3_600).status, .started)
            let ended = try await scene.take(.stop)
            expectEqual(ended.status, .unpaid)
            expectEqual(ended.minutes, 10)
            expectEqual(ended.bill.total, 1_500)
            try await expectNil(scene.after(290).releasedAt)
            expect(try await !scene.isFree())
            expect(try await !isOverdue())

            let released = try await scene.after(11).releasedAt
            expectEqual(released, ended.endedAt?.advanced(by: .seconds(300)))
            expect(try await scene.isFree())
            expect(try await isOverdue())
            try await expectEqual(scene.take(.waive(reason: "Charity"), by: scene.world.mia).releasedAt, released)
            expect(try await !isOverdue())

            try await expectEqual(scene.after(89 * 86_400).list, .completed)
            try await expectEqual(scene.after(86_400).list, .archived)
            try await expectEqual(scene.events().suffix(4), ["stopped", "released", "waived", "archived"])
        }
    }

    @Test func withoutTimeToPayTheAssociateIsReleasedAtTheEnd() async throws {
        let terms: (inout ServiceTerms) -> Void = { $0.paymentSeconds = 0 }
        try await OrderFixture.run(terms: terms) { scene async throws in
            try await scene.start()
            try await scene.take(.stop)
            let order = try await scene.after(1)
            expectEqual(order.status, .unpaid)
            expectEqual(order.releasedAt, order.endedAt)
        }
    }

    @Test func aFreeOrderClosesWithItsStopWhichCanBeRepeated() async throws {
        let terms: (inout ServiceTerms) -> Void = {
            $0.baseFee = 0
            $0.minuteFee = 0
        }
        try await OrderFixture.run(terms: terms) { scene async throws in
            try await scene.start()
            let closed = try await scene.take(.stop, by: scene.world.rita)
            expectEqual(closed.status, .closed)
            expect(closed.billing.invoice != nil)
            expect(closed.releasedAt != nil)
            try await expectEqual(scene.take(.stop, by: scene.world.rita), closed)
            // The associate is released, and no longer sees the place.
            var redacted = closed
            redacted.details.erase()
            try await expectEqual(scene.take(.stop), redacted)
        }
    }

    @Test func verificationFindsAnOrderThatContradictsItself() async throws {
        try await OrderFixture.run { scene async throws in
            try await scene.start()
            try await scene.take(.stop)
            let closed = try await scene.take(.waive(reason: "Charity"), by: scene.world.mia)
            let key = OrderKeys.order(closed.id).bytes
            let damages: [(String, (inout Order) -> Void)] = [
                ("not released", { $0.releasedAt = nil }), ("invoiced or waived", { $0.billing.payment = nil }),
                ("last history entry", { $0.revision -= 1 }),
                ("order-lists: missing entry", { $0.outcome = .cancelled }),
                ("no timer", { $0.endedAt = $0.acceptedAt.advanced(by: .seconds(-1)) }),
            ]
            for (breach, damage) in damages {
                var order = closed
                damage(&order)
                _ = try await scene.world.database.transact { $0.put(order.encoded, at: key) }
                expect(try await scene.world.breaches().contains { $0.contains(breach) }, "\(breach)")
            }
            _ = try await scene.world.database.transact { $0.put(closed.encoded, at: key) }
        }
    }
}
