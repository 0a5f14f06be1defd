import TestAssertions
import Testing

@Suite struct ImportRulesTests {
    /// Returns the gifts and errors, or else the questions. Each row is `name,amount` and its further cells.
    private func read(_ headers: String, _ rows: String...) async throws -> [ReadOutcome] {
        let file = (["Date,Name,Amount," + headers] + rows.map { "2025-03-04," + $0 }).joined(separator: "\n")
        return try await ImportReadingTests.read(file.utf8)
    }

    @Test(arguments: ["Contribution Status", "Zahlungsstatus", "Result", "State", "Xyz", ""])
    func aStatusIsFoundByItsNameOrItsValues(header: String) async throws {
        try await expectEqual(
            read(header, "A,1,Completed", "B,2,Failed", "C,3,Refunded", "D,4,Pending"),
            [.gift(name: "A", amount: 1_00)]
        )
    }

    @Test func onlyKnownPaidStatusesAreBooked() async throws {
        for status in [
            "requires_payment_method", "Bounced", "Rejected", "Pledged", "Not paid", "Échoué", "Charged back",
        ] {
            try await expectEqual(
                read("Status", "A,1,Charged", "B,2,\(status)"),
                [.gift(name: "A", amount: 1_00)],
                "\(status)"
            )
        }
        for status in ["Hylätty", "失敗", "Paid in part", "Not refunded", "Refund failed", "Disputed", "7", ""] {
            try await expectEqual(read("Status", "A,1,Paid", "B,2,\(status)"), [.question("values")], "\(status)")
        }
    }

    @Test func columnsInAnUnknownLanguageAreFoundByTheirShape() async throws {
        try await expectEqual(read("Állapot", "A,1,Sikeres", "B,2,Sikeres", "C,3,Sikertelen"), [.question("values")])
        try await expectEqual(read("Visszatérítés", "A,5,0", "B,6,6", "C,7,2"), [.question("values")])
        try await expectEqual(read("Fajta", "A,5,Donation", "A,2,Refund"), [.gift(name: "A", amount: 3_00)])
        try await expectEqual(read("Irány", "A,5,C", "B,6,D"), [.gift(name: "A", amount: 5_00)])
    }

    @Test func aPlainSheetNeedsNoAnswer() async throws {
        let gifts = try await read(
            "Campaign,Thanked,State,Method,Note,ID",
            "A,1,Winter,yes,OK,Debit card,In memory of Jo,1",
            "B,2,Winter,no,MA,PayPal,,2",
            "C,3,Spring,no,MA,Cash,Thank you,3"
        )
        expectEqual(
            gifts,
            [.gift(name: "A", amount: 1_00), .gift(name: "B", amount: 2_00), .gift(name: "C", amount: 3_00)]
        )
    }

    @Test func refundColumnsAndDisputesAreDeducted() async throws {
        try await expectEqual(
            read("Refund Amount,Status", "A,100,60,Paid", "B,50,50,Paid", "C,9,-2,Refunded"),
            [
                .gift(name: "A", amount: 40_00), .gift(name: "C", amount: 7_00),
            ]
        )
        try await expectEqual(read("Refunded", "A,5,no", "B,6,yes"), [.gift(name: "A", amount: 5_00)])
        try await expectEqual(read("Refunded", "A,5,0", "B,6,1"), [.gift(name: "A", amount: 5_00)])
        try await expectEqual(read("Refund ID", "A,5,", "B,6,re_1"), [.question("values")])
        try await expectEqual(read("Attendee Status", "A,5,Attending", "B,6,Refunded"), [.question("values")])
        try await expectEqual(read("Recurring Status", "A,5,Cancelled"), [.gift(name: "A", amount: 5_00)])
        try await expectEqual(read("Refund Date", "A,5,", "B,6,2025-04-01"), [.question("values")])
        try await expectEqual(read("Status", "A,5,Partially refunded"), [.error(line: 2)])
        try await expectEqual(
            read("Disputed Amount,Dispute Status", "A,5,5,won", "B,6,6,lost", "C,7,,"),
            [.gift(name: "A", amount: 5_00), .gift(name: "C", amount: 7_00)]
        )
        try await expectEqual(read("Disputed Amount,Dispute Status", "A,5,5,needs_response"), [.question("values")])
    }

    @Test func refundRowsAreDeductedOnceInAnyOrder() async throws {
        try await expectEqual(
            read("Type", "A,-60,Refund", "A,100,Donation", "B,5,Donation"),
            [.gift(name: "A", amount: 40_00), .gift(name: "B", amount: 5_00)]
        )
        try await expectEqual(read("Type", "A,100,Donation", "A,60,Refund"), [.gift(name: "A", amount: 40_00)])
        try await expectEqual(
            read("Type,Refund Amount", "A,100,Donation,60", "A,-60,Refund,"),
            [.gift(name: "A", amount: 40_00)]
        )
        try await expectEqual(
            read("Type,Status", "A,9,Donation,Paid", "A,-9,Refund,Failed"),
            [.gift(name: "A", amount: 9_00)]
        )
        try await expectEqual(
            read("Type,Status", "A,9,Gift,Paid", "A,9,Gift,Refunded", "A,-9,Refund,Paid"),
            [.gift(name: "A", amount: 9_00)]
        )
        try await expectEqual(
            read("Type", "A,100,Donation", "A,30,Ticket", "A,-30,Refund"),
            [.gift(name: "A", amount: 100_00)]
        )
        try await expectEqual(
            read("Type", "A,5,Donation", "B,-5,Refund"),
            [.gift(name: "A", amount: 5_00), .error(line: 3)]
        )
        try await expectEqual(read("Note", "A,100,", "A,(100.00),", "B,5,"), [.gift(name: "B", amount: 5_00)])
        try await expectEqual(read("Note", "A,100,", "A,-30,"), [.question("values")])
    }

    @Test func otherMoneyIsLeftOutOrAskedAbout() async throws {
        try await expectEqual(
            read("Financial Type", "A,5,Donation", "B,80,Event Fee"),
            [.gift(name: "A", amount: 5_00)]
        )
        try await expectEqual(read("Credit/Debit", "A,5,Credit", "B,900,Debit"), [.gift(name: "A", amount: 5_00)])
        try await expectEqual(read("Note", "A,5,", "Total,5,"), [.gift(name: "A", amount: 5_00)])
        for row in ["Total March,5,", "Stripe Payments,5,", "B,5,Payout 12", "B,5,cheque bounced", "B,5,2 x Dinner"] {
            try await expectEqual(read("Note", "A,5,", row), [.question("values")], "\(row)")
        }
        try await expectEqual(read("Transaction ID", "A,5,T1", "A,5,T1"), [.question("values")])
    }

    @Test(arguments: [
        ("Date", "2026-01-01T02:30:00Z"), ("Date (UTC)", "2026-01-01 02:30"), ("date_utc", "2026-01-01 02:30"),
        ("Date", "2026-01-01T05:59:59.123+01:00"), ("Date", "2026-01-01 10:00 GMT+0530"), ("Date", "2025-12-31 23:30"),
        ("Date,Time,TimeZone", "12/30/2025,9:15 PM,PST"), ("Date (Europe/Berlin),Time", "2026-01-01,12:10 AM"),
        ("Date (UTC)", "2025-12-31"),
    ])
    func aTimeWithAZoneBecomesTheOrganizationsDay(headers: String, cells: String) async throws {
        try await expectEqual(
            ImportReadingTests.read("Name,Amount,\(headers)\nA,1,\(cells)".utf8),
            [.gift(name: "A", amount: 100, date: "2025-12-31")]
        )
    }
}
