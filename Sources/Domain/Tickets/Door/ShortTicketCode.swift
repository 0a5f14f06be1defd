import DomainCore
import KVStore

/// A ticket's code for typing: eight digits of Crockford's base 32, such as `7K3M-Q9XA`.
///
///     locator: 20 bits of a hash of the ticket's id │ proof: the first 20 bits of the signature in its full code
///
/// The sale indexes the ticket by its locator, which needs no signing key. Several tickets may have the same locator.
/// The proof cannot be derived without the event's key and changes when the ticket is passed on, so a guess is right
/// once in a million.
///
/// The ticket's number alone admits nobody, because its former holders know it.
package struct ShortTicketCode: Hashable, Sendable, CustomStringConvertible {
    private static let digits = Array("0123456789ABCDEFGHJKMNPQRSTVWXYZ")

    let locator: UInt64
    private let proof: UInt64

    init(_ ticket: TicketID, signature: [UInt8]) {
        locator = Self.locator(of: ticket)
        proof = signature.prefix(3).reduce(0) { $0 << 8 | UInt64($1) } >> 4
    }

    /// Parses a code in any case and with any spaces or dashes. `O` counts as 0, and `I` and `L` as 1.
    package init?(_ text: String) {
        guard text.utf8.count <= 100 else { return nil }
        let typed = text.searchable.uppercased().filter { !$0.isWhitespace && !$0.isPunctuation }
        guard typed.count == 8 else { return nil }
        var value: UInt64 = 0
        for character in typed {
            let meant: Character = character == "O" ? "0" : character == "I" || character == "L" ? "1" : character
            guard let digit = Self.digits.firstIndex(of: meant) else { return nil }
            value = value << 5 | UInt64(digit)
        }
        locator = value >> 20
        proof = value & 0xF_FFFF
    }

    package var description: String {
        [locator, proof].map { half in String([15, 10, 5, 0].map { Self.digits[Int(half >> $0 & 31)] }) }
            .joined(separator: "-")
    }

    /// Returns a ticket's locator, by Fibonacci hashing. Locators are part of stored keys and of printed tickets, so
    /// this function must never change.
    static func locator(of ticket: TicketID) -> UInt64 { (ticket.rawValue &* 0x9E37_79B9_7F4A_7C15) >> 44 }

    static func keys(_ locator: UInt64, of event: EventID) -> DomainKey {
        DomainKey(.shortTicketCodes, in: Bucket(of: event)).appending(event).appending(locator)
    }

    static func key(_ ticket: TicketID, of event: EventID) -> DomainKey {
        keys(locator(of: ticket), of: event).appending(ticket)
    }
}

extension Ticket {
    /// Returns the short form of the ticket's signed code, or nil if the ticket was sold below level 3.
    package func shortCode(of code: String?) -> ShortTicketCode? {
        guard hasShortCode, let signature = code.flatMap(TicketCode.read)?.signature else { return nil }
        return ShortTicketCode(id, signature: signature)
    }
}

extension VisibleTicket {
    package var shortCode: ShortTicketCode? { ticket.shortCode(of: code) }
}

extension TicketContext {
    /// Returns the full code that a short code stands for. It also recognizes the ticket's seven previous codes, so
    /// that a scan can report that the ticket was transferred.
    func fullCode(of short: ShortTicketCode, at event: EventID) async throws -> (TicketCode, [UInt8])? {
        let snapshot = try await services.database.snapshot()
        let list = ShortTicketCode.keys(short.locator, of: event)
        let tickets = try await snapshot.all(Ticket.byShortCode, under: list).collect()
        guard !tickets.isEmpty,
            let sales = try await snapshot.record(TicketSales.self, at: TicketKeys.sales(of: event))?.record
        else { return nil }
        for age in 0..<UInt16(8) {
            for var ticket in tickets.map(\.record) where ticket.revision > age {
                ticket.revision -= age
                let code = TicketCode(ticket)
                let signature = signer.sign(code.bytes, with: sales.secret)
                if ShortTicketCode(ticket.id, signature: signature) == short { return (code, signature) }
            }
        }
        return nil
    }
}
