import API
import Domain
import NIOConcurrencyHelpers
import Outbound
import PaymentSandbox
import ServiceLifecycle

/// Delivers sandbox gateway events to each webhook endpoint and to the first configured URL that accepts them,
/// retrying after 1, 2, 4 … 60 s.
final class GatewayCallbacks: Service {
    private static let maxBackoffSeconds = 60

    private let journal: GatewayJournal
    private let urls: [String]
    private let secret: String
    private let renderer: StripeRenderer
    private let outside = CurlTransport(OutboundOptions(mail: nil, allowsPrivateAddresses: true))
    /// IDs of events being delivered.
    private let inFlight = NIOLockedValueBox<Set<String>>([])

    /// - Parameter site: The sandbox's base URL, as included in events.
    init(_ journal: GatewayJournal, to urls: [String], secret: String, site: String, isLive: Bool = false) {
        self.journal = journal
        self.urls = urls
        self.secret = secret
        renderer = StripeRenderer(site: site, isLive: isLive)
    }

    func run() async throws {
        await cancelWhenGracefulShutdown {
            await withDiscardingTaskGroup { group in
                while !Task.isCancelled {
                    let due = (try? await self.journal.read { book, now in book.dueEvents(at: now) }) ?? []
                    for event in due where self.inFlight.withLockedValue({ $0.insert(event.id).inserted }) {
                        group.addTask { await self.deliver(event) }
                    }
                    do { try await Task.sleep(for: .milliseconds(50)) } catch { break }
                }
                group.cancelAll()
                // Aborts calls in flight.
                await self.outside.shutDown()
            }
        }
    }

    /// Delivers an event that must arrive before a response is sent. On failure it is retried later.
    func deliverNow(_ id: String) async {
        guard inFlight.withLockedValue({ $0.insert(id).inserted }) else { return }
        defer { _ = inFlight.withLockedValue { $0.remove(id) } }
        let event = try? await journal.read { book, _ in book.events.first { $0.id == id } }
        if let event = event ?? nil { _ = await send(event) }
    }

    private func deliver(_ event: SandboxEvent) async {
        var pause = 1
        while !Task.isCancelled, await !send(event) {
            do { try await Task.sleep(for: .seconds(pause)) } catch { return }
            pause = min(2 * pause, Self.maxBackoffSeconds)
        }
        _ = inFlight.withLockedValue { $0.remove(event.id) }
    }

    /// - Returns: True if all receivers have accepted the event. Otherwise, all will get it again.
    private func send(_ event: SandboxEvent) async -> Bool {
        guard let endpoints = try? await journal.read({ book, _ in book.endpoints }) else { return false }
        let body = renderer.event(event).json
        var isDone = urls.isEmpty
        for url in urls where !isDone { isDone = await post(body, to: url, secret: secret) }
        for endpoint in endpoints where endpoint.receives(event) {
            if await !post(body, to: endpoint.url, secret: endpoint.secret) { isDone = false }
        }
        if isDone { _ = try? await journal.perform(.delivered(event: event.id)) }
        return isDone
    }

    private func post(_ body: [UInt8], to url: String, secret: String) async -> Bool {
        let signature = BodySignature.value(for: body, secret: secret, at: GatewayJournal.now / 1_000)
        let headers = [
            OutgoingPost.Header("Content-Type", "application/json; charset=utf-8"),
            OutgoingPost.Header("Stripe-Signature", signature),
        ]
        return await outside.post(OutgoingPost(url: url, headers: headers, body: body, author: .operator)) == .done
    }
}
