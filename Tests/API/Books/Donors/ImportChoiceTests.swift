import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct ImportChoiceTests {
    private static let file = """
        Name,Amount,Date,Status,Phone
        Ada,10,2024-01-01,Paid,1
        Bo,20,2024-01-02,paid,2
        Cy,40,2024-01-03,Failed,3
        Di,80,2024-01-04,Maksettu,4

        """

    @Test func valuesAndRowsCanBeTickedAndUnticked() async throws {
        try await DonorScene.run { scene in
            let preview = try await scene.upload(Self.file.utf8)
            let path = "/v1/imports/\(preview.json["id"].string ?? "")"
            let values = try require(preview.json["values"].array)
            expectEqual(values.map { $0["value"].string }, ["Paid", "Failed", "Maksettu"])
            expectEqual(values.map { $0["count"].int }, [2, 1, 1])
            expectEqual(values.map { $0["sum"].int }, [3_000, 4_000, 8_000])
            expectEqual(values.map { $0["include"] }, [.bool(true), .bool(false), .null])
            expectEqual(preview.json["unusedColumns"].array?.map(\.int), [4])
            try await expectEqual(scene.post(path + "/confirm").code, "import-has-questions")
            try await expectEqual(
                scene.correctImport(preview, #"{"values": [{"id": "x", "include": true}]}"#).status,
                422
            )

            _ = try await scene.answerImport(preview, ticking: ["Maksettu"])
            _ = try await scene.correctImport(preview, #"{"lines": [{"line": 3, "include": false}]}"#)
            let rows = try await scene.get(path + "/rows").json["items"].array
            expectEqual(rows?.map { $0["outcome"].string }, ["gift", "left-out", "left-out", "gift"])
            try await expectEqual(scene.finish(preview)["values"].array, [])
            try await expectEqual(scene.offline(), 9_000)
            try await expectEqual(scene.get(path + "/rows").code, "illegal-transition")

            let again = try await scene.answerImport(scene.upload(Self.file.utf8), ticking: ["Maksettu"])
            expectEqual(again.json["excludedLines"].array?.map(\.int), [3])
            try await scene.finish(scene.correctImport(again, #"{"lines": [{"line": 3, "include": true}]}"#))
            try await expectEqual(scene.offline(), 11_000)
        }
    }

    @Test func thePageAsksAndUnticksRows() async throws {
        try await DonorScene.run { scene in
            let more = (6...60).map { "D\($0),1,2024-02-01,Paid," }.joined(separator: "\n")
            let preview = try await scene.upload((Self.file + more).utf8).json
            let browser = try await Browser(scene.client.client, as: scene.tess)
            func form(_ step: String, in page: Browser.Window) throws -> Browser.WebForm {
                let forms = page.html.matches(of: #/<form([^>]*)>(.*?)</form>/#.dotMatchesNewlines())
                    .map { Browser.WebForm(head: String($0.1), body: String($0.2), on: page.address) }
                return try require(forms.first { $0.fields["step"] == step }, "\(page.text)")
            }
            var page = try await browser.open(
                "/organizations/\(scene.organization)/imports/\(preview["id"].string ?? "")"
            )
            for text in ["Maksettu 1 row, €80 Please decide", "Unused columns: Phone", "Status is “Failed”."] {
                expectContains(page.text, text)
            }
            let unknown = try require(preview["values"].array?.last?["id"].string)
            page = try await browser.send(form("answer", in: page), ["value-\(unknown)": "on"])
            page = try await browser.send(form("confirm", in: page), ["update": "on"])
            expectContains(page.text, "Import 58 gifts")

            let next = try require(page.html.firstMatch(of: #/name="next" value="([^"]*)"/#))
            var rows = try form("confirm", in: await browser.send(page.form(), ["next": String(next.1)]))
            expectEqual(rows.fields.removeValue(forKey: "line-60"), "on")
            expectNil(rows.fields["line-51"])
            page = try await browser.send(rows)
            expectContains(page.text, "You have unticked this row.")
            _ = try await browser.send(form("confirm", in: page))
            try await scene.runJobs()
            try await expectEqual(scene.offline(), 16_400)
        }
    }
}
