import Domain
import NIOConcurrencyHelpers
import Raft
import Simulation

/// The simulated mail server. It refuses, stalls and loses responses, and records the mails that it accepts.
final class MailServer: Sendable {
    /// The deliveries of one `Message-ID`.
    struct Mail {
        var about = ""
        /// The number of accepted deliveries.
        var taken = 0
        /// Whether a duplicate arrived without `Gala-Repeat`.
        var isUnmarkedRepeat = false
    }

    private struct State {
        var mails: [String: Mail] = [:]
        var generator: SeededGenerator
        var isFaultPhase = true
    }

    private let state: NIOLockedValueBox<State>

    init(seed: UInt64) { state = NIOLockedValueBox(State(generator: SeededGenerator(seed: seed))) }

    var mails: [String: Mail] { state.withLockedValue { $0.mails } }

    /// Stops injecting faults.
    func recover() { state.withLockedValue { $0.isFaultPhase = false } }

    enum Behavior { case healthy, busy, stallsBeforeData, stallsAfterAccepting, losesData }

    func behavior() -> Behavior {
        state.withLockedValue { state in
            guard state.isFaultPhase else { return .healthy }
            switch state.generator.next() % 20 {
            case 0...1: return .busy
            case 2: return .stallsBeforeData
            case 3: return .stallsAfterAccepting
            case 4: return .losesData
            default: return .healthy
            }
        }
    }

    /// Accepts a mail, before the sender gets a response.
    func take(_ mail: OutgoingMail) {
        let fields = String(decoding: mail.message, as: UTF8.self).split(separator: "\r\n")
        func value(_ name: String) -> String {
            fields.first { $0.hasPrefix(name + ": ") }.map { String($0.dropFirst(name.utf8.count + 2)) } ?? ""
        }
        let id = value("Message-ID")
        state.withLockedValue { state in
            var known = state.mails[id] ?? Mail()
            known.about = value("Gala-About")
            known.isUnmarkedRepeat = known.isUnmarkedRepeat || known.taken > 0 && value("Gala-Repeat").isEmpty
            known.taken += 1
            state.mails[id] = known
        }
    }
}

/// One node's connection to the mail server.
struct MailServerTransport: OutboundTransport {
    let node: SimulatedNode
    let server: MailServer

    func send(_ mail: OutgoingMail) async -> CallResult {
        let behavior = server.behavior()
        do {
            try await node.sleep(.milliseconds(5))
            switch behavior {
            case .busy: return .refusedForNow(reason: "451 busy")
            case .stallsBeforeData:
                try await node.sleep(.seconds(30))
                return .refusedForNow(reason: "no greeting")
            case .stallsAfterAccepting:
                server.take(mail)
                try await node.sleep(.seconds(30))
                return .unanswered(reason: "no reply")
            case .losesData:
                // The server received the whole mail and lost it.
                try await node.sleep(.seconds(30))
                return .unanswered(reason: "no reply")
            case .healthy:
                server.take(mail)
                try await node.sleep(.milliseconds(5))
                return .done
            }
        } catch {
            // The process has crashed, so the result is discarded.
            return .unanswered(reason: "dead")
        }
    }

    func post(_ request: OutgoingPost) async -> CallResult { .done }
}
