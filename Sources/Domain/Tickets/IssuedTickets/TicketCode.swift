import DomainCore

/// The signed code printed on a ticket. A scanner can verify it without access to the store.
///
///     version: 1 byte, 1 │ event: 8 │ ticket: 8 │ revision: 2 │ Ed25519 signature of the bytes before: 64
///
/// The text form is base64url without padding. A ticket's code changes only when the ticket gets another holder or
/// guest.
struct TicketCode: Hashable {
    private static let version: UInt8 = 1
    private static let signedBytes = 19
    private static let signatureBytes = 64

    let event: EventID
    let ticket: TicketID
    let revision: UInt16

    init(_ ticket: Ticket) {
        event = ticket.event
        self.ticket = ticket.id
        revision = ticket.revision
    }

    /// The bytes covered by the signature.
    var bytes: [UInt8] {
        var bytes = [Self.version]
        for number in [event.rawValue, ticket.rawValue] {
            for shift in stride(from: 56, through: 0, by: -8) {
                bytes.append(UInt8(truncatingIfNeeded: number >> shift))
            }
        }
        return bytes + [UInt8(revision >> 8), UInt8(truncatingIfNeeded: revision)]
    }

    /// Returns the text form of the code with its signature.
    func text(signature: [UInt8]) -> String { Base64.encodeForAddresses(bytes + signature) }

    /// Parses a code without verifying its signature. Returns nil if it is malformed. Ignores surrounding whitespace,
    /// which scanners may add.
    static func read(_ text: String) -> (code: TicketCode, signature: [UInt8])? {
        func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || (0x09...0x0D).contains(byte) }
        var trimmed = Array(text.utf8)[...]
        while let first = trimmed.first, isBlank(first) { trimmed.removeFirst() }
        while let last = trimmed.last, isBlank(last) { trimmed.removeLast() }
        guard let bytes = Base64.decodeForAddresses(String(decoding: trimmed, as: UTF8.self)),
            bytes.count == signedBytes + signatureBytes, bytes[0] == version
        else { return nil }
        func number(_ start: Int) -> UInt64 { bytes[start..<start + 8].reduce(0) { $0 << 8 | UInt64($1) } }
        guard let event = EventID(checking: number(1)), let ticket = TicketID(checking: number(9)) else { return nil }
        let code = TicketCode(event: event, ticket: ticket, revision: UInt16(bytes[17]) << 8 | UInt16(bytes[18]))
        return (code, Array(bytes[signedBytes...]))
    }

    private init(event: EventID, ticket: TicketID, revision: UInt16) {
        self.event = event
        self.ticket = ticket
        self.revision = revision
    }
}

/// Signs with Ed25519 (RFC 8032). Signatures are deterministic for a given key and message.
public protocol TicketSigner: Sendable {
    /// Returns the public key for a 32-byte secret.
    func publicKey(of secret: [UInt8]) -> [UInt8]
    /// Returns the 64-byte signature of a message.
    func sign(_ message: [UInt8], with secret: [UInt8]) -> [UInt8]
    /// Returns whether `signature` is valid for `message` under `publicKey`.
    func isSigned(_ message: [UInt8], _ signature: [UInt8], by publicKey: [UInt8]) -> Bool
}
