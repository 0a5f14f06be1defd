import Domain
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct ImportPlanTests {
    private static let header = "Transaction ID,Name,Amount,Date,Status,Refund Amount"

    private func upload(_ world: DonorScene, _ lines: String...) async throws -> APIResponse {
        try await world.upload(lines.joined(separator: "\n").utf8)
    }

    private func standings(_ world: DonorScene, _ preview: APIResponse) async throws -> [String?] {
        try await world.importRows(preview).map { $0["standing"].string }
    }

    private func warnings(_ preview: APIResponse) -> [String?] {
        (preview.json["plan"]["warnings"].array ?? []).map { $0["topic"].string }
    }

    private func open(_ preview: APIResponse, _ world: DonorScene) async throws -> (Browser, Browser.Window) {
        let browser = Browser(world.client.client)
        let login = ["username": world.tess.username, "password": world.tess.password]
        _ = try await browser.send(browser.open("/sign-in").form(), login)
        let path = "/organizations/\(world.organization)/imports/\(preview.json["id"].string ?? "")"
        return (browser, try await browser.open(path))
    }

    private func form(_ step: String, in page: Browser.Window) -> Browser.WebForm? {
        page.html.matches(of: #/<form([^>]*)>(.*?)</form>/#.dotMatchesNewlines())
            .map { Browser.WebForm(head: String($0.1), body: String($0.2), on: page.address) }
            .first { $0.fields["step"] == step }
    }

    @Test func thePageAsksAboutProbablyKnownAndReplacingRows() async throws {
        try await DonorScene.run { world in
            try await world.record(3_000, on: "2024-03-01", #", "donor": {"name": "Cora Cedar"}"#)
            try await world.importLines(Self.header, "T1,Ada,10,2024-03-01,Paid,\nT2,Bo,20,2024-03-01,Paid,")
            let rows = """
                T1,Ada,10,2024-03-01,Paid,
                T2,Bo,25,2024-03-01,Paid,
                T3,MRS C CEDAR,30,2024-03-04,Paid,
                T4,Cora Cedar,30,2024-03-08,Paid,
                """
            let preview = try await upload(world, Self.header, rows)
            try await expectEqual(standings(world, preview), ["known", "replacing", "probably-known", "new"])
            expectEqual(preview.json["questions"].array, [])
            expectEqual(warnings(preview), ["probablyKnown", "replacing"])

            var (browser, page) = try await open(preview, world)
            page.text.expect(has: "Probably known as: Cora Cedar · €30 · 1 March 2024")
            expectNil(form("confirm", in: page))
            page = try await browser.send(require(form("answer", in: page)), ["answer-3": "skip", "answer-4": "skip"])
            page.text.expect(has: "Import 1 gift")
            _ = try await browser.send(require(form("confirm", in: page)))
            try await world.runJobs()
            try await expectEqual(world.offline(), 9_000)

            let again = try await upload(world, Self.header, rows, "")
            try await expectEqual(standings(world, again), ["known", "replacing", "known", "known"])
            try await world.finish(world.answerRows(again, [3: "book"]))
            try await expectEqual(world.offline(), 11_500)
            try await expectEqual(warnings(upload(world, Self.header, rows, "\n")), [])
        }
    }

    @Test func thePageNoticesThatTheBooksHaveChanged() async throws {
        try await DonorScene.run { world in
            let (browser, page) = try await open(upload(world, "Name,Amount,Date", "Ada Alder,10,2024-05-02"), world)
            try await world.record(1_000, #", "donor": {"name": "Ada Alder"}"#)
            try await browser.send(require(form("confirm", in: page))).text.expect(has: "Probably known")
            try await expectEqual(world.offline(), 1_000)
        }
    }

    @Test func theAPIBooksProbablyKnownRowsOnlyWithAnAnswer() async throws {
        try await DonorScene.run { world in
            try await world.record(1_000, #", "donor": {"name": "Ada Alder"}"#)
            try await world.record(1_000)
            let preview = try await upload(
                world,
                "Name,Amount,Date",
                "Ada Alder,10,2024-05-01\nA. Alder,10,2024-05-01",
                ",10,2024-05-01"
            )
            try await expectEqual(standings(world, preview), ["probably-known", "new", "probably-known"])
            let refused = try await world.correctImport(preview, #"{"answers": [{"line": 2, "answer": "replace"}]}"#)
            expectEqual(refused.status, 422)
            let path = "/v1/imports/\(preview.json["id"].string ?? "")"
            for line in [2, 4] {
                try await expectEqual(world.post(path + "/confirm").code, "import-has-questions")
                _ = try await world.answerRows(preview, [line: "book"])
            }
            try await expectEqual(world.finish(preview)["progress"]["booked"].int, 3)
        }
    }

    @Test func aGatewaysIdIsKnownInEveryCauseUnlessItIsAShare() async throws {
        try await DonorScene.run { world in
            try await world.importLines(Self.header, "ch_1,,10,2024-03-01,Paid,\nch_2,Bo,20,2024-03-01,Paid,")
            let other = try await world.cause()
            let file =
                Self.header + "\nch_1,,10,2024-03-01,Paid,\nch_2,Bo,5,2024-03-01,Paid,\nch_3,Bo,20,2024-03-01,Paid,"
            let preview = try await world.upload(file.utf8, to: other)
            try await expectEqual(standings(world, preview), ["known", "new", "new"])
            try await world.finish(preview)
            try await expectEqual([world.offline(), world.offline(of: other)], [3_000, 2_500])
        }
    }

    @Test(arguments: [false, true])
    func thisSitesChargesAreLeftOutAlike(isReconciled: Bool) async throws {
        try await TreasurerScene.run { scene in
            var file = "id,Name,Amount,Date\n"
            for isAnonymous in [false, true] {
                try await scene.give(5_000, anonymous: isAnonymous)
                file += "\(scene.lastIntent),Dora,50,2031-03-10\n"
            }
            if isReconciled {
                try await scene.reconcile()
                // The day no longer matters.
                file = file.replacing("2031-03", with: "2031-01")
            }
            let id = try await scene.create(
                scene.uri + "/imports?eventId=\(scene.event)",
                file + "pi_elsewhere1,Eve,7,2031-03-10\n"
            )
            let rows = try require(
                try await scene.client.send(.get, "/v1/imports/\(id)/rows", as: scene.tess).json["items"].array
            )
            expectEqual(rows.map { $0["standing"].string }, ["known", "known", "new"])
            expectAll(rows) { $0["gift"]["id"].string == nil }
            try await scene.create("/v1/imports/\(id)/confirm")
            try await expectEqual(scene.items("/gifts?source=offline").map { $0["amount"].int }, [700])
        }
    }

    @Test func onlyANamedOnlineGiftResemblesARow() async throws {
        try await TreasurerScene.run { scene in
            try await scene.give(5_000)
            try await scene.give(6_000, anonymous: true)
            let name = try require(try await scene.items("/donors").first?["donor"]["name"].string)
            let file = "Name,Amount,Date\n\(name),50,2031-03-09\n\(name),60,2031-03-10\n"
            let id = try await scene.create(scene.uri + "/imports?eventId=\(scene.event)", file)
            let rows = try await scene.client.send(.get, "/v1/imports/\(id)/rows", as: scene.tess).json["items"].array
            expectEqual(rows?.map { $0["standing"].string }, ["probably-known", "new"])
        }
    }

    @Test func aBanksLineForADepositIsProbablyKnown() async throws {
        try await TreasurerScene.run { scene in
            let cheques = try await [scene.cheque(10_000), scene.cheque(20_000)]
            try await expectEqual(scene.deposit(cheques).status, 201)
            let file = "Name,Amount,Date\n,300,2031-03-10\nCheque deposit,300,2031-02-10\n"
            let id = try await scene.create(scene.uri + "/imports?eventId=\(scene.event)", file)
            let browser = try await scene.browser()
            let path = "/organizations/\(scene.organization)/imports/\(id)"
            var page = try await browser.open(path)
            page.text.expect(has: "Probably known as a deposit")
            page = try await browser.send(require(form("answer", in: page)), ["answer-2": "skip"])
            _ = try await browser.send(require(form("confirm", in: page)))
            try await scene.runDelayedJobs()
            try await expectEqual(
                scene.items("/gifts").map { $0["date"].string },
                ["2031-03-05", "2031-03-05", "2031-02-10"]
            )
        }
    }

    @Test func fundsGoToTheirCausesOnce() async throws {
        try await DonorScene.run { world in
            try await world.runJobs(after: .seconds(2 * 365 * 86_400))
            let body = #"{"name": "Roof Fund", "currency": "EUR", "organizationId": "\#(world.organization)"}"#
            let roof = try require(try await world.post("/v1/events", body).json["id"].string)
            let file = try DonorScene.sampleExport("two-funds.csv")
            let first = try await world.upload(file)
            expectEqual(warnings(first), ["funds"])
            var (browser, page) = try await open(first, world)
            let funds = try require(first.json["plan"]["funds"].array)
            expectEqual(funds.map { $0["suggestedEventId"].string }, [roof, nil])
            let choices = zip(funds, [roof, world.event]).map { ("fund-\($0["id"].string ?? "")", $1) }
            page = try await browser.send(require(form("answer", in: page)), Dictionary(uniqueKeysWithValues: choices))
            _ = try await browser.send(require(form("confirm", in: page)))
            try await world.runJobs()
            try await expectEqual([world.offline(), world.offline(of: roof)], [16_000, 20_000])

            let second = try await world.upload(file, to: roof)
            expectEqual(second.json["plan"]["known"].int, 4)
            expectEqual(second.json["plan"]["probablyKnown"].int, 4)
            try await world.finish(first, "undo")
            try await expectEqual(world.items("/gifts"), [])
        }
    }

    @Test func aGuessedColumnIsCheckedAgainstItsValues() async throws {
        try await DonorScene.run { world in
            try await world.runJobs(after: .seconds(2 * 365 * 86_400))
            let bank = try await world.upload(DonorScene.sampleExport("bank-own-name.csv"))
            expectEqual(warnings(bank), ["columns", "bank"])
            try await open(bank, world).1.text.expect(has: "Does “Empfänger/Zahlungspflichtiger” hold the donors?")
            try await expectEqual(
                warnings(world.correctImport(bank, #"{"columns": {"date": 0, "name": 2, "amount": 3}}"#)),
                ["bank"]
            )
            for (name, topics) in [("WELLS", ["columns"]), ("DE00123456780000000210", ["columns"]), ("Ada", [])] {
                let preview = try await upload(world, "Name,Amount,Date", "\(name),5,2024-01-01\n\(name),5,2024-02-01")
                expectEqual(warnings(preview), topics)
            }
        }
    }

    @Test func moneyThatWentToADonorNeedNotBeARefund() async throws {
        try await DonorScene.run { world in
            let preview = try await upload(
                world,
                "Name,Amount,Date,Note",
                "Ada,50,2024-01-01,",
                "Ada,-50,2024-02-01,Travel expenses"
            )
            expectEqual(warnings(preview), ["refund"])
            expectEqual(preview.json["rows"].int, 0)
            try await world.finish(world.correctImport(preview, #"{"otherAnswers": {"refund": "skip"}}"#))
            try await expectEqual(world.offline(), 5_000)
        }
    }

    @Test func undoingReversesChangesOrNamesTheLaterOne() async throws {
        try await DonorScene.run { world in
            let rows = (1...4).map { "T\($0),Donor \($0),100,2024-03-0\($0),Paid," }.joined(separator: "\n")
            try await world.importLines(Self.header, rows)
            let before = try await world.books()
            let changes = """
                T1,Donor 1,100,2024-03-01,Paid,30
                T2,Cora Cedar,90,2024-03-02,Paid,
                T3,Donor 3,100,2024-03-03,Failed,
                """
            let second = try await upload(world, Self.header, changes)
            try await expectEqual(world.finish(second)["progress"]["updated"].int, 3)
            for later in [
                "T1,Donor 1,100,2024-03-01,Paid,50", "T2,Cora Cedar,80,2024-03-02,Paid,",
                "T3,Donor 3,100,2024-03-03,Paid,",
            ] {
                let third = try await upload(world, Self.header, later)
                try await world.finish(third)
                let refused = try await world.post("/v1/imports/\(second.json["id"].string ?? "")/undo")
                expectEqual(refused.code, "import-changed-since")
                refused.text.expect(has: "by import \(third.json["id"].string ?? "")")
                try await world.finish(third, "undo")
            }
            try await world.finish(second, "undo")
            try await expectEqual(world.books(), before)
            try await expectEqual(world.importLines(Self.header, rows, ""), [0, 0, 4])
        }
    }

    @Test func changesByStaffOutlastACorrectionAndAnUndo() async throws {
        try await DonorScene.run { world in
            let first = try await upload(world, Self.header, "ch_1,Ada,100,2024-03-01,Paid,")
            try await world.finish(first)
            let gift = world.root + "/offline-gifts/" + (try await world.items("/gifts").first?["id"].string ?? "")
            let other = try await world.cause()
            try await expectEqual(world.post(gift + "/cause", #"{"eventId": "\#(other)"}"#).status, 200)
            try await world.post(gift + "/refunds", #"{"amount": 500, "date": "2024-04-01"}"#, key: "k")
            try await expectEqual(world.importLines(Self.header, "ch_1,Ada,90,2024-03-01,Paid,"), [0, 1, 0])
            try await expectEqual([world.offline(), world.offline(of: other)], [0, 8_500])
            try await expectEqual(world.finish(first, "undo")["kept"].array?.map { $0["reason"].string }, ["staff"])
            try await expectEqual(world.offline(of: other), 8_500)
        }
    }

    @Test func moneyFromHMRCNeedNotBeAGift() async throws {
        try await DonorScene.run { world in
            let preview = try await upload(
                world,
                "Name,Amount,Date",
                "HMRC CHARITIES,250,2024-01-01",
                "Ada,5,2024-01-01"
            )
            expectEqual(warnings(preview), ["giftAid"])
            try await expectEqual(warnings(world.answerRows(preview, [2: "skip"])), [])
            try await expectEqual(world.finish(preview)["progress"]["booked"].int, 1)
        }
    }

    @Test func rowsCarryTheirTaxFacts() async throws {
        try await DonorScene.run { world in
            let header = "Name,Company Name,Amount,Date,Fair Market Value,Benefit,Language"
            let preview = try await upload(world, header, "Ann Lee,Sample Tools Ltd,400,2024-01-01,150,A table,Deutsch")
            try await world.finish(world.answerImport(preview, ticking: [""]))
            let id = try require(try await world.items("/gifts").first?["id"].string)
            let gift = try await world.get(world.root + "/offline-gifts/\(id)").json
            expectEqual(gift["valueReceived"].int, 15_000)
            expectEqual(gift["benefit"].string, "A table")
            let donor = try await world.get(world.root + "/contacts/\(gift["contactId"].string ?? "")").json
            expectEqual(donor["language"].string, "de")
            expectEqual(donor["company"], .bool(true))
        }
    }

    @Test func thePreviewSaysWhenRowsFallBeforeTheBooksOrIntoClosedMonths() async throws {
        try await TreasurerScene.run { scene in
            try await scene.close("2031-02")
            let id = try await scene.create(
                scene.uri + "/imports?eventId=\(scene.event)",
                "Name,Amount,Date\nAda,5,2022-03-01"
            )
            let browser = try await scene.browser()
            let path = "/organizations/\(scene.organization)/imports/\(id)"
            try await browser.open(path).text.expect(has: "closed through 28 February 2031")
            try await scene.put("/books/first-day", #"{"firstDay": "2031-01-01"}"#)
            let text = try await browser.open(path).text
            expectContains(text, "Rows before 1 January 2031")
            expectNotContains(text, "closed through")
        }
    }
}
