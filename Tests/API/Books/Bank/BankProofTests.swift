import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import APITestSupport

/// What a preselection needs as its proof.
@Suite struct BankProofTests {
    @Test func anExceptionChangesOneLine() async throws {
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable(with: ["2031-01-03,Ada Alder,ROOF,25.00,,"])
            try await table.remember(donors: "Ada Alder")
            table = try await scene.bankTable(with: ["2031-01-20,Ada Alder,ROOF,25.00,,"])
            try await table.decideFirst(as: "Not for")
            table = try await scene.bankTable(with: ["2031-02-03,Ada Alder,ROOF,25.00,,"])
            expectEqual(table.proposals, [RowProposal(decision: "gift", donor: "Ada Alder")])
        }
    }

    @Test(arguments: ["void", "open", "ignored", "another donor"])
    func takingBackTheRememberedLineKeepsTheMemory(change: String) async throws {
        let line = "2031-01-03,Ada Alder,ROOF,25.00,,125.00"
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable(with: [line])
            try await table.remember(donors: "Ada Alder")
            if change == "void" {
                let gift = try require(try await scene.items("/gifts").first?["id"].string)
                try await scene.void(gift)
            } else if change == "another donor" {
                let id = try require(try await scene.items("/imports").first?["id"].string)
                try await scene.json(.put, "/v1/imports/\(id)/decisions/2", #"{"decision": "gift", "name": "Mia Roy"}"#)
                // Within half a year of Mia's gift, the row would ask, because two donors share its text and amount.
                table = try await scene.bankTable(with: ["2030-03-03,Ada Alder,ROOF,25.00,,"])
                return expectEqual(table.proposals, [RowProposal(decision: "gift", donor: "Ada Alder")])
            } else {
                let id = try require(try await scene.items("/imports").first?["id"].string)
                try await scene.json(.put, "/v1/imports/\(id)/decisions/2", #"{"decision": "open"}"#)
                table = try await scene.bankTable(with: [line, "2031-01-04,City Power,,,5.00,"])
                if change == "ignored" { try await table.decideFirst(as: "Not for") }
            }
            table = try await scene.bankTable(with: ["2031-02-03,Ada Alder,ROOF,25.00,,"])
            expectEqual(table.proposals.last, RowProposal(decision: "gift", donor: "Ada Alder"))
        }
    }

    @Test func namesakesAreRememberedByTheirAmounts() async throws {
        @Sendable func month(_ number: Int, _ amounts: Int...) -> [String] {
            amounts.map { "2031-0\(number)-03,J SMITH,DONATION,\($0).00,," }
        }
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable(with: month(1, 10, 30, 20, 20))
            try await table.remember(donors: "John Smith", "Jane Smith", "John Smith", "Jane Smith")
            table = try await scene.bankTable(with: month(2, 10, 30, 20, 5_000))
            expectEqual(
                table.proposals,
                [
                    RowProposal(decision: "gift", donor: "John Smith"),
                    RowProposal(decision: "gift", donor: "Jane Smith"), .empty, .empty,
                ]
            )
            expectContains(table.rows[2].html, "Several donors")
        }
    }

    @Test func aMemoryOfTheEarlierLevelAppliesToTheAmountOfItsLastLine() async throws {
        @Sendable func month(_ number: Int) -> [String] {
            [10, 30].map { "2031-0\(number)-03,J SMITH,DONATION,\($0).00,," }
        }
        try await TreasurerScene.run { scene in
            // Staff have remembered John Smith for the first line of `month(1)`, and Jane Smith for the second.
            let scene = try await scene.migrated("remembered-payers")
            var table = try await scene.bankTable(with: month(2))
            expectEqual(table.proposals, [.empty, RowProposal(decision: "gift", donor: "Jane Smith")])
            try await table.remember(donors: "John Smith")
            table = try await scene.bankTable(with: month(3))
            expectEqual(
                table.proposals,
                [
                    RowProposal(decision: "gift", donor: "John Smith"),
                    RowProposal(decision: "gift", donor: "Jane Smith"),
                ]
            )

            table.set("forget", of: table.rows[1], to: "on")
            try await table.confirm()
            table = try await scene.bankTable(with: month(3).map { $0.replacing("-03,", with: "-09,") })
            expectEqual(table.proposals, [RowProposal(decision: "gift", donor: "John Smith"), .empty])
        }
    }

    @Test func aTimeIsNoPartOfThePayerButAMembersNumberIs() async throws {
        let header = "Date,Description,Amount\n"
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable()
            try await table.upload(
                header + #"2031-01-03,"ALDER A , ROOF 047 , FP 03/01/31 0213",25.00"#,
                to: scene.event
            )
            try await table.remember(donors: "Ada Alder")
            let lines = ["047", "012"].map { #"2031-02-03,"ALDER A , ROOF \#($0) , FP 03/02/31 1147",25.00"# }
            try await table.upload(header + lines.joined(separator: "\n"), to: scene.event)
            expectEqual(table.proposals, [RowProposal(decision: "gift", donor: "Ada Alder"), .empty])
        }
    }

    @Test(arguments: ["transfer", "cheque"]) func aNameSelectsNoRefundAndNoBounce(method: String) async throws {
        try await TreasurerScene.run { scene in
            let gift = try await scene.cheque(10_000, on: "2030-12-20", method: method)
            if method == "cheque" { _ = try await scene.deposit([gift], on: "2030-12-21") }
            let table = try await scene.bankTable(with: ["2031-03-03,Margaret Okafor,FETE FLOAT,,100.00,"])
            expectEqual(table.proposals, [.empty])
            expect(table.rows[0].options.contains { $0.text.hasPrefix("Refund of") })
        }
    }

    @Test func aNameOffersAKnownDonorAndTheirPromiseButSelectsNeither() async throws {
        try await TreasurerScene.run { scene in
            let event = "/v1/events/\(scene.event)"
            let type = try await scene.create(event + "/ticket-types", #"{"name": "Seat", "price": 10000}"#)
            let guest = #"{"ticketTypeId": "\#(type)", "name": "Priya Nair", "payment": "free"}"#
            let party = try await scene.create(event + "/staff-orders", guest)
            try await scene.json(.put, event + "/parties/\(party)/paddle", #"{"paddle": 113}"#)
            try await scene.create(event + "/commitments", #"{"paddle": 113, "amount": 7000}"#)
            try await scene.recordTransfer(500, from: "John Smith", on: "2030-01-05")

            var table = try await scene.bankTable(with: [
                "2031-03-03,John Smith,,40.00,,", "2031-03-04,P Nair,,70.00,,",
            ])
            expectEqual(table.rows.map(\.decision), ["", ""])
            expectEqual(table.rows[0].donor, "")
            expectPrefix(table.rows[1].options[1].text, "Pays a promise")
            try await table.decideFirst(as: "A new gift from John Smith")
            try await expectEqual(
                scene.validGifts(),
                [NetGift(donor: "John Smith", amount: 500), NetGift(donor: "John Smith", amount: 4_000)]
            )
        }
    }

    @Test func aGiftWithoutADonorKeepsTheBanksText() async throws {
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable()
            try await table.upload("Date,Description,Amount\n2031-03-03,SHAW T ROOF,40.00", to: scene.event)
            try await table.decideFirst(as: "A new gift")
            let id = try require(try await scene.items("/imports").first?["id"].string)
            try await scene.json(.put, "/v1/imports/\(id)/decisions/2", #"{"decision": "open"}"#)
            try await table.reload()
            expectEqual(table.rows.map(\.text), ["SHAW T ROOF"])
        }
    }

    @Test func aYearsCardPurchasesNeedNoPress() async throws {
        let shops = ["TESCO STORES", "SCREWFIX DIRECT", "POST OFFICE COUNTER", "AMAZON MARKETPLACE"]
        var lines = ["Date,Description,Amount"]
        for month in 1...12 {
            let prefix = "2030-" + (month < 10 ? "0" : "") + "\(month)-"
            lines.append(prefix + "03,ALDER A ROOF via online banking,25.00")
            // Some have the amount of the gifts.
            lines += (10..<22).map { prefix + "\($0),CARD \(shops[$0 % 4]) via online banking,-\($0 + 5).00" }
        }
        let file = lines.joined(separator: "\n")
        try await TreasurerScene.run { scene in
            try await scene.recordTransfer(2_500, from: "Ben Birch", on: "2029-11-01")
            var table = try await scene.bankTable()
            try await table.upload(file, to: scene.event)
            var purchases = 0
            while table.rows.contains(where: { $0.amount < 0 }) {
                let decisions = table.rows.filter { $0.amount < 0 }.map(\.decision)
                try require(decisions.allSatisfy { $0 == "ignored" }, "\(decisions)")
                purchases += decisions.count
                try await table.confirm()
            }
            expectEqual(purchases, 144)
            expectEqual(table.rows.count, 12)
        }
    }

    @Test(arguments: ["UNPAID ITEM,,,7.00,", "ITEM 9,,,200.00,", "Tom Shaw,,,10.00,"])
    func moneyThatMayGoBackWaitsForItsDepositOrItsGift(line: String) async throws {
        try await TreasurerScene.run { scene in
            try await scene.cheque(20_000, on: "2031-03-01")
            let credits = ["2031-03-02,COUNTER CREDIT,,200.00,,", "2031-03-03,Tom Shaw,,60.00,,"]
            let row = try await require(scene.bankTable(with: credits + ["2031-03-05," + line]).rows.last)
            expectEqual(row.decision, "")
            expectEqual(row.options.map(\.text), ["Decide later", "Not for these books"])
            expectContains(row.html, "confirm its gift or its deposit first")
        }
    }

    @Test(arguments: ["cheque", "cash"], [false, true])
    func closingListsWhatMayRefundAPaymentInHand(method: String, isRecordedLate: Bool) async throws {
        let lines = [
            "2031-01-02,Early Ltd,,,20.00,", "2031-01-10,Alan Alder,,,30.00,", "2031-01-11,Large Ltd,,,100.01,",
            "2031-01-12,Tesco,CARD 1234,,20.00,", "2031-01-13,City Power,Direct debit,,20.00,",
            "2031-01-14,,Monthly fee,,5.00,",
        ]
        try await TreasurerScene.run { scene in
            if !isRecordedLate { try await scene.cheque(10_000, on: "2031-01-05", method: method) }
            var table = try await scene.bankTable(with: lines)
            try await table.confirm()
            expect(table.rows.isEmpty)
            if isRecordedLate {
                try await expect(!scene.closingPage(of: "2031-01").contains("possibly a refund"))
                try await scene.cheque(10_000, on: "2031-01-05", method: method)
            }
            try await scene.closingPage(of: "2031-01").expect(has: "possibly a refund: 1", "Alan Alder")
        }
    }

    @Test(arguments: [false, true]) func theNextClosingListsARefundThatWasLeftOutLate(isUploadedLate: Bool) async throws
    {
        let lines = ["2030-12-10,Alan Alder,,,30.00,", "2030-12-11,Large Ltd,,,200.00,"]
        try await TreasurerScene.run { scene in
            try await scene.cheque(10_000, on: "2030-12-05")
            if !isUploadedLate { _ = try await scene.bankTable(with: lines) }
            try await scene.close("2030-12")
            var table = try await scene.bankTable(with: isUploadedLate ? lines : [])
            try await table.confirm()
            try await scene.closingPage(of: "2031-01").expect(has: "possibly a refund: 1", "Alan Alder")

            try await scene.advance(to: "2031-03-10T16:00:00Z")
            try await scene.close("2031-01")
            _ = try await scene.bankTable(with: lines + ["2031-02-11,Large Ltd,,,200.00,"])
            try await expect(!scene.closingPage(of: "2031-02").contains("possibly a refund"))
        }
    }

    @Test func theNextClosingListsTheRefundOfAChequeThatWasRecordedLate() async throws {
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable(with: ["2030-12-10,Alan Alder,,,30.00,"])
            try await table.confirm()
            try await scene.close("2030-12")
            try await expect(!scene.closingPage(of: "2031-01").contains("possibly a refund"))
            try await scene.cheque(10_000, on: "2030-12-05")
            try await scene.closingPage(of: "2031-01").expect(has: "possibly a refund: 1", "Alan Alder")
        }
    }

    @Test(arguments: [("COUNTER CREDIT", true), ("SHAW T ROOF", false)])
    func aGiftWhoseLineNamesNobodyMayBeRefundedByAnyTransfer(text: String, isListed: Bool) async throws {
        let file = """
            Date,Transaction Type,Description,Amount
            2031-01-05,DEP,\(text),100.00
            2031-01-10,FPO,DEB ALDER DINNER FEE,-30.00
            2031-01-11,DEB,TESCO 1234,-20.00
            2031-01-12,DD,BRITISH GAS,-20.00
            2031-01-13,SO,TOWN HALL,-20.00
            """
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable()
            try await table.upload(file, to: scene.event)
            try await table.decideFirst(as: "A new gift")
            try require(table.rows.isEmpty)
            let page = try await scene.closingPage(of: "2031-01")
            expectEqual(page.contains("possibly a refund"), isListed)
            if isListed { page.expect(has: "possibly a refund: 1", "DEB ALDER") }
        }
    }

    @Test func aLateGiftMentionsItsRefundThatWasLeftOut() async throws {
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable(with: ["2031-03-05,Tom Shaw,,,60.00,"])
            try await table.confirm()
            table = try await scene.bankTable(with: ["2031-02-03,Tom Shaw,,60.00,,"])
            table.page.text.expect(has: "$60.00 went to this payer on 5 March 2031")
        }
    }

    @Test(arguments: ["gift", "ignored"], ["03", "08"])
    func aMemoryDecidesNeitherOfTwoEqualLines(decision: String, day: String) async throws {
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable(with: ["2031-01-03,J SMITH,DONATION,10.00,,"])
            table.set("decision", of: table.rows[0], to: decision)
            table.set("remember", of: table.rows[0], to: "on")
            try await table.confirm()
            table = try await scene.bankTable(with: ["03", day].map { "2031-02-\($0),J SMITH,DONATION,10.00,," })
            expectEqual(table.rows.map(\.decision), ["", ""])
            expectContains(table.rows[0].html, "Several donors")
        }
    }

    @Test func aMemoryLeavesOutNoLineWhoseTextADonorHasUsed() async throws {
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable(with: ["03", "20"].map { "2031-01-\($0),J SMITH,ROOF,10.00,," })
            table.set("decision", of: table.rows[0], to: "gift")
            table.set("decision", of: table.rows[1], to: "ignored")
            table.set("remember", of: table.rows[1], to: "on")
            try await table.confirm()
            table = try await scene.bankTable(with: ["2031-02-03,J SMITH,ROOF,10.00,,"])
            expectEqual(table.rows.map(\.decision), [""])
        }
    }
}
