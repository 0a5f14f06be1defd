package import Domain
import NIOConcurrencyHelpers
import Raft

/// The mail server and the source of secrets that all nodes of a simulated cluster share.
package final class SimulatedOutbound: OutboundTransport, SecretMaker {
    private let generator: NIOLockedValueBox<SeededGenerator>
    private let posts = NIOLockedValueBox(0)
    private let received = NIOLockedValueBox<[OutgoingMail]>([])

    package init(seed: UInt64) { generator = NIOLockedValueBox(SeededGenerator(seed: seed)) }

    /// Every mail received. A node that crashes after sending one sends it again, with the same `Message-ID`.
    package var mails: [OutgoingMail] { received.withLockedValue { $0 } }

    package var postCount: Int { posts.withLockedValue { $0 } }

    var settings: NotificationSettings {
        NotificationSettings(
            siteURL: "https://gala.example.org",
            hasMail: true,
            linkKeys: [Array(repeating: 7, count: 32)]
        )
    }

    package func send(_ mail: OutgoingMail) async -> CallResult {
        received.withLockedValue { $0.append(mail) }
        return .done
    }

    package func post(_ request: OutgoingPost) async -> CallResult {
        posts.withLockedValue { $0 += 1 }
        return .done
    }

    package func random(_ count: Int) -> [UInt8] {
        generator.withLockedValue { generator in (0..<count).map { _ in UInt8(truncatingIfNeeded: generator.next()) } }
    }

    /// Not cryptographic, but it depends on every byte.
    package func digest(_ message: [UInt8], key: [UInt8]) -> [UInt8] {
        let hash = (key + [0xFF] + message).reduce(0xCBF2_9CE4_8422_2325 as UInt64) {
            ($0 ^ UInt64($1)) &* 0x100_0000_01B3
        }
        var generator = SeededGenerator(seed: hash)
        return (0..<32).map { _ in UInt8(truncatingIfNeeded: generator.next()) }
    }
}
