import DomainCore
import KVStore

extension FeatureLevel {
    /// The level from which listings have no entries for the suffixes of a domain's words. See ``SearchableAddress``.
    static let wholeDomainWords: FeatureLevel = 9
}

/// An email address as the search of a guest list treats it.
///
/// Any part of the mailbox matches, as in a name. The words of the domain match only from their beginning: thousands
/// of guests share a domain, so its inner parts select too many, and each would cost an index entry for every ticket.
struct SearchableAddress {
    let mailbox: String
    let domain: String

    init(_ address: String?) {
        let address = address ?? ""
        let separator = address.lastIndex(of: "@") ?? address.endIndex
        mailbox = String(address[..<separator])
        domain = String(address[separator...].dropFirst())
    }
}

extension GuestListEntry {
    /// Returns whether each word of a search is in a name, the company, the ticket type or the address.
    func matches(_ search: TextSearch) -> Bool {
        let address = SearchableAddress(email)
        let domain = SearchTerms(texts: [address.domain])
        let remaining = TextSearch(search.words.filter { !domain.matches($0) }.joined(separator: " "))
        return remaining.matches(name, buyerName, company, address.mailbox, typeName)
    }
}
