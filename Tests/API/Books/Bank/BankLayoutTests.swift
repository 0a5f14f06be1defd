import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct BankLayoutTests {
    @Test(arguments: BankSample.all)
    func everyLayoutShowsThePayersTextAndFindsTheDonor(sample: BankSample) async throws {
        try await TreasurerScene.run { scene in
            var scene = scene
            scene.event = try await scene.cause("Hospice", currency: sample.currency)
            try await scene.recordTransfer(sample.recorded.amount, from: sample.recorded.donor, on: sample.recorded.day)
            try await scene.recordTransfer(500, from: "Ben Birch", on: "2025-01-05")
            let file = try DonorScene.sampleExport(sample.name + ".csv")
            var table = try await scene.bankTable()
            // Each upload rewrites the text of the open lines, and must add none.
            for spelling in try [file] + BankSample.respellings(of: file) {
                try await table.upload(spelling, to: scene.event, layout: sample.answers)
                expectEqual(table.rows.map(BankSample.row), sample.rows)
            }
            let uploads = try await scene.items("/imports")
            expectEqual(uploads.map { $0["rows"].int }, Array(repeating: sample.rows.count, count: 3))
            expectEqual(uploads.map { $0["errorCount"].int }, [0, 0, 0])
        }
    }

    @Test func directionsAreReadAndOnlyPendingRowsAreLeftOut() async throws {
        let file = """
            Date,Type,Description,Amount,Credit Debit Indicator,Status,Reference
            2031-03-03,Unpaid,CHEQUE 417,200.00,Debit,Returned,
            2031-03-04,Interest,INTEREST,1.00,Credit,Posted,\(String(repeating: "x", count: 600))
            2031-03-05,ACH,ADA ALDER,50.00,Credit,Pending,
            2031-03-06,ACH,CORA CEDAR,,Credit,Posted,
            yesterday,ACH,BEN BIRCH,20.00,Credit,Posted,
            """
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable()
            try await table.upload(file, to: scene.event)
            expectEqual(table.rows.map(\.amount), [-20_000, 100])
            table.page.text.expect(has: "We could not read 2 rows")
        }
    }

    @Test func aLongIDIsNoError() async throws {
        let id = String(repeating: "ELECTRONIC DEPOSIT 77 ", count: 8)
        let file = """
            DATE,TRANSACTION TYPE,DESCRIPTION,AMOUNT,ID,MEMO,CURRENT BALANCE
            02/13/2031,CREDIT,ADA ALDER,50.00,\(id),,50.00
            02/14/2031,DEBIT,CITY POWER,-20.00,\(id),,30.00
            """
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable()
            try await table.upload(file, to: scene.event)
            expectEqual(table.rows.map(\.amount), [5_000, -2_000])
        }
    }

    @Test func theOtherPartyIsThePayerAndNotTheAccountsHolder() async throws {
        let file = """
            Rekeningnummer;Naam;Munt;Datum;Omschrijving;Valuta;Bedrag;Saldo;Naam tegenpartij;Vrije mededeling
            BE00;OTTER VZW;EUR;13/02/2031;OVERSCHRIJVING;13/02/2031;50,00;50,00;Ada Els;Gift
            """
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable()
            try await table.upload(file, to: scene.cause("Put", currency: "EUR"))
            expectEqual(table.rows.map { [$0.text, $0.donor] }, [["Ada Els · OVERSCHRIJVING", "Ada Els"]])
        }
    }

    @Test func aNewLayoutShowsItsColumnsOnceAndKeepsTheChosenDirection() async throws {
        let file = "Date,Name,Amount,Flag\n2031-02-03,Ada Alder,50.00,I\n2031-02-04,City Power,20.00,O\n"
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable()
            let upload = { (page: Browser.Window, text: String) in
                try await table.browser.send(page.form(), ["event": scene.event], file: Array(text.utf8))
            }
            let columns = try await upload(table.page, file)
            let choice = ["direction": "3", "outgoing": "x, o"]
            _ = try await table.browser.send(columns.form(), choice)

            let next = try await upload(table.browser.open(table.path), file + "2031-02-05,Valley Water,7.00,O\n")
            expectContains(next.address, "?uploaded=")
            try await table.reload()
            expectEqual(table.rows.map(\.amount), [5_000, -2_000, -700])
        }
    }

    @Test func chosenColumnsAndTheDateOrderApplyToLaterFiles() async throws {
        let file = "Date,Details,Extra,Amount\n01/02/2031,CREDIT,SHAW T,5.00\n03/02/2031,CREDIT,ALDER A ROOF,50.00\n"
        try await TreasurerScene.run { scene in
            var table = try await scene.bankTable()
            try await table.upload(file, to: scene.event, layout: ["dateOrder": "day-month-year", "description": "2"])
            try await table.upload(file + "04/02/2031,CREDIT,BIRCH B,20.00\n", to: scene.event)
            expectEqual(table.rows.map(\.day), ["1 February 2031", "3 February 2031", "4 February 2031"])
            expectEqual(table.rows.map(\.text), ["SHAW T", "ALDER A ROOF", "BIRCH B"])
        }
    }

    @Test func aChoiceThatComesAfterTheLinesWereReadIsRefused() async throws {
        let file = Array("Date,Details,Extra,Amount\n03/02/2031,CREDIT,ALDER A ROOF,50.00\n".utf8)
        try await TreasurerScene.run { scene in
            let table = try await scene.bankTable()
            let form = try await table.browser.send(table.page.form(), ["event": scene.event], file: file).form()
            for _ in 0..<2 {
                let read = try await table.browser.send(form, ["dateOrder": "day-month-year", "description": "2"])
                expectEqual(read.status, 200, "\(read.text)")
            }
            for choice in [["dateOrder": "month-day-year"], ["certifiedElsewhere": "yes"], ["giftList": "on"]] {
                let late = try await table.browser.send(form, choice)
                expectEqual(late.status, 409, "\(late.text)")
                expectContains(late.text, "already read with other choices")
            }
        }
    }

    @Test func theAPIReadsTheCooperativeBanksColumnOfNames() async throws {
        try await TreasurerScene.run { scene in
            let file = String(decoding: try DonorScene.sampleExport("bank-volksbank.csv"), as: UTF8.self)
            let cause = try await scene.cause("Hospiz", currency: "EUR")
            let upload = try await scene.previewStatement([], header: file, to: cause)
            let rows = try await scene.client.send(.get, upload + "/rows", as: scene.tess).text
            rows.expect(has: "Ada Alder", "Ben Birch")
        }
    }

    @Test(arguments: ["direction", "payer", "description"])
    func aColumnThatTheFileLacksIsRefused(field: String) async throws {
        let file = Array("Date,Name,Amount,Flag\n2031-02-03,Ada Alder,50.00,I\n".utf8)
        try await TreasurerScene.run { scene in
            let table = try await scene.bankTable()
            let form = try await table.browser.send(table.page.form(), ["event": scene.event], file: file).form()
            for _ in 0..<2 {
                let refused = try await table.browser.send(form, [field: "150"])
                expectEqual(refused.status, 422, "\(refused.text)")
            }
        }
    }
}
