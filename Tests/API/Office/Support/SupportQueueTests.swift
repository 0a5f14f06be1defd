import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct SupportQueueTests {
    private static func agentsBrowser(_ scene: SupportScene) async throws -> Browser {
        let browser = Browser(scene.client.client)
        let login = ["username": scene.gil.username, "password": scene.gil.password]
        _ = try await browser.send(browser.open("/sign-in").form(), login)
        return browser
    }

    @Test func theOldestOf120CasesLeadsTheQueue() async throws {
        try await SupportScene.run { scene in
            for number in 1...120 { _ = try await scene.raise("Q\(number).", by: number > 60 ? scene.hana : scene.jo) }
            let path = SupportScene.cases + "?limit=2"
            try await expectEqual(scene.list("subject", path, as: scene.gil), ["Q120.", "Q119."])
            try await expectEqual(scene.list("subject", path + "&order=deadline", as: scene.gil), ["Q1.", "Q2."])
            let refused = try await scene.get(path + "&order=oldest", as: scene.gil)
            expectContains(refused.text, "must be one of newest, deadline")
            let queue = try await Self.agentsBrowser(scene).open("/support").text
            expectContains(queue, "Q1.")
            expectContains(queue, "Q100.")
            expectNotContains(queue, "Q101.")
            expectContains(queue, "More cases")
        }
    }

    @Test func aConversationShowsTheMessagesBeforeAPosition() async throws {
        try await SupportScene.run { scene in
            let path = try await scene.raise()
            for text in ["Second.", "Third."] { try await scene.say(text, in: path, as: scene.jo) }
            let page = try await Self.agentsBrowser(scene).open(
                "/support/cases/\(SupportScene.id(in: path))?all=1&before=2"
            )
            expectContains(page.text, "Second.")
            expectNotContains(page.text, "Third.")
        }
    }

    @Test func aCaseWithTheMostIndexEntriesAndFilesFitsOneCommit() async throws {
        try await SupportScene.run { scene in
            func characters(_ range: Range<UInt32>) -> String {
                String(String.UnicodeScalarView(range.compactMap { Unicode.Scalar(0x4E00 + $0) }))
            }
            let name = #"{"name": "\#(characters(0..<100))"}"#
            try await expectEqual(scene.patch("/v1/users/me", as: scene.jo, name).status, 200)
            var files: [String] = []
            for _ in 0..<20 { files.append(try await scene.upload(as: scene.jo)) }
            let body =
                #"{"subject": "\#(characters(0..<150))", "text": "\#(characters(0..<420))", "attachmentIds": \#(files)}"#
            try await expectEqual(scene.post(SupportScene.cases, as: scene.jo, body).status, 201)
        }
    }
}
