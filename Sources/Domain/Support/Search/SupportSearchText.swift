import DomainAccounts
import DomainCore

/// A copy of one text by which agents find a case. The word index is an index of these records.
///
/// Search results are ordered by case number, which neither a message nor a user contains, and a message also belongs to
/// each case that its own was merged into. This record joins a text with one such number.
struct SupportSearchText: Record, Hashable {
    let caseID: SupportCaseID
    let number: UInt64
    /// ``subjectSource``, ``requesterSource``, or the id of a message or a merged case.
    let source: UInt64
    /// Nil for a merged case whose messages are still to be copied. The case is then a candidate for every search.
    let text: String?
    let message: SupportMessageLocator?
    var unknownFields = UnknownFields()

    /// The ``source`` values of a case's subject and of its requester's names. Neither is a valid id.
    static let subjectSource: UInt64 = 0
    static let requesterSource: UInt64 = 1 << 63
    /// A new case writes its subject, its requester, a message and 20 files in one transaction.
    private static let maxNameEntries = 150

    init(subjectOf found: SupportCase) { self.init(found, Self.subjectSource, lines: [found.subject, found.category]) }

    init(requesterOf found: SupportCase, account: User?) {
        let names = [
            found.requesterName, found.requester.address, account?.profile.name, account?.username.description,
        ]
        self.init(found, Self.requesterSource, lines: names)
    }

    init(_ message: SupportMessage, in found: SupportCase) {
        self.init(found, message.id.rawValue, lines: [message.text], message: message.locator)
    }

    init(awaitingMessagesOf merged: SupportCaseID, in found: SupportCase) {
        self.init(found, merged.rawValue, lines: nil)
    }

    private init(_ found: SupportCase, _ source: UInt64, lines: [String?]?, message: SupportMessageLocator? = nil) {
        caseID = found.id
        number = found.number
        self.source = source
        text = lines?.compactMap(\.self).joined(separator: "\n")
        self.message = message
    }

    var terms: SearchTerms { message == nil ? SearchTerms(names: [text]) : SearchTerms(texts: [text]) }

    var entries: [IndexEntry] {
        // Terms that exceed their limit are replaced by the empty term, which every search reads.
        if text == nil { return entries(of: SearchTerms(texts: ["any word"]), limit: 1) }
        return entries(of: terms, limit: message == nil ? Self.maxNameEntries : SearchTerms.maxEntries)
    }

    private func entries(of terms: SearchTerms, limit: Int) -> [IndexEntry] {
        let value = SupportCaseEntry(caseID).encoded
        return terms.entries(in: SupportKeys.words, position: ~number, suffix: source, value: value, limit: limit)
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        caseID = try reader.id(1)
        number = try reader.number(2)
        source = try reader.number(3)
        text = try reader.text(ifPresent: 4)
        message = try reader.record(ifPresent: 5)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, caseID)
        writer.number(2, number)
        writer.number(3, source)
        writer.text(4, text)
        writer.record(5, message)
    }
}
