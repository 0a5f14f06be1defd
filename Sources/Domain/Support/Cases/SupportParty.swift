package import DomainCore

/// The person who raised a case or wrote a message.
package enum SupportParty: Hashable, Sendable {
    case user(UserID)
    /// An email address, normalized by ``FoldedAddress``.
    case mail(String)
    /// A handle in a chat or on social media, or a telephone number. Gala sends nothing to it.
    case chat(String)

    /// Replaces an erased address or handle.
    static let erased = SupportParty.chat(SupportMessage.erasedText)

    var mailAddress: String? { if case .mail(let address) = self { address } else { nil } }

    package var user: UserID? { if case .user(let user) = self { user } else { nil } }

    package var address: String? {
        switch self {
        case .user: nil
        case .mail(let address), .chat(let address): address
        }
    }
}

extension RecordWriter {
    /// Uses three field numbers, starting at `field`.
    mutating func party(_ field: Int, _ party: SupportParty) {
        switch party {
        case .user(let user): id(field, user)
        case .mail(let address): text(field + 1, address)
        case .chat(let handle): text(field + 2, handle)
        }
    }
}

extension RecordReader {
    mutating func party(_ field: Int) throws(RecordError) -> SupportParty {
        if let user: UserID = try id(ifPresent: field) { return .user(user) }
        if let address = try text(ifPresent: field + 1) { return .mail(address) }
        return .chat(try text(field + 2))
    }
}
