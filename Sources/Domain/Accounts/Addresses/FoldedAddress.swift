import DomainCore

/// An email address in the form by which addresses are compared.
///
/// The local part is folded for ASCII case only. Unicode folding would equate different mailboxes, such as one with a
/// Kelvin sign and one with a `k`. For the same reason, this type compares bytes, unlike `String`.
package struct FoldedAddress: Hashable, Sendable {
    private let bytes: [UInt8]

    package init(_ address: String) {
        let all = Array(address.utf8)
        // An ASCII domain needs no Unicode rules, so it is folded like the local part.
        let at = all.allSatisfy { $0 < 0x80 } ? all.endIndex : all.lastIndex(of: UInt8(ascii: "@")) ?? all.endIndex
        let local = all[..<at].map { (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains($0) ? $0 | 0x20 : $0 }
        bytes =
            at == all.endIndex ? local : local + String(decoding: all[at...], as: UTF8.self).lowercased().composed.utf8
    }

    package var text: String { String(decoding: bytes, as: UTF8.self) }

    /// The address without a `+tag`, which most mail servers ignore.
    package var mailbox: String {
        guard let at = bytes.lastIndex(of: UInt8(ascii: "@")) else { return text }
        return String(decoding: bytes[..<at].prefix { $0 != UInt8(ascii: "+") } + bytes[at...], as: UTF8.self)
    }
}

/// Whether a user has proved that an email address or a phone number is theirs.
///
/// An address that was stored below feature level 3 has no status. It counts as unconfirmed, but the daily limit of
/// messages to an unconfirmed address does not apply, and its user has the quotas of a confirmed account.
package enum AddressStatus: UInt64, Hashable, Sendable {
    case unconfirmed = 1
    case confirmed = 2
}

extension User {
    package var address: FoldedAddress { FoldedAddress(profile.email) }

    package var isEmailConfirmed: Bool { emailStatus == .confirmed }
}
