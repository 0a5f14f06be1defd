import Domain
import DomainHarness
import KVStore
import NIOConcurrencyHelpers
import Simulation

/// Two mail servers deliver the same mails at about the same time, some with files and some as replies.
///
/// The audit compares the cases with the mails: each accepted mail is in exactly one message, with its files, in the case
/// that every response named.
struct InboundScenario: Scenario {
    private static let mailsLimit = 18
    private static let agent = Actor(user: ScenarioWorld.admin, roles: .admin)

    private struct State {
        /// The mail that both servers deliver next.
        var next = 0
        /// The cases that the responses named, by mail.
        var cases: [Int: [SupportCaseID]] = [:]
    }

    private let state = NIOLockedValueBox(State())

    init(seed: UInt64) {}

    func open(_ world: ScenarioWorld) async throws -> [ScenarioActor] {
        let server: ScenarioActor = (pause: 600, act: { name in try await deliver(name, world) })
        return [server, server]
    }

    private func deliver(_ name: String, _ world: ScenarioWorld) async throws {
        let next = state.withLockedValue { $0.next }
        let isRepeated = next == Self.mailsLimit || next > 0 && world.cluster.draw(4) == 0
        let number = isRepeated ? world.cluster.draw(next) : next
        let id = try await world.client.attempt("inbound mail \(number) (\(name))") { node in
            try await node.registry[SupportInbound.self].take(Self.mail(number)).caseID
        }
        state.withLockedValue { state in
            if number == state.next { state.next += 1 }
            if let id = id ?? nil { state.cases[number, default: []].append(id) }
        }
        if id != nil { world.cluster.count("inbound mails") }
    }

    /// Mails form threads of three, each from another sender.
    private static func mail(_ number: Int) -> InboundMessage {
        let from = "sender\(number / 3)@example.org"
        var mail = InboundMessage(
            .mail,
            id: "\(number)@example.org",
            from: from,
            subject: "Inbound",
            text: "Mail \(number)"
        )
        mail.references = (number - number % 3..<number).map { "\($0)@example.org" }
        mail.files = (0..<number % 3).map { index in
            FileUpload(name: "\(index)", mediaType: nil, content: Array("File \(index) of mail \(number)".utf8)[...])
        }
        return mail
    }

    func audit(_ node: PaymentNode, _ world: ScenarioWorld) async throws -> String? {
        let cases = node.registry[SupportCases.self]
        var filter = SupportCaseFilter()
        filter.words = "Inbound"
        var messages: [SupportMessage] = []
        for id in try await cases.list(filter, for: Self.agent, PageRequest()).items.map(\.record.id) {
            let all = try await cases.read(id, for: Self.agent).messages(PageRequest()).items
            messages += all.filter { $0.caseID == id }
        }
        let responses = state.withLockedValue { $0.cases }
        for number in 0..<Self.mailsLimit {
            let mail = Self.mail(number)
            let found = messages.filter { $0.text == mail.text }
            guard found.count <= 1 else { return "inbound mail \(number) is in \(found.count) messages" }
            guard responses[number, default: []].allSatisfy({ $0 == found.first?.caseID }) else {
                return "inbound mail \(number) is not in the case that a response named"
            }
            guard let message = found.first else { continue }
            var contents: [[UInt8]] = []
            for id in message.attachments {
                let download = try? await node.registry[Attachments.self].open(id, for: Self.agent, node.registry)
                contents.append(try await download?.part(0) ?? [])
            }
            guard message.author == mail.sender, contents == mail.files.map({ Array($0.content) }) else {
                return "the message of inbound mail \(number) has another author or other files"
            }
        }
        return nil
    }
}
