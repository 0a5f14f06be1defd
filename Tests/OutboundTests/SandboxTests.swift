import Domain
import FoundationEssentials
import Hummingbird
import HummingbirdTesting
import NIOPosix
import TestAssertions
import Testing

@testable import GalaServer
@testable import Outbound

/// Sends outbound calls to the sandbox and reads them back from its outbox.
@Suite(.timeLimit(.minutes(2))) final class SandboxTests {
    private let directory =
        "\(FileManager.default.temporaryDirectory.path)/gala-outbox-\(UInt64.random(in: 0 ... .max))"
    private let threads = NIOThreadPool(numberOfThreads: 2)

    init() { threads.start() }

    deinit {
        threads.shutdownGracefully { _ in }
        try? FileManager.default.removeItem(atPath: directory)
    }

    private func mail(to recipient: String, _ text: String) -> OutgoingMail {
        let message = "From: a@example.org\r\nTo: \(recipient)\r\nSubject: \(text)\r\n\r\n.\r\n..x\r\n\(text)\r\n\r\n"
        return OutgoingMail(sender: "a@example.org", recipient: recipient, message: Array(message.utf8))
    }

    @Test func mailsRoundTrip() async throws {
        let outbox = try Outbox(directory: directory)
        let server = try await SMTPServer.start(on: .init(host: "127.0.0.1", port: 0), outbox: outbox, threads: threads)
        let port = server.channel.localAddress?.port ?? 0
        let mailServer = MailServer(host: "127.0.0.1", port: port, security: .plainToLoopback)
        let outbound = CurlTransport(OutboundOptions(mail: mailServer, allowsPrivateAddresses: true))
        var mails = ["ada@example.org", "ädä@example.org", "ada+tag@example.org", "o'neil@example.org"].map {
            mail(to: $0, "Grüße \($0)")
        }
        mails.append(mail(to: "large@example.org", String(repeating: "0123456789\r\n", count: 20_000)))
        await withTaskGroup { group in
            for mail in mails { group.addTask { await expectEqual(outbound.send(mail), .done) } }
        }
        await outbound.shutDown()
        await server.close()
        for mail in mails {
            let item = try require(outbox.items.first { $0.details.to == [mail.recipient] })
            expectEqual(outbox.content(of: item), mail.message)
            expectEqual(item.details.from, mail.sender)
            try expectEqual(Data(contentsOf: URL(filePath: "\(directory)/\(item.id).eml")), Data(mail.message))
        }
        expectEqual(outbox.items.count, mails.count)
    }

    @Test func theOutboxIsKeptOverARestartAndLimited() throws {
        var limits = Outbox.Limits()
        limits.items = 3
        func keep(_ outbox: Outbox, _ text: String) throws {
            _ = try outbox.keep(.init(kind: .sms, path: "/sms", headers: [:]), Array(text.utf8))
        }
        func texts(_ outbox: Outbox) -> [String] {
            outbox.items.map { String(decoding: outbox.content(of: $0) ?? [], as: UTF8.self) }
        }
        do {
            let outbox = try Outbox(directory: directory, limits: limits)
            for text in ["1", "2", "3", "4"] { try keep(outbox, text) }
            expectEqual(texts(outbox), ["4", "3", "2"])
            expectThrows(StartFailure.self) { try Outbox(directory: directory) }
        }
        // A crash may leave a partial file.
        try Data("half".utf8).write(to: URL(filePath: directory + "/9.eml.draft"))
        try Data("{}".utf8).write(to: URL(filePath: directory + "/9.json"))
        limits.items = 2
        let outbox = try Outbox(directory: directory, limits: limits)
        expectEqual(texts(outbox), ["4", "3"])
        try keep(outbox, "5")
        expectEqual(texts(outbox), ["5", "4"])
        try expectEqual(FileManager.default.contentsOfDirectory(atPath: directory).count, 5)
    }

    @Test func idsAscend() {
        expectEqual(OutboxItem.id(at: Date(timeIntervalSince1970: 1)), "19700101T000001000000")
        expectEqual(OutboxItem.id(after: "19700101T000001000999"), "19700101T000001001000")
        expectEqual(OutboxItem.id(after: ""), "")
    }

    @Test func postsAndMailsAreShown() async throws {
        let outbox = try Outbox(directory: directory)
        let source = Array("Subject: Hello\r\n\r\nhttps://example.org/x".utf8)
        _ = try outbox.keep(.init(kind: .mail, from: "a@b", to: ["Ada@example.org"], subject: "Hello"), source)
        let router = Router()
        OutboxRoutes(outbox: outbox, threads: threads).add(to: router)
        let application = Application(router: router)
        try await application.test(.router) { client in
            let body = ByteBuffer(string: #"{"to":"+1"}"#)
            for path in ["/sms", "/push", "/hooks/shop"] {
                try await client.execute(uri: path, method: .post, headers: [.userAgent: "x"], body: body) {
                    expectEqual($0.status, .ok)
                }
            }
            func get(_ path: String) async throws -> (Int, String) {
                try await client.execute(uri: path, method: .get) { ($0.status.code, String(buffer: $0.body)) }
            }
            let all = try await get("/outbox?format=json&limit=2")
            expectContains(all.1, #""path" : "/hooks/shop""#)
            expectContains(all.1, #""text" : "{\"to\":\"+1\"}""#)
            expectContains(all.1, #""nextCursor" : "\#(outbox.items[1].id)""#)
            let older = try await get("/outbox?format=json&cursor=\(outbox.items[1].id)")
            expectContains(older.1, #""kind" : "sms""#)
            expectNotContains(older.1, "nextCursor")
            let mails = try await get("/outbox?format=json&to=ada@EXAMPLE.org")
            expectContains(mails.1, #""https://example.org/x""#)
            expectNotContains(mails.1, "sms")
            let id = try require(outbox.items.last?.id)
            let download = try await get("/outbox/\(id)/source")
            expectComparison(download, ==, (200, String(decoding: source, as: UTF8.self)))
            expect(try await get("/outbox/\(id)").1.contains("<a href=\"https://example.org/x\""))
            expect(try await get("/outbox").1.contains("<a href=\"/outbox/\(id)\">Hello</a>"))
            try await expectEqual(get("/outbox/nothing").0, 404)
            try await expectEqual(get("/outbox/..%2Flock").0, 404)
            for query in ["limit=0", "limit=x", "kind=letter", "who=me"] {
                try await expectEqual(get("/outbox?\(query)").0, 400)
            }
        }
    }
}
