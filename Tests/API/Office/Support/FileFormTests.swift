import Domain
import HTTPTypes
import Raft
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework
@testable import APIRequestHandling
@testable import APITestSupport

/// Files in the pages' forms.
@Suite struct FileFormTests {
    private static let contentType = "multipart/form-data; boundary=----Boundary7"

    private static func body(_ fields: [String: String], files: [(name: String, content: String)]) -> [UInt8] {
        let start = "------Boundary7\r\nContent-Disposition: form-data; name="
        let texts = fields.map { "\(start)\"\($0)\"\r\n\r\n\($1)\r\n" }
        let uploads = files.map {
            "\(start)\"files\"; filename=\"\($0.name)\"\r\nContent-Type: text/plain\r\n\r\n\($0.content)\r\n"
        }
        return Array((texts + uploads + ["------Boundary7--\r\n"]).joined().utf8)
    }

    @Test func parsesBrowserMultipartForms() throws {
        let files = [("a; b=%22ü%22.txt", "\r\n--\r\n\r\n"), ("", ""), ("empty", "")]
        let form = try MultipartForm(
            Self.body(["text": "a\r\nb", "none": ""], files: files),
            contentType: Self.contentType
        )
        expectEqual(form.fields, ["text": "a\r\nb", "none": ""])
        expectEqual(form.files.map(\.name), ["a; b=\"ü\".txt", "empty"])
        expectEqual(form.files.map { Array($0.content) }, [Array("\r\n--\r\n\r\n".utf8), []])
    }

    @Test func discardsFilesWhereverTheChunksEnd() throws {
        let whole = Self.body(["text": "a\r\n\r\nb"], files: [("a.txt", "\r\n------Boundary\r\n\r\n"), ("b.txt", "b")])
        let expected = Self.body(["text": "a\r\n\r\nb"], files: [("a.txt", ""), ("b.txt", "")])
        for size in 1...whole.count {
            var filter = MultipartForm.FileFilter(delimiter: try MultipartForm.delimiter(in: Self.contentType))
            for start in stride(from: 0, to: whole.count, by: size) { filter.append(whole[start...].prefix(size)) }
            expectEqual(filter.body, expected)
        }
    }

    @Test func refusesATruncatedFormAndSurvivesADamagedOne() {
        let whole = Self.body(["text": "a"], files: [("a.txt", "content")])
        for count in 0..<whole.count - 2 {
            expectThrows(Problem.self) { try MultipartForm(Array(whole[..<count]), contentType: Self.contentType) }
        }
        var random = SeededGenerator(seed: 1)
        let alphabet = Array("\r\n-\";=:a\u{FF}".utf8)
        for _ in 0..<1_000 {
            var bytes = whole
            for _ in 0..<3 {
                let index = Int.random(in: 0..<bytes.count - 2, using: &random)
                let insertion = alphabet.shuffled(using: &random).prefix(Int.random(in: 0...2, using: &random))
                bytes.replaceSubrange(index...index + 1, with: insertion)
            }
            let form = try? MultipartForm(bytes, contentType: Self.contentType)
            expect(form?.files.allSatisfy { !$0.name.isEmpty && $0.content.count < whole.count } != false)
        }
    }

    @Test func filesSurviveAValidationErrorAndADoubleClick() async throws {
        try await FileScene.run { scene async throws in
            let browser = Browser(scene.client.client)
            try await browser.signUp("ada")
            scene.settings.set(.attachmentBytes, to: 5)
            let page = "/meetings/new"
            let send = { (fields: [String: String], files: [(name: String, content: String)]) in
                let cookie = "gala=\(browser.session ?? "")"
                var headers: HTTPFields = [.cookie: cookie, .contentType: Self.contentType, .fetchSite: "same-origin"]
                headers[.contentLength] = "\(Self.body(fields, files: files).count)"
                let client = TestServer.Client(client: scene.client.client, token: "")
                let answer = try await client.send(.post, page, headers, body: Self.body(fields, files: files))
                return Browser.Window(address: page, status: answer.status, headers: answer.headers, html: answer.text)
            }
            var fields = try await browser.open(page).form().fields
            fields["files"] = nil
            try await expectEqual(send(fields.merging(["token": "forged"]) { $1 }, [("a.txt", "a")]).status, 403)
            expectEqual(scene.storedParts, 0)

            let files = [("<b>.txt", "small"), ("big.txt", "too large")]
            let refused = try await send(fields, files)
            let again = try await send(fields, files)
            expectEqual(refused.status, 422)
            expectContains(refused.text, "“big.txt” is larger than 5 bytes.")
            let ticked = try refused.form().fields.filter { $0.key.hasPrefix("file-") }
            expectEqual(Array(ticked.values), ["<b>.txt"])
            expectNotContains(refused.html, "<b>.txt")
            expectEqual(scene.storedParts, 1)
            try expectEqual(again.form().fields.filter { $0.key.hasPrefix("file-") }, ticked)

            let link = "/files/\(ticked.keys.first?.dropFirst(5) ?? "")"
            try await expectEqual(browser.open(link).html, "small")
            expect(try await Browser(scene.client.client).open(link).address.hasPrefix("/sign-in"))
            browser.session = nil
            fields["name"] = "Trustees"
            let signIn = try await send(fields, [("b.txt", "b")])
            expectEqual(signIn.status, 401)
            expectContains(signIn.html, "Trustees")
            expectEqual(scene.storedParts, 1)
            let large = [("b.txt", String(repeating: "b", count: 64 << 10))]
            expect(try await send(fields, large).html.contains("Trustees"))
            expectEqual(scene.storedParts, 1)
        }
    }
}
