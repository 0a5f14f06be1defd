import Domain
import DomainHarness
import KVStore
import PaymentSandbox
import Raft
import TestAssertions
import Testing

/// Pays, refunds and charges back 1,000 random bills through the services, and compares the ledger with arithmetic
/// that shares no code with the product.
@Suite struct RandomBillTests {
    /// A bill, or the part of one that is reversed.
    private struct Sums {
        /// Gross less discount.
        var net: Int128 = 0
        var discount: Int128 = 0
        var tax: Int128 = 0
        var tip: Int128 = 0
        var commission: Int128 = 0

        var total: Int128 { net + tax + tip }

        /// Removes the part with this total: largest remainder over net, tax and tip; the others rounded down.
        mutating func reverse(_ amount: Int128) {
            guard amount < total else {
                self = Sums()
                return
            }
            let weights = [net, tax, tip]
            let whole = total
            var parts = weights.map { $0 * amount / whole }
            var remainders = weights.map { $0 * amount % whole }
            while parts.reduce(0, +) < amount, let largest = remainders.max(),
                let index = remainders.firstIndex(of: largest)
            {
                parts[index] += 1
                remainders[index] = -1
            }
            let discounted = discount * amount / whole
            if net + discount > 0 { commission -= commission * (parts[0] + discounted) / (net + discount) }
            net = net - parts[0]
            tax = tax - parts[1]
            tip = tip - parts[2]
            discount = discount - discounted
        }

        /// The change of each account. The associate holds cash outside the ledger.
        func accounts(paidFrom source: String?) -> [String: Int128] {
            var all = ["tax": tax, "commission": commission, "promo": -discount]
            all["associate"] = net + discount - commission + tip
            all[source ?? "associate", default: 0] -= total
            return all.filter { $0.value != 0 }
        }
    }

    private struct Dice {
        var generator: SeededGenerator

        mutating func below(_ bound: Int64) -> Int64 { Int64(generator.next() % UInt64(bound)) }

        /// Often 0 or small, where rounding matters most.
        mutating func amount(upTo limit: Int64) -> Int64 {
            [0, below(10), below(1_000), below(limit + 1)][Int(below(4))]
        }
    }

    private struct Prices {
        let currency: Currency
        let baseFee, minuteFee, cancelFee, surcharge: Int64
        let tax, commission, minimum: Int64
        let percentOff: Int64?
        let amountOff, maxDiscount: Int64

        init(_ dice: inout Dice, _ currency: Currency, limit: Int64) {
            self.currency = currency
            baseFee = dice.amount(upTo: limit)
            minuteFee = dice.amount(upTo: limit)
            cancelFee = dice.amount(upTo: limit)
            surcharge = dice.amount(upTo: limit)
            tax = [0, 810, 1_900, dice.below(10_001)][Int(dice.below(4))]
            commission = [0, 1_500, 10_000, dice.below(10_001)][Int(dice.below(4))]
            minimum = dice.below(20)
            percentOff = dice.below(2) == 0 ? 1 + dice.below(100) : nil
            amountOff = 1 + dice.amount(upTo: limit)
            maxDiscount = 1 + dice.amount(upTo: limit)
        }

        /// - Parameter minutes: Nil for a no-show.
        func bill(minutes: Int64?, hasPromo: Bool) -> Sums {
            let fee = min(cancelFee, baseFee + minuteFee * minimum + surcharge)
            let gross = Int128(minutes.map { baseFee + minuteFee * min(max($0, minimum), 60) + surcharge } ?? fee)
            var sums = Sums()
            if hasPromo, minutes != nil {
                sums.discount = min(
                    percentOff.map { gross * Int128($0) / 100 } ?? Int128(amountOff),
                    Int128(maxDiscount),
                    gross
                )
            }
            sums.net = gross - sums.discount
            let (whole, rest) = (sums.net * Int128(tax)).quotientAndRemainder(dividingBy: 10_000)
            sums.tax = rest * 2 >= 10_000 ? whole + 1 : whole
            sums.commission = gross * Int128(commission) / 10_000
            return sums
        }
    }

    /// The expected balances of each order, and the order of each transfer's reference.
    private struct Expected {
        var accounts: [OrderID: [String: Int128]] = [:]
        var currencies: [OrderID: Currency] = [:]
        var orders: [UInt64: OrderID] = [:]
        var seen: Set<String> = []
    }

    @Test(arguments: 1...10 as ClosedRange<UInt64>)
    func aHundredBillsEqualTheirTransfers(seed: UInt64) async throws {
        try await BillingFixture.run { world in
            var dice = Dice(generator: SeededGenerator(seed: seed))
            var expected = Expected()
            let currencies = ["USD", "JPY", "KWD"].compactMap { Currency($0) }
            for currency in currencies { try await world.topUp(Money.greatestAmount, currency) }
            for number in 0..<20 {
                let prices = Prices(
                    &dice,
                    currencies[number % 3],
                    limit: number < 2 ? BillPrices.fees.upperBound : 99_999
                )
                let service = try await Self.offer(prices, code: "C\(number)", world)
                for _ in 0..<5 { try await Self.order(service, prices, code: "c\(number)", &dice, &expected, world) }
            }
            expectEqual(expected.accounts.count, 100)
            expect(expected.seen.isSuperset(of: ["wallets", "gateway-clearing", "cash", "refund", "chargeback"]))
            let booked = try await Self.transfers(by: expected, world)
            for (order, accounts) in expected.accounts { expectEqual(booked[order] ?? [:], accounts, "order \(order)") }
        }
    }

    private static func offer(_ prices: Prices, code: String, _ world: BillingFixture) async throws -> DispatchServiceID
    {
        world.registry[ClusterSettings.self].set(.dispatchCommission, to: Int(prices.commission))
        let reduction: PromoTerms.Reduction = prices.percentOff.map { .percent($0) } ?? .amount(prices.amountOff)
        try await world.promo(
            code,
            reduction,
            max: prices.maxDiscount,
            budget: 5 * prices.maxDiscount,
            in: prices.currency
        )
        return try await world.maker.service(in: prices.currency, surcharge: prices.surcharge) { terms in
            terms.baseFee = prices.baseFee
            terms.minuteFee = prices.minuteFee
            terms.cancelFee = prices.cancelFee
            terms.taxBasisPoints = Int(prices.tax)
            terms.minimumMinutes = Int(prices.minimum)
            terms.maximumMinutes = 60
            terms.noShowSeconds = 0
        }
    }

    private static func order(
        _ service: DispatchServiceID,
        _ prices: Prices,
        code: String,
        _ dice: inout Dice,
        _ expected: inout Expected,
        _ world: BillingFixture
    ) async throws {
        let maker = world.maker
        let promo = dice.below(2) == 0 ? code : nil
        let minutes: Int64? = dice.below(8) == 0 ? nil : 1 + dice.below(70)
        var order: Order
        if let minutes {
            order = try await maker.finished(service, for: world.rita, minutes: Int(minutes), promo: promo)
        } else {
            order = try await maker.arrived(service, for: world.rita, promo: promo)
            order = try await maker.take(.noShow, on: order.id, by: maker.associate)
        }
        var sums = prices.bill(minutes: minutes, hasPromo: promo != nil)
        var source: String?
        if sums.total > 0 {
            source = ["wallets", "gateway-clearing", nil][Int(dice.below(3))]
            // Cards take KWD in steps of ten.
            let step: Int64 = source == "gateway-clearing" && prices.currency.exponent == 3 ? 10 : 1
            var tip = dice.amount(upTo: 9_999)
            tip += (step - (Int64(sums.total) + tip) % step) % step
            sums.tip = Int128(tip)
            if let source {
                order = try await maker.pay(order, source == "wallets" ? .wallet : BillingFixture.card(.ok), tip: tip)
            } else {
                order = try await maker.confirmCash(order.id, tip: tip)
            }
            expected.seen.insert(source ?? "cash")
            expectEqual(Int128(order.bill.total), sums.total)
            try await reverse(order, &sums, step: step, &dice, &expected, world)
        }
        expectEqual(order.status, .closed)
        expected.accounts[order.id] = sums.accounts(paidFrom: source)
        expected.currencies[order.id] = prices.currency
        expected.orders[order.id.rawValue] = order.id
    }

    private static func reverse(
        _ order: Order,
        _ sums: inout Sums,
        step: Int64,
        _ dice: inout Dice,
        _ expected: inout Expected,
        _ world: BillingFixture
    ) async throws {
        func part(of total: Int128) -> Int64 {
            dice.below(4) == 0 ? Int64(total) : step * (1 + dice.below(Int64(total) / step))
        }
        while sums.total > 0, dice.below(3) == 0 {
            let amount = part(of: sums.total)
            let made = try await world.maker.refund(order.id, amount)
            expectEqual(made.creditNote.bill.total, amount)
            sums.reverse(Int128(amount))
            expected.orders[made.refund.id.rawValue] = order.id
            expected.seen.insert("refund")
        }
        guard let payment = order.billing.payment?.id, sums.total > 0, dice.below(2) == 0 else { return }
        let amount = part(of: sums.total)
        let isWon = dice.below(3) == 0
        try await world.decide(world.chargeBack(order, amount), isWon: isWon)
        if !isWon { sums.reverse(Int128(amount)) }
        expected.orders[payment.rawValue] = order.id
        expected.seen.insert("chargeback")
    }

    /// Sums the ledger's transfers by order and account. The gateway's fees are not part of a bill.
    private static func transfers(
        by expected: Expected,
        _ world: BillingFixture
    ) async throws -> [OrderID: [String: Int128]] {
        func name(_ account: LedgerAccount) -> String {
            switch account {
            case .platform(let kind, _): kind.name
            case .associate(world.associate): "associate"
            case .wallet(world.rita): "wallets"
            default: account.description
            }
        }
        var sums: [OrderID: [String: Int128]] = [:]
        var cursor: [UInt8]?
        repeat {
            let page = try await LedgerBooks(world.services).transfers(PageRequest(limit: 1_000, after: cursor))
            for transfer in page.items.map(\.record) where transfer.kind != .topUp && transfer.kind != .gatewayFee {
                let order = try require(expected.orders[transfer.reference])
                expectEqual(transfer.state, .posted)
                expectEqual(transfer.money.currency, expected.currencies[order])
                sums[order, default: [:]][name(transfer.debit), default: 0] -= Int128(transfer.money.amount)
                sums[order, default: [:]][name(transfer.credit), default: 0] += Int128(transfer.money.amount)
            }
            cursor = page.next
        } while cursor != nil
        return sums.mapValues { $0.filter { $0.value != 0 } }
    }
}
