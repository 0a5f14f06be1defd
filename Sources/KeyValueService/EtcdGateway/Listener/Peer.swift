import APIRequestHandling
import APIStore
import FoundationEssentials
import GalaCertificates
import KVService
import NIOCore
import Synchronization

/// The client of one connection. After its first call, the connection and its requests count for that call's namespace.
final class Peer: Sendable {
    private struct State {
        var namespace: NamespaceID?
        var budget: MemoryBudget
        var isRefused = false
    }

    let address: String
    let certificate: ClientCertificate?
    private let refusals: RefusalLog?
    private let isLoginRecorded = Atomic(false)
    private let channel: (any Channel)?
    /// Logins and renewals arrive even if others have used up the shared memory.
    private let allowance = MemoryBudget(limitBytes: 8 << 10)
    private let state: Mutex<State>

    /// - Parameter budget: For requests, until the namespace is known.
    init(_ channel: (any Channel)?, budget: MemoryBudget, refusals: RefusalLog? = nil) {
        self.channel = channel
        self.refusals = refusals
        address = channel?.remoteAddress?.ipAddress ?? ""
        certificate = channel.flatMap(ClientCertificates.presented)
        state = Mutex(State(budget: budget))
    }

    /// Whether the namespace has too many connections, so that this one must close after its responses.
    var isRefused: Bool { state.withLock { $0.isRefused } }

    /// The API key of the client's certificate, once a call has logged in with it.
    var loggedInKey: UInt64? { isLoginRecorded.load(ordering: .relaxed) ? certificate?.apiKey : nil }

    /// Reserves the memory for a part of a request.
    func reserve(for part: ByteBuffer) -> MemoryBudget.Reservation? {
        let bytes = part.readableBytes + 64
        return allowance.reserve(bytes) ?? state.withLock { $0.budget }.reserve(bytes)
    }

    /// Counts the certificate as in use until the connection closes.
    func recordLogin(apiKey: UInt64, in logins: CertificateLogins) {
        guard let expiry = certificate?.end, !isLoginRecorded.exchange(true, ordering: .relaxed) else { return }
        logins.didLogIn(apiKey: apiKey, expiry: expiry, from: address, now: Date())
        channel?.closeFuture.whenComplete { _ in logins.didClose(apiKey: apiKey, expiry: expiry, now: Date()) }
    }

    func logRefusal(_ reason: String) { refusals?.record(reason, client: address, certificate: certificate) }

    /// Reserves the memory for an open call.
    func reserve(bytes: Int) -> MemoryBudget.Reservation? { state.withLock { $0.budget }.reserve(bytes) }

    func enter(_ view: NamespaceView) throws {
        guard let channel, state.withLock({ $0.namespace != view.namespace.id }) else { return }
        do {
            try view.admit(channel)
            state.withLock { $0 = State(namespace: view.namespace.id, budget: view.budget) }
        } catch {
            state.withLock { $0.isRefused = true }
            throw error
        }
    }
}
