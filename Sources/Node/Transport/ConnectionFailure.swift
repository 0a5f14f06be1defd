public import KVStore
public import Raft

/// The reason why a peer connection failed or was aborted.
public enum ConnectionFailure: Error, Hashable, Sendable {
    /// The TCP connection could not be established.
    case unreachable(String)
    /// This node's own certificate, key or authority cannot be used.
    case noCredentials(String)
    /// The TLS handshake failed: a certificate is expired or from another authority, or the peer does not use TLS.
    case notTrusted(String)
    /// The peer's certificate does not match its claimed node ID.
    case otherCertificate(names: [String], node: NodeID)
    /// The other node is not a peer, or does not have the disk that its number belongs to.
    case stranger(NodeID)
    /// The protocol handshake failed.
    case handshake(HandshakeError)
    /// The handshake timed out.
    case greetingTimedOut
    /// The peer closed the connection during the handshake.
    case closedEarly
    /// The peer sent a malformed frame.
    case frame(FrameError)
    /// The peer sent a malformed message.
    case message(FieldError)
    /// A message's sender or recipient does not match the connection.
    case misaddressed(from: NodeID, to: NodeID)
    /// The frame kind is not allowed at this point.
    case unexpectedFrame
    /// The peer aborted the connection with this error.
    case refused(ConnectionError)
    /// Nothing was received for too long.
    case silent
    /// Writes made no progress for too long.
    case stalled
    /// There are too many connections.
    case tooMany

    /// The error to send to the peer, or nil if it would not be read.
    var notice: ConnectionError? {
        switch self {
        case .handshake(.refused), .handshake(.closed): nil
        case .handshake(let error): error.connectionError
        case .otherCertificate, .stranger: ConnectionError(code: .handshake, text: description)
        case .frame, .message, .misaddressed: ConnectionError(code: .malformed, text: description)
        case .unexpectedFrame: ConnectionError(code: .unexpected, text: description)
        case .silent, .greetingTimedOut: ConnectionError(code: .unexpected, text: description)
        case .unreachable, .noCredentials, .notTrusted, .closedEarly, .refused, .stalled, .tooMany: nil
        }
    }
}

extension ConnectionFailure: CustomStringConvertible {
    public var description: String {
        switch self {
        case .unreachable(let reason): "cannot connect: \(reason)"
        case .noCredentials(let reason): "this node's certificate files cannot be used: \(reason)"
        case .notTrusted(let reason):
            "the TLS handshake failed; is either certificate expired or from another authority? (\(reason))"
        case .otherCertificate(let names, let node):
            "the certificate names \(names.isEmpty ? "no node" : names.joined(separator: ", ")), not node-\(node)"
        case .stranger(let node): "node \(node) is not one of this node's peers"
        case .handshake(let error): "\(error)"
        case .greetingTimedOut: "the handshake timed out"
        case .closedEarly: "the peer closed the connection during the handshake"
        case .frame(let error): "the peer sent a malformed frame: \(error)"
        case .message(let error): "the peer sent a malformed message: \(error.field) \(error.rule)"
        case .misaddressed(let from, let to): "the peer sent a misaddressed message from node \(from) to node \(to)"
        case .unexpectedFrame: "the peer sent an unexpected frame"
        case .refused(let error): "the peer aborted the connection: \(error)"
        case .silent: "the peer has been silent for too long"
        case .stalled: "writes to the peer have stalled"
        case .tooMany: "there are too many connections"
        }
    }
}

/// How a connection ended.
enum ConnectionEnd {
    /// The peer closed it gracefully.
    case goodbye
    /// It broke after the handshake; the peer's process has probably died.
    case lost
    /// This side closed it gracefully.
    case closed
    case failed(ConnectionFailure)
}
