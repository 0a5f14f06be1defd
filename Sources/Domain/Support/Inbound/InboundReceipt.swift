import DomainAccounts
import DomainCore

/// Records that an inbound message was added to a case. It is written in the same commit, and kept as long as the case.
struct InboundReceipt: Record {
    let caseID: SupportCaseID
    var unknownFields = UnknownFields()

    init(_ caseID: SupportCaseID) { self.caseID = caseID }

    /// Returns a receipt's key. An email's id counts only together with its sender. Otherwise a stranger could suppress
    /// an email by using its id first.
    static func key(
        _ id: String,
        _ channel: InboundMessage.Channel,
        from sender: SupportParty,
        _ secrets: any SecretMaker
    ) -> DomainKey {
        key(digest: digest(id, channel, from: sender, secrets))
    }

    static func key(digest: String) -> DomainKey {
        DomainKey(.inboundReceipts, in: Bucket(of: digest)).appending(digest)
    }

    static func digest(
        _ id: String,
        _ channel: InboundMessage.Channel,
        from sender: SupportParty,
        _ secrets: any SecretMaker
    ) -> String {
        let scope =
            switch channel {
            case .mail: "mail \(sender.address ?? "")"
            case .form: "form \(sender.address ?? "")"
            case .chat: "chat"
            }
        return Base64.encodeForAddresses(secrets.digest(Array("\(scope)\n\(id)".utf8), key: Array("inbound".utf8)))
    }

    init(from reader: inout RecordReader) throws(RecordError) { caseID = try reader.id(1) }

    func write(to writer: inout RecordWriter) { writer.id(1, caseID) }
}
