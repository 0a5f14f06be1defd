package import DomainAccounts
package import DomainCore
package import KVStore

/// Emails a sign-in link to an address, if it has a guest user. It sends nothing while that user has too many unused
/// links.
package struct GuestSignInRequested: Job {
    package static let kind = JobKind(97, "guest-sign-in")

    package let address: FoldedAddress
    package let language: String?
    /// The id of the link.
    package let subject: UInt64
    package var unknownFields = UnknownFields()

    package init(_ address: FoldedAddress, language: String?, id: UInt64) {
        self.address = address
        self.language = language
        subject = id
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        address = FoldedAddress(try reader.text(1))
        language = try reader.text(ifPresent: 2)
        subject = try reader.number(3)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, address.text)
        writer.text(2, language)
        writer.number(3, subject)
    }

    package func schedule(at now: Instant, in txn: Transaction) throws(TransactionError) {
        try txn.schedule(self, at: Home(of: Bucket(of: address.text)), due: now)
    }
}
