public import DomainCore

/// A card saved at the gateway for off-session charges. Its owner consented during an earlier payment.
public struct KeptCard: Record, Hashable {
    /// The gateway's payment method id: `pm_…`.
    public let method: String
    /// The gateway's customer id: `cus_…`.
    public let customer: String
    public var unknownFields = UnknownFields()

    public init(method: String, customer: String) {
        self.method = method
        self.customer = customer
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        method = try reader.text(1)
        customer = try reader.text(2)
    }

    public func write(to writer: inout RecordWriter) {
        writer.text(1, method)
        writer.text(2, customer)
    }
}
