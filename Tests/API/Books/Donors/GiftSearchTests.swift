import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

@Suite struct GiftSearchTests {
    @Test(arguments: [false, true])
    func aGiftShowsItsNumbersAndIsFoundByThem(isAnonymous: Bool) async throws {
        try await CheckoutScene.run { scene in
            let made = try await scene.donate(5_000, #", "coverFee": true, "anonymous": \#(isAnonymous)"#, key: "a")
                .json
            let id = try require(made["transactions"].array?.first?["id"].string, "\(made)")
            let refund = try await scene.asOrganizer("/v1/transactions/\(id)/refunds", #"{"amount": 1000}"#, key: "r")
            try await scene.runJobs(after: .seconds(120), steps: 3)
            let payer = try require(UserID(scene.payer.id))
            let payment = try require(
                try await scene.server.platform.payments.history(of: payer, PageRequest()).items.first
            ).record
            let gift = try require(
                try await scene.asOrganizer(scene.organizationPath + "/gifts").json["items"].array?.first
            )
            let amount = Int(payment.money.amount)
            expectComparison(amount, >, 5_000, "\(gift)")
            expectEqual(gift["coveredFee"].int, amount - 5_000, "\(gift)")
            expectComparison(gift["fee"].int ?? 0, >, 0, "\(gift)")
            expectEqual(gift["returns"].array?.map { $0["date"].string }, ["\(scene.currentDay)"])
            expectEqual(gift["receiptNumber"].string == nil, isAnonymous)

            let file = try await scene.asOrganizer(scene.organizationPath + "/gifts.csv").text
            expectContains(file, "\(scene.currentDay) refund 10.00")
            let numbers = ["donationId": made["id"].string, "paymentId": "\(payment.id)", "gatewayId": payment.intent]
            for (name, number) in numbers {
                expectEqual(gift[name].string, isAnonymous ? nil : number, "\(name)")
                expectComparison(
                    file.contains((name == "gatewayId" ? "" : "#") + (number ?? "")),
                    !=,
                    isAnonymous,
                    "\(name)"
                )
            }
            let others = Array(numbers.values) + [gift["receiptNumber"].string, refund.json["id"].string]
            for number in others.compactMap(\.self) {
                try await expectEqual(
                    scene.giftAmounts("q=\(number)"),
                    isAnonymous ? [] : [amount],
                    "\(number)"
                )
            }
            try await expectEqual(scene.giftAmounts("q=%23\(id.prefix(2))%20\(id.dropFirst(2))"), [amount])
            try await expectEqual(
                scene.giftAmounts("q=\(id)&donorId=\(payer)"),
                isAnonymous ? [] : [amount]
            )
            try await expectEqual(scene.get("/v1/organizations/\(payer)/gifts?q=\(id)")["items"].array, [])
        }
    }

    @Test(arguments: [false, true])
    func theIndexFindsNewAndMigratedGifts(isMigrated: Bool) async throws {
        try await CheckoutScene.run { scene in
            if isMigrated {
                try await scene.server.migrate("gifts-without-search-index")
            } else {
                try await scene.donate(501, #", "message": "For the Straße", "inHonorOf": "Grandma""#, key: "a")
                try await scene.donate(502, #", "message": "For Grandma", "anonymous": true"#, key: "b")
                try await scene.recordCheque(503, #", "donor": {"name": "Grandma Moses"}, "reference": "004711""#)
                let void = try await scene.recordCheque(504, #", "donor": {"name": "Zoë Moses"}, "note": "bounced""#)
                try await scene.asOrganizer(scene.organizationPath + "/offline-gifts/\(void)/void", "{}")
                for index in 0..<11 { try await scene.donate(600, key: "later\(index)") }
            }
            try await scene.recordCheque(505, #", "note": "Church collection", "reference": "000815""#)
            let expected = [
                "grandma": [503, 501], "STRASSE%20payer": [501], "4711": [503], "moses": [504, 503],
                "zoe%20bounce": [504], "moses%20strasse": [], "%21": [], "grandma&source=online": [501],
                "church%20coll": [505], "815": [505],
            ]
            for (query, amounts) in expected {
                try await expectEqual(scene.giftAmounts("limit=1&q=\(query)"), amounts, "\(query)")
            }
        }
    }

    @Test func aGiftThatSettlesOnTheNextDayStaysInItsPeriod() async throws {
        try await CheckoutScene.run { scene in
            let day = scene.currentDay
            try scene.pay(try await scene.give(700))
            // No job runs meanwhile, as during an outage.
            try await scene.runJobs(after: .seconds(3 * 86_400))
            try await scene.donate(800, key: "later")
            try await expectEqual(scene.giftAmounts("from=\(day)&to=\(day)"), [700])
            try await expectEqual(scene.giftAmounts("from=\(day.adding(days: 1))"), [800])
        }
    }

    @Test func aSearchAndAPeriodDoNotReadTheOtherGifts() async throws {
        try await DonorScene.run { world in
            let ada = try await world.client.user("amelie")
            let bo = try await world.client.user("berta")
            let backend = world.server.backend
            func addOthers(_ amounts: Range<Int>) async throws {
                for amount in amounts { try await world.give(amount, by: bo) }
                try await world.runJobs(after: .seconds(2 * 86_400))
            }
            try await addOthers(100..<120)
            let day = CalendarDate(daysSince1970: Int(backend.estimatedNow.milliseconds / 86_400_000))
            try await world.give(77, by: ada, #", "message": "Xylophone""#)
            try await world.runJobs(after: .seconds(2 * 86_400))
            var reads: [[Int]] = []
            for amounts in [120..<150, 150..<350] {
                try await addOthers(amounts)
                reads.append([])
                for query in ["q=amelie@example.org", "q=xylo", "from=\(day)&to=\(day)"] {
                    let before = backend.rowsRead
                    try await expectEqual(
                        world.items("/gifts?\(query)").map { $0["amount"].int },
                        [77],
                        "\(query)"
                    )
                    reads[reads.count - 1].append(backend.rowsRead - before)
                }
            }
            // A scan would read an entry and a donation for each of the 200 new gifts.
            expectAll(zip(reads[0], reads[1]), "\(reads)") { $1 - $0 < 100 }
        }
    }
}
