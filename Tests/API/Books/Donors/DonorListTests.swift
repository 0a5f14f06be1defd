import Domain
import HTTPTypes
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct DonorListTests {
    @Test func anonymousGiftsAreInNoRowSumOrSearchHit() async throws {
        try await DonorScene.run { scene in
            let ada = try await scene.client.user("amelie")
            let bo = try await scene.client.user("berta")
            let named = try await scene.give(1_000, by: ada)
            try await scene.give(300, by: ada, to: scene.cause())
            try await scene.give(7_000, by: ada, #", "anonymous": true, "message": "from amelie""#)
            try await scene.give(9_000, by: bo, #", "anonymous": true"#)
            try await scene.post("/v1/transactions/\(named)/refunds", #"{"amount": 400}"#, key: "r")
            try await scene.runJobs()

            let gifts = try await scene.items("/gifts")
            expectEqual(gifts.map { $0["net"].int }, [9_000, 7_000, 300, 600])
            expectEqual(gifts.map { $0["donor"]["id"].string }, [nil, nil, ada.id, ada.id])
            for query in ["q=AMELIE", "donorId=\(ada.id)"] {
                try await expectEqual(scene.items("/gifts?\(query)").map { $0["amount"].int }, [300, 1_000])
            }
            let donors = try await scene.items("/donors")
            expectEqual(donors.count, 1)
            expectEqual(donors.first?["gifts"].int, 2)
            expectEqual(donors.first?["given"].array?.first?["amount"].int, 900)
            for path in ["/gifts?q=berta", "/donors?q=berta", "/gifts?donorId=\(bo.id)"] {
                try await expectEqual(scene.items(path), [], "\(path)")
            }
            try await expectEqual(scene.get(scene.root + "/donors/\(bo.id)").status, 404)
            for file in ["/gifts.csv", "/donors.csv"] {
                let text = try await scene.get(scene.root + file).text
                expectContains(text, "amelie")
                expectNotContains(text, "berta")
                expectNotContains(text, "#\(bo.id),")
            }
        }
    }

    @Test func anOperatorsGiftIsNotShownAsThatOfADeletedAccount() async throws {
        try await DonorScene.run { scene in
            let admin = TestUser(
                id: "1",
                username: "admin",
                password: "",
                accessToken: scene.client.token,
                refreshToken: ""
            )
            let berta = try await scene.client.user("berta")
            for donor in [admin, berta] { try await scene.give(500, by: donor) }
            try await expectEqual(scene.client.send(.delete, "/v1/users/\(berta.id)").status, 204)
            let browser = try await Browser(scene.client.client, as: scene.tess)
            try await scene.runJobs()
            let text = try await browser.open("/organize/\(scene.event)/gifts").text
            expectContains(text, "Operator")
            expectContains(text, "Deleted account")
        }
    }

    @Test func pagesOfAnySizeListEachRowOnce() async throws {
        try await DonorScene.run { scene in
            let donors = [try await scene.client.user("amelie"), try await scene.client.user("berta")]
            let causes = [scene.event, try await scene.cause()]
            for index in 0..<5 {
                let id = try await scene.give(101 + index, by: donors[index % 2], to: causes[index / 3])
                try await scene.post("/v1/transactions/\(id)/refunds", #"{"amount": 1}"#, key: "r")
                try await scene.record(
                    1 + index,
                    on: "2024-05-0\(5 - index)",
                    #", "donor": {"name": "N\#(index % 3)"}"#
                )
            }
            try await expectEqual(
                scene.items("/gifts").map { $0["amount"].int },
                [105, 104, 103, 102, 101, 1, 2, 3, 4, 5]
            )
            try await expectEqual(scene.items("/donors").count, 5)
            try await expectEqual(scene.items("/gifts?from=2024-05-02&to=2024-05-03").map { $0["amount"].int }, [3, 4])
            for (path, limit) in [
                ("/gifts?", 1), ("/gifts?", 3), ("/donors?", 1), ("/gifts?donorId=\(donors[0].id)&", 2),
            ] {
                var found: [ReadJSON] = []
                var cursor: String? = ""
                while let after = cursor {
                    let page = try await scene.get(scene.root + path + "limit=\(limit)" + after).json
                    found += try require(page["items"].array)
                    cursor = page["nextCursor"].string.map { "&cursor=\($0)" }
                }
                try await expectEqual(scene.items(path + "limit=100"), found, "\(path) by \(limit)")
            }
        }
    }

    @Test func anExportHoldsNoFormulaAndCanBeImported() async throws {
        try await DonorScene.run { scene in
            try await scene.record(125_050, #", "donor": {"name": "=1+1, \"Zoë\"", "email": "z@example.org"}"#)
            let export = try await scene.get(scene.root + "/gifts.csv")
            expectContains(
                export.text,
                #"2024-05-01,A well,"'=1+1, ""Zoë""",z@example.org,,1250.50,0.00,0.00,1250.50,EUR"#
            )
            let sample = try await scene.upload(export.bytes, to: scene.cause()).json["samples"].array?.first
            expectEqual(sample?["name"].string, #"=1+1, "Zoë""#)
            expectEqual(sample?["amount"].int, 125_050)
        }
    }

    /// The first page of the export scans some of its gifts and looks up the others. The second finds cached donors.
    @Test func anExportOfSeveralPagesHasEveryGiftWithItsDonor() async throws {
        try await DonorScene.run { scene in
            let rows = (1...540).map { "Donor \($0 % 7),d\($0 % 7)@example.org,\($0),2024-01-\(10 + $0 % 20)" }
            try await scene.importLines("Name,Email,Amount,Date", rows.joined(separator: "\n"))
            let expected = (1...540).sorted { ($0 % 20, $0) > ($1 % 20, $1) }
                .map { ["2024-01-\(10 + $0 % 20)", "Donor \($0 % 7)", "\($0).00"] }
            try await expectEqual(scene.get(scene.root + "/gifts.csv").columns("Date", "Name", "Amount"), expected)
        }
    }

    @Test func aSmallExportReservesLittleMemory() async throws {
        var options = HTTPOptions(host: "127.0.0.1", port: 0)
        options.heldBytesLimit = 5 << 20
        try await TestServer(options).test { client async throws in
            let tess = try await client.user("tess")
            try await expectEqual(client.send(.get, "/v1/organizations/\(tess.id)/gifts.csv", as: tess).status, 200)
        }
    }

    @Test func theLedgersExportSkipsImportedGifts() async throws {
        try await DonorScene.run { scene in
            let id = try await scene.give(77, by: scene.client.user("amelie"))
            let rows = (1...540).map { "Ada,ada@example.org,\($0),2024-01-10" }
            try await scene.importLines("Name,Email,Amount,Date", rows.joined(separator: "\n"))
            let store = scene.server.backend
            let before = store.rowsRead
            let page = try await scene.client.send(.get, "/v1/ledger/transfers").json
            expectComparison(store.rowsRead - before, <, store.contents.count - rows.count)
            expectEqual(page["items"].array?.count { $0["id"].string == id }, 1)
        }
    }

    @Test func doorStaffSeeNoDonors() async throws {
        try await DonorScene.run { scene in
            let staff = try await scene.client.user("amelie")
            _ = try await scene.client.send(
                .put,
                scene.root + "/members/\(staff.id)",
                as: scene.tess,
                body: #"{"role": "member"}"#
            )
            for path in ["/gifts", "/gifts.csv", "/donors", "/donors.csv", "/imports", "/messages"] {
                try await expectEqual(scene.client.send(.get, scene.root + path, as: staff).status, 403, "\(path)")
            }
        }
    }
}
