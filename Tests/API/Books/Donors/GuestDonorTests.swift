import Domain
import HTTPTypes
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

@Suite struct GuestDonorTests {
    private static let agrees = #", "allowContact": true"# + CharityScene.taxDetails
    private static let monthly = #", "interval": "monthly""#

    @Test func eachNameWithOneMailboxIsADonorWithItsOwnStatement() async throws {
        try await GuestScene.run { scene in
            for (name, amount) in [("Ann Lee", 200), ("Bob Lee", 100), ("ANN LEE", 100)] {
                try await scene.give(amount, as: name)
            }
            let derived = try await scene.donors()
            expectEqual(
                derived.map(\.donorSum),
                [DonorSum(name: "Ann Lee", given: 300), DonorSum(name: "Bob Lee", given: 100)]
            )
            try await scene.runJobs()
            try await expectEqual(scene.donors(), derived)
            try await expectEqual(scene.donors("?q=bob"), derived.suffix(1))
            let mails = try await scene.statements()
            expectEqual(mails.count, 2)
            for sum in ["$3", "$1"] { expectEqual(mails.count { $0.contains(sum) }, 1) }
        }
    }

    @Test func anUnconfirmedVisitChangesNoEarlierNameOrConsent() async throws {
        try await GuestScene.run { scene in
            try await scene.cheque(700, from: "Carl")
            for (name, amount, more) in [
                ("Vera", 500, ""), ("Mallory", 50, Self.agrees), ("vera", 50, Self.agrees), ("Carl", 50, Self.agrees),
            ] {
                try await scene.give(amount, as: name, more)
                try await scene.runJobs()
            }
            let donors = try await scene.donors()
            expectEqual(
                donors.map(\.donorSum),
                [
                    DonorSum(name: "Carl", given: 750), DonorSum(name: "Vera", given: 550),
                    DonorSum(name: "Mallory", given: 50),
                ]
            )
            expectEqual(donors.map { $0["donor"]["allowContact"] == .bool(true) }, [false, false, true])
            expectEqual(donors.map { $0["donor"]["address"].string != nil }, [false, false, true])
        }
    }

    @Test(arguments: [true, false])
    func aGuestWhoAlsoGivesAChequeIsOneDonorWithOneStatement(isChequeFirst: Bool) async throws {
        try await GuestScene.run { scene in
            if isChequeFirst { try await scene.cheque(500, from: "Vera") }
            try await scene.give(90, as: "Vera")
            try await scene.runJobs()
            if !isChequeFirst { try await scene.cheque(500, from: "Vera") }
            try await expectEqual(scene.donors().map(\.donorSum), [DonorSum(name: "Vera", given: 590)])
            try await expectEqual(scene.statements().map { $0.contains("5.90") }, [true])
        }
    }

    @Test func aGuestWhoOpensAnAccountAndChangesItsAddressStaysOneDonor() async throws {
        try await GuestScene.run { scene in
            _ = try await scene.make("/v1/recurring-gifts", scene.gift(1_150, more: Self.monthly), scene.visit("Vera"))
            try await scene.runJobs()
            let account = try await scene.client.user("vera")
            try await scene.server.users.accounts.confirm(
                FoldedAddress(GuestScene.address),
                of: require(UserID(account.id))
            )
            try await scene.patch("/v1/users/me", #"{"name": "Vera", "email": "new@example.org"}"#, account.accessToken)
            try await scene.runJobs()
            _ = try await scene.make("/v1/donations", scene.gift(200), account.accessToken)
            try await scene.runJobs()
            try await expectEqual(
                scene.donors("?q=new@example.org").map(\.donorSum),
                [DonorSum(name: "Vera", given: 1_350)]
            )
            try await expectEqual(scene.statements(to: "new@example.org").map { $0.contains("13.50") }, [true])
        }
    }

    @Test func staffSeeABounceCorrectTheAddressResendAndStop() async throws {
        try await GuestScene.run { scene in
            try await scene.runJobs()
            scene.outside.mailResult.withLockedValue { $0 = .refusedForGood(reason: "550", isRecipient: true) }
            let visit = try await scene.visit("Vera", "vrea@example.org")
            let series = try await scene.make("/v1/recurring-gifts", scene.gift(more: Self.monthly), visit)
            try await scene.runJobs()
            scene.outside.mailResult.withLockedValue { $0 = .done }
            let donor = "/donors/" + (try require(try await scene.donors().first?["donor"]["id"].string))
            try await expectEqual(scene.staff(.get, donor + "/profile")["bounced"], .bool(true))

            let corrected = try await scene.staff(.patch, donor, #"{"email": "\#(GuestScene.address)"}"#)
            expectEqual(corrected["bounced"], .bool(false))
            expectEqual(corrected["recurringGifts"].array?.map { $0["id"].string }, [series])
            let number = try require(
                try await scene.staff(.get, "/gifts")["items"].array?.first?["receiptNumber"].string
            )
            try await scene.staff(.post, "/receipts/\(number)/resend", "{}")
            try await expectEqual(
                scene.mails().map { $0.contains("application/pdf") && !$0.contains("/guest/") },
                [true]
            )

            for _ in 0..<2 { try await scene.staff(.delete, donor + "/recurring-gifts/\(series)") }
            try await expectEqual(scene.send(.get, "/v1/recurring-gifts/\(series)", visit).status, 404)
            try await expectEqual(scene.donors().map { $0["recurring"].string }, ["ended"])
        }
    }

    @Test func staffStopOnlyTheirOwnShareAndFindNoAnonymousSeriesByItsDonor() async throws {
        try await GuestScene.run { scene in
            let other = try await scene.make(
                "/v1/events",
                #"{"name": "B", "currency": "USD"}"#,
                scene.client.user("bert").accessToken
            )
            let visit = try await scene.visit()
            let both = scene.gift(more: Self.monthly).replacing(
                "}]",
                with: #"}, {"eventId": "\#(other)", "amount": 700}]"#
            )
            let series = try await scene.make("/v1/recurring-gifts", both, visit)
            let hidden = try await scene.make(
                "/v1/recurring-gifts",
                scene.gift(more: Self.monthly + #", "anonymous": true"#),
                visit
            )
            let donor = "/donors/" + (try require(try await scene.donors().first?["donor"]["id"].string))
            try await expectEqual(
                scene.staff(.get, donor + "/profile")["recurringGifts"].array?.map { $0["amount"].int },
                [
                    4_000
                ]
            )
            let path = scene.root + donor + "/recurring-gifts/"
            for (id, status) in [(hidden, 404), (series, 204), (series, 204)] {
                try await expectEqual(scene.send(.delete, path + id, scene.organizer.accessToken).status, status)
            }
            let rest = try await scene.send(.get, "/v1/recurring-gifts/\(series)", visit).json
            expectEqual(rest["status"].string, "active")
            expectEqual(rest["allocations"].array?.map { $0["amount"].int }, [700])
            try await expectEqual(scene.donors().map { $0["recurring"].string }, ["ended"])
            try await expectEqual(scene.mails().count { $0.contains("recurring-gift-ended") }, 1)
        }
    }
}

extension GuestScene {
    fileprivate var root: String { "/v1/organizations/\(organizer.id)" }
    private var today: CalendarDate { CalendarDate(daysSince1970: Int(now / 86_400_000)) }

    @discardableResult
    fileprivate func staff(_ method: HTTPRequest.Method, _ path: String, _ body: String? = nil) async throws -> ReadJSON
    {
        let response = try await send(method, root + path, organizer.accessToken, body)
        try requireComparison(response.status, <, 300, "\(path): \(response.text)")
        return response.json
    }

    fileprivate func donors(_ query: String = "") async throws -> [ReadJSON] {
        try require(try await staff(.get, "/donors" + query)["items"].array)
    }

    fileprivate func give(_ amount: Int, as name: String, _ more: String = "") async throws {
        _ = try await make("/v1/donations", gift(amount, more: more), visit(name))
    }

    fileprivate func cheque(_ amount: Int, from name: String) async throws {
        let gift = #""eventId": "\#(event)", "amount": \#(amount), "date": "\#(today)", "method": "cheque""#
        try await staff(
            .post,
            "/offline-gifts",
            #"{\#(gift), "donor": {"name": "\#(name)", "email": "\#(Self.address)"}}"#
        )
    }

    /// Mails this year's statements, and returns those to an address.
    fileprivate func statements(to address: String = address) async throws -> [String] {
        _ = try await send(.post, root + "/approve", client.token)
        try await staff(.post, "/statement-mailings", #"{"year": \#(today.year)}"#)
        for _ in 0..<3 {
            try await runJobs()
            server.backend.advance(by: .seconds(2))
        }
        return try await mails(to: address).filter { $0.contains("Gala-Notice: yearly-statement") }
    }
}
