import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

/// Receipts and statements.
extension CharityYear {
    func compareDocuments() async throws {
        // A download repairs its document, so the register is checked first.
        let valid = try await validDocuments()
        let certified = model.items.filter { !$0.isVoid && !$0.isImported && ($0.isTicket || $0.donor != nil) }
        let receipts = valid.filter { $0["kind"].string != "statement" }
        expect("receipts", receipts.flatMap(lines).map { [$0] }, certified.map { [line($0)] })
        let stated = valid.filter { $0["kind"].string == "statement" }.flatMap(lines)
        expect(
            "gifts on valid statements",
            stated.map { [$0] },
            model.gifts.map(line).filter(stated.contains).map { [$0] }
        )
        let exported = try await scene.get("/receipts.csv").columns("Status", "Eligible amount").filter {
            $0[0] == "valid"
        }
        expect(
            "receipts.csv",
            [[exported.compactMap { Int($0[1].filter(\.isNumber)) }.reduce(0, +)]],
            [[certified.sum { max(0, $0.net - ($0.isTicket ? Self.ticketValue : 0)) }]]
        )
        // The oldest have seen the most renames.
        for receipt in receipts.suffix(6) {
            let path = "/receipts/\(receipt["number"].plain)/paper"
            expectUnchanged(path, try await scene.get(path).pdfText)
        }
        try await compareStatements()
        for payer in Self.accounts { try await compareOwnDocuments(of: payer) }
    }

    private func compareStatements() async throws {
        var predicted: [Row] = []
        for (person, all) in donors {
            for (year, gifts) in byYear(all) {
                try expect(
                    await scene.get("/contacts/\(person.id ?? "")/statement?year=\(year)"),
                    prints: gifts.sum(\.net)
                )
                predicted.append([year, gifts.sum(\.net), gifts.map(line).sorted()])
            }
        }
        let found = try await validDocuments(ofKind: "statement")
        expect("statements", found.map { [$0["year"].plain, total($0), lines($0).sorted()] }, predicted)
    }

    /// A payer's view has their anonymous gifts, and follows no merge or move.
    private func compareOwnDocuments(of payer: Int) async throws {
        let user = people[payer].account
        let own = model.gifts.filter { $0.payer == payer }
        let listed = try await send(.get, "/v1/users/me/statements", as: user).json["items"].array ?? []
        expect(
            "own statements",
            listed.map { $0.cells("year", "count") + [total($0)] },
            byYear(own).map { [$0, $1.count, $1.sum(\.net)] }
        )
        for (year, gifts) in byYear(own) {
            let file = try await send(.get, "/v1/users/me/statements/\(scene.organization)?year=\(year)", as: user)
            for part in Dictionary(grouping: gifts, by: { $0.donor == nil }).values {
                try expect(file, prints: part.sum(\.net))
            }
        }
        for (id, gift) in zip(ids, model.items) where gift.payer == payer && gift.donor == nil {
            let donation = try await send(.get, "/v1/transactions/\(id)", as: user).json["donationId"].plain
            try expect(await send(.get, "/v1/donations/\(donation)/receipt", as: user), prints: gift.net)
        }
    }

    /// Also checks that no document has changed, other than by its cancellation. Newest first.
    private func validDocuments(ofKind kind: String? = nil) async throws -> [ReadJSON] {
        var valid: [ReadJSON] = []
        for entry in try await scene.items("/receipts?limit=1000") where kind == nil || entry["kind"].string == kind {
            let response = try await scene.get("/receipts/\(entry["number"].plain)")
            expectUnchanged(
                entry["number"].plain,
                response.text.replacing(#/"(status|cancelledAt|replacedBy)":"[^"]*",/#, with: "")
            )
            if entry["status"].string == "valid" { valid.append(response.json) }
        }
        return valid
    }

    private func expect(
        _ file: APIResponse,
        prints cents: Int,
        sourceLocation: SourceLocation = #_sourceLocation
    ) throws {
        let text = try file.pdfText
        let numbers = text.filter { $0 != "," }.split { !$0.isNumber && $0 != "." }
        expectContains(numbers, cents.dollars[...], "\(text)", sourceLocation: sourceLocation)
    }

    private func byYear(_ gifts: [YearModel.Item]) -> [(key: Substring, value: [YearModel.Item])] {
        Dictionary(grouping: gifts) { $0.date.prefix(4) }.sorted { $0.key < $1.key }
    }

    private func line(_ item: YearModel.Item) -> String { "\(item.date) \(item.gross) \(item.gross - item.net)" }

    private func lines(_ document: ReadJSON) -> [String] {
        (document["gifts"].array ?? []).map { $0.cells("date", "amount", "returned").joined(separator: " ") }
    }

    private func total(_ document: ReadJSON) -> String { document["totals"].array?.first?.plain ?? "" }
}
