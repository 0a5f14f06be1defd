import GalaCertificates
import KVStore
import NIOCore
import NIOSSL
import NIOTLS
import Raft

/// Either end of a connection between nodes. Performs the handshake, decodes frames and reports how the connection
/// ended.
///
///     securing ──TLS──▶ handshaking ──agreement──▶ open ──goodbye, loss, failure──▶ over
///
/// The dialing side verifies the peer's certificate and sends its hello first. The accepting side replies once it knows
/// the traffic class. After that, only the dialing side sends messages; the reverse direction carries only a goodbye or
/// an error.
///
/// Confined to its event loop, like the rest of the transport.
final class PeerConnection: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    enum Role {
        /// This side dialed the node.
        case outgoing(NodeID, TrafficClass)
        /// This side accepted the connection.
        case incoming
    }

    enum Phase {
        case securing
        case handshaking
        case open(Handshake.Agreement)
        case over
    }

    let role: Role
    let began = NIODeadline.now()
    private(set) var phase: Phase
    private(set) var lastHeard = NIODeadline.now()
    private(set) var channel: (any Channel)?
    private var context: ChannelHandlerContext?
    private(set) var remoteAddress: SocketAddress?

    private let identity: NodeIdentity
    /// The owner and this connection retain each other until the connection ends.
    private let owner: any PeerConnectionOwner
    private let isSecure: Bool
    private let counters: NodeCounters
    private var decoder = FrameDecoder()
    private var encoder = FrameEncoder()
    /// Reused across writes.
    private var buffer = ByteBuffer()
    private var messages: [StoreMessage] = []
    private var messageBytes = 0

    init(
        _ role: Role,
        _ identity: NodeIdentity,
        isSecure: Bool,
        owner: any PeerConnectionOwner,
        counters: NodeCounters
    ) {
        self.role = role
        self.identity = identity
        self.isSecure = isSecure
        self.owner = owner
        self.counters = counters
        phase = isSecure ? .securing : .handshaking
    }

    /// The result of the handshake, while the connection is open.
    var agreement: Handshake.Agreement? { if case .open(let agreement) = phase { agreement } else { nil } }

    /// True until the handshake completes or the connection ends.
    var isHandshaking: Bool {
        switch phase {
        case .securing, .handshaking: true
        case .open, .over: false
        }
    }

    // MARK: Sending

    /// Encodes a message for the next ``flush(promise:)``, in the previous message's frame if it fits.
    ///
    /// - Returns: The encoded size, or nil if the message cannot be sent.
    func append(_ message: StoreMessage) -> Int? {
        guard case .open = phase else { return nil }
        let before = encoder.waitingBytes
        do throws(FieldError) {
            try encoder.append(message)
            return encoder.waitingBytes - before
        } catch {
            owner.cannotSend(error)
            return nil
        }
    }

    /// Writes all appended messages to the socket at once.
    ///
    /// - Parameter promise: Completed when the write succeeds or fails.
    func flush(promise: EventLoopPromise<Void>?) {
        guard case .open = phase, let context else {
            promise?.fail(ChannelError.ioOnClosedChannel)
            return
        }
        buffer.clear(minimumCapacity: encoder.waitingBytes)
        encoder.drain { buffer.writeBytes($0) }
        counters.bytesSent.add(buffer.readableBytes)
        counters.flushes.add(1)
        context.writeAndFlush(wrapOutboundOut(buffer), promise: promise)
        if buffer.storageCapacity > FrameEncoder.keptBytes { buffer = ByteBuffer() }
    }

    // MARK: Closing

    /// Closes gracefully, sending a goodbye so that the peer does not assume a crash.
    func close() {
        var last = FrameEncoder()
        if case .open = phase { last.appendGoodbye() }
        end(.closed, sending: last.takeBytes())
    }

    /// Aborts the connection, sending the reason if the peer can read it.
    func fail(_ failure: ConnectionFailure) {
        var last = FrameEncoder()
        if let notice = failure.notice, channel?.isActive == true {
            if case .securing = phase {} else { last.append(notice) }
        }
        end(.failed(failure), sending: last.takeBytes())
    }

    /// Closes without a goodbye, like a crashing process.
    func abandon() {
        phase = .over
        channel?.close(mode: .all, promise: nil)
    }

    /// Unflushed messages are dropped.
    private func end(_ end: ConnectionEnd, sending last: [UInt8] = []) {
        if case .over = phase { return }
        let before = agreement
        phase = .over
        messages = []
        if let channel {
            if last.isEmpty {
                channel.close(mode: .all, promise: nil)
            } else {
                channel.writeAndFlush(ByteBuffer(bytes: last), promise: nil)
                channel.close(mode: .all, promise: nil)
            }
        }
        owner.ended(self, end, agreement: before)
    }

    // MARK: Channel events

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        channel = context.channel
        if context.channel.isActive { remoteAddress = context.channel.remoteAddress }
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        self.context = nil
        channel = nil
    }

    func channelActive(context: ChannelHandlerContext) {
        remoteAddress = context.channel.remoteAddress
        switch phase {
        case .securing, .open: break
        case .handshaking: beginHandshake()
        // The connection was aborted before the channel became active.
        case .over: context.close(promise: nil)
        }
        context.fireChannelActive()
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case .securing = phase, case .handshakeCompleted? = event as? TLSUserEvent {
            phase = .handshaking
            beginHandshake()
        }
        context.fireUserInboundEventTriggered(event)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if case .over = phase { return }
        let buffer = unwrapInboundIn(data)
        counters.bytesReceived.add(buffer.readableBytes)
        let now = NIODeadline.now()
        do throws(FrameError) {
            try buffer.withBytes { bytes throws(FrameError) in
                var rest = bytes[...]
                while let frame = try decoder.next(&rest) {
                    lastHeard = now
                    take(frame)
                    if case .over = phase { return }
                }
            }
        } catch {
            fail(.frame(error))
        }
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        deliver()
        context.fireChannelReadComplete()
    }

    func channelInactive(context: ChannelHandlerContext) {
        deliver()
        switch phase {
        case .securing: end(.failed(.notTrusted("the connection ended during the TLS handshake")))
        case .handshaking: end(.failed(.closedEarly))
        case .open: end(.lost)
        case .over: break
        }
        context.fireChannelInactive()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        deliver()
        switch phase {
        case .securing: end(.failed(.notTrusted("\(error)")))
        // The client finishes its TLS handshake before the server has verified the client certificate.
        case .handshaking: end(.failed(isSecure ? .notTrusted("\(error)") : .closedEarly))
        case .open: end(.lost)
        case .over: context.close(promise: nil)
        }
    }

    // MARK: Handshake

    private func beginHandshake() {
        guard case .outgoing(let node, let traffic) = role else { return }
        guard names(node) else { return fail(.otherCertificate(names: peerNames, node: node)) }
        sendHello(traffic, owner.introduction(to: node))
    }

    private func sendHello(_ traffic: TrafficClass, _ introduction: Introduction? = nil) {
        var hello = identity.hello(traffic, owner.levels)
        hello.introduction = introduction
        encoder.append(hello)
        channel?.writeAndFlush(ByteBuffer(bytes: encoder.takeBytes()), promise: nil)
    }

    private func completeHandshake(_ frame: Frame) {
        do throws(HandshakeError) {
            let agreement: Handshake.Agreement
            switch role {
            case .outgoing(let node, let traffic):
                var handshake = Handshake(identity.hello(traffic, owner.levels), expecting: node)
                agreement = try handshake.receive(frame)
                guard owner.admit(agreement.peer) == .admitted else { return fail(.stranger(node)) }
            case .incoming:
                guard case .hello(let peer) = frame else {
                    var handshake = Handshake(identity.hello(.consensus, owner.levels), expecting: nil)
                    agreement = try handshake.receive(frame)
                    break
                }
                let levels = owner.levels
                // The peer is about to be refused. If it supports feature levels, this hello makes it exit as outdated.
                if peer.levels != .first, !peer.levels.knows(levels.cluster) { sendHello(peer.traffic) }
                var handshake = Handshake(identity.hello(peer.traffic, levels), expecting: nil)
                agreement = try handshake.receive(frame)
                guard names(peer.node) else { return fail(.otherCertificate(names: peerNames, node: peer.node)) }
                let introduction = owner.introduction(to: peer.node)
                let admission = owner.admit(peer)
                // A refused peer learns from this hello what is wrong with its disk, and exits.
                if admission != .stranger { sendHello(peer.traffic, introduction) }
                guard admission == .admitted else { return fail(.stranger(peer.node)) }
            }
            decoder.accept(version: agreement.version)
            encoder = FrameEncoder(version: agreement.version)
            phase = .open(agreement)
            owner.opened(self, agreement)
        } catch {
            fail(.handshake(error))
        }
    }

    /// In DER; empty if the peer has not presented one.
    var peerCertificate: [UInt8] {
        (try? channel?.pipeline.syncOperations.nioSSL_peerCertificate()?.toDERBytes()) ?? []
    }

    private var peerNames: [String] { NodeCertificate.hostNames(in: peerCertificate) }

    private func names(_ node: NodeID) -> Bool {
        !isSecure || peerNames.contains(NodeCertificate.name(of: node.rawValue))
    }

    // MARK: Frames

    private func take(_ frame: Frame) {
        guard case .open(let agreement) = phase else { return completeHandshake(frame) }
        switch frame {
        case .messages(let batch):
            guard case .incoming = role else { return fail(.unexpectedFrame) }
            take(batch, from: agreement.peer.node)
        case .goodbye:
            deliver()
            end(.goodbye)
        case .error(let error): fail(.refused(error))
        case .hello, .request, .reply: fail(.unexpectedFrame)
        }
    }

    private func take(_ batch: MessageBatch, from peer: NodeID) {
        var batch = batch
        messageBytes += batch.remainingBytes
        do throws(FieldError) {
            while let message = try batch.next() {
                guard message.from == peer, message.to == identity.node else {
                    return fail(.misaddressed(from: message.from, to: message.to))
                }
                messages.append(message)
            }
        } catch {
            fail(.message(error))
        }
    }

    /// Delivers the messages of the current read batch.
    private func deliver() {
        if messages.isEmpty { return }
        // The owner may close this connection reentrantly, and must not receive these messages twice.
        var batch: [StoreMessage] = []
        swap(&batch, &messages)
        counters.messagesReceived.add(batch.count)
        if case .snapshot = batch[0] { counters.snapshotBytesReceived.add(messageBytes) }
        messageBytes = 0
        owner.received(batch)
        guard batch.capacity <= Self.maxRetainedMessages, messages.isEmpty else { return }
        batch.removeAll(keepingCapacity: true)
        swap(&batch, &messages)
    }

    /// The maximum capacity of the message array that is retained between reads.
    private static let maxRetainedMessages = 256
}

/// The identity that a node presents to its peers.
struct NodeIdentity: Sendable {
    let cluster: ClusterID
    let node: NodeID
    let incarnation: UInt64

    func hello(_ traffic: TrafficClass, _ levels: NodeLevels) -> Hello {
        Hello(cluster: cluster, node: node, incarnation: incarnation, traffic: traffic, levels: levels)
    }
}

/// The transport, as seen by a connection.
protocol PeerConnectionOwner: AnyObject {
    /// Judges the hello of a peer whose certificate is in order.
    func admit(_ peer: Hello) -> Admission
    /// Returns what this node says about disks in a handshake with the given peer.
    func introduction(to peer: NodeID) -> Introduction?
    /// This node's current feature levels.
    var levels: NodeLevels { get }
    /// Called when the handshake completes.
    func opened(_ connection: PeerConnection, _ agreement: Handshake.Agreement)
    /// Called with received messages, in order.
    func received(_ messages: [StoreMessage])
    /// Called when a message is dropped because it exceeds the wire limits.
    func cannotSend(_ error: FieldError)
    /// Called once, when the connection ends.
    func ended(_ connection: PeerConnection, _ end: ConnectionEnd, agreement: Handshake.Agreement?)
}

extension ByteBuffer {
    /// Like `withUnsafeReadableBytes`, but with typed throws.
    fileprivate func withBytes<E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> Void) throws(E) {
        let failure: E? = withUnsafeReadableBytes { bytes in
            do throws(E) {
                try body(bytes)
                return nil
            } catch {
                return error
            }
        }
        if let failure { throw failure }
    }
}
