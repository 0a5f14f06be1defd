import TestAssertions
import Testing

@testable import APITestSupport

/// A standing order has the same id in every month.
@Suite struct ImportRepetitionTests {
    private static let header = "Donation Ref,Name,Amount,Date,Status"

    private static func row(_ month: Int, _ amount: Int = 50, _ status: String = "Paid") -> String {
        "SO-ALDER-01,Ada Alder,\(amount),2024-0\(month)-15,\(status)"
    }

    /// Ticks the repeated id if the file has one. `blankLines` makes the same rows another file.
    @discardableResult
    private static func load(_ rows: [String], blankLines: Int = 0, in world: DonorScene) async throws -> APIResponse {
        let text = ([header] + rows).joined(separator: "\n") + String(repeating: "\n", count: blankLines)
        let preview = try await world.upload(text.utf8)
        if rows.count > 1 { _ = try await world.answerImport(preview, ticking: [""]) }
        try await expectEqual(world.finish(preview)["status"].string, "done")
        return preview
    }

    /// The numbers of booked, updated, skipped and repeated rows.
    private static func counts(_ rows: String..., blankLines: Int = 0, in world: DonorScene) async throws -> [Int?] {
        let preview = try await load(rows, blankLines: blankLines, in: world)
        let progress = try await world.get("/v1/imports/\(preview.json["id"].string ?? "")").json["progress"]
        return ["booked", "updated", "skipped", "repeated"].map { progress[$0].int }
    }

    @Test(arguments: ["SO-ALDER-01", "1"])
    func anotherDayIsAnotherGiftWithAWarning(id: String) async throws {
        try await DonorScene.run { world in
            let rows = (1...9).map { Self.row($0).replacing("SO-ALDER-01", with: id) }
            try await expectEqual(Self.counts(rows[0], in: world), [1, 0, 0, 0])
            let second = try await Self.load([rows[1]], in: world)
            for row in rows[2...] { try await expectEqual(Self.counts(row, in: world), [1, 0, 0, 1]) }
            for row in rows { try await expectEqual(Self.counts(row, blankLines: 1, in: world), [0, 0, 1, 0]) }
            try await expectEqual(world.offline(), 45_000)

            let browser = Browser(world.client.client)
            let login = ["username": world.tess.username, "password": world.tess.password]
            _ = try await browser.send(browser.open("/sign-in").form(), login)
            let path = "/organizations/\(world.organization)/imports/\(second.json["id"].string ?? "")"
            expect(try await browser.open(path).text.contains("the same ID on another day: 1 gift"))
        }
    }

    @Test func aChangeAppliesToTheGiftOfItsDay() async throws {
        try await DonorScene.run { world in
            for month in 1...3 { try await Self.load([Self.row(month)], in: world) }
            try await expectEqual(Self.counts(Self.row(4, 50, "Failed"), in: world), [0, 0, 0, 0])
            try await expectEqual(Self.counts(Self.row(2, 50, "Failed"), in: world), [0, 1, 0, 0])
            try await expectEqual(Self.counts(Self.row(3, 70), in: world), [0, 1, 0, 0])
            try await expectEqual(world.offline(), 12_000)
            try await expectEqual(Self.counts(Self.row(2, 5), in: world), [1, 0, 0, 0])
            try await expectEqual(world.offline(), 12_500)
        }
    }

    @Test(arguments: ["pi_3Nx1", "8MC585209K746392H"])
    func aGatewaysIdCorrectsTheDay(id: String) async throws {
        try await DonorScene.run { world in
            let rows = (1...2).map { Self.row($0).replacing("SO-ALDER-01", with: id) }
            try await Self.load([rows[0]], in: world)
            try await expectEqual(Self.counts(rows[1], in: world), [0, 1, 0, 0])
            try await expectEqual(world.offline(), 5_000)
        }
    }

    @Test(arguments: [0, 1, 2])
    func undoingOneMonthLeavesTheOthersKnown(undone: Int) async throws {
        try await DonorScene.run { world in
            var imports: [APIResponse] = []
            for month in 1...3 { imports.append(try await Self.load([Self.row(month)], in: world)) }
            _ = try await world.finish(imports[undone], "undo")
            try await expectEqual(world.offline(), 10_000)
            for index in [2, 1, 0] {
                let booked = try await Self.counts(Self.row(index + 1), blankLines: 1, in: world)[0]
                expectEqual(booked, index == undone ? 1 : 0)
            }
            try await expectEqual(world.offline(), 15_000)
        }
    }

    @Test func monthlyAndCumulativeFilesAgree() async throws {
        try await DonorScene.run { world async throws in
            let january = Self.row(1)
            let february = Self.row(2)
            let march = Self.row(3)
            try await expectEqual(Self.counts(january, february, in: world), [2, 0, 0, 0])
            try await expectEqual(Self.counts(february, in: world), [0, 0, 1, 0])
            try await expectEqual(Self.counts(march, february, january, in: world), [1, 0, 2, 0])
            // Two rows of one day are two gifts.
            try await expectEqual(Self.counts(january, Self.row(1, 20), in: world), [1, 0, 1, 0])
            try await expectEqual(Self.counts(Self.row(1, 20), january, in: world), [0, 0, 2, 0])
            try await expectEqual(world.offline(), 17_000)
        }
    }

    /// Alone with March, the refund can only be linked to that gift. In the whole year it is January's.
    @Test(arguments: [1, 3])
    func aCumulativeFileDeductsARefundOnce(firstMonth: Int) async throws {
        try await DonorScene.run { world in
            let header = "Transaction ID,Reference Txn ID,Type,Name,Amount,Date"
            let gifts = (1...3).map { "SO-ALDER-01,,Payment,Ada Alder,50,2024-0\($0)-15" }
            let refund = "R1,SO-ALDER-01,Refund,Ada Alder,-30,2024-01-20"
            _ = try await world.importLines(header, gifts[firstMonth - 1], refund)
            try await expectEqual(world.offline(), 2_000)
            let preview = try await world.upload(([header, refund] + gifts).joined(separator: "\n").utf8)
            _ = try await world.answerImport(preview, ticking: [""])
            try await expectEqual(world.finish(preview)["status"].string, "done")
            try await expectEqual(world.offline(), 12_000)
        }
    }

    @Test func undoneGiftsCauseNoWarning() async throws {
        try await DonorScene.run { world in
            let imports = [
                try await Self.load([Self.row(1)], in: world), try await Self.load([Self.row(2)], in: world),
            ]
            for done in imports.reversed() { _ = try await world.finish(done, "undo") }
            try await expectEqual(Self.counts(Self.row(3), in: world), [1, 0, 0, 0])
        }
    }

    @Test func aLaterRefundIsDeductedOnceFromTheLatestGiftBeforeIt() async throws {
        try await DonorScene.run { world in
            try await Self.load([Self.row(1, 10)], in: world)
            try await Self.load([Self.row(2)], in: world)
            let header = "Transaction ID,Reference Txn ID,Type,Name,Amount,Date"
            let refund = "R1,SO-ALDER-01,Refund,Ada Alder,-30,2024-03-20"
            try await expectEqual(world.importLines(header, refund), [0, 1, 0])
            try await Self.load([Self.row(3)], in: world)
            try await expectEqual(world.importLines(header, refund), [0, 0, 0])
            try await expectEqual(world.offline(), 8_000)
        }
    }
}
