import KVStore

/// The data of a guest user that the holder of their address may neither export nor erase, because charities have
/// corrected that address.
package struct WithheldData: Record, Hashable {
    /// The charities that have corrected the address.
    package var organizations: Set<OrganizationID> = []
    /// The ids of the gifts with a share for them, of those gifts' payments and refunds, and of those shares' transfers.
    package var records: Set<UInt64> = []
    package var unknownFields = UnknownFields()

    package init() {}

    package var isEmpty: Bool { organizations.isEmpty }

    package func contains(_ id: (some Identifier)?) -> Bool { id.map { records.contains($0.rawValue) } ?? false }

    package init(from reader: inout RecordReader) throws(RecordError) {
        organizations = Set(try reader.numbers(1).map { OrganizationID($0) })
        records = Set(try reader.numbers(2))
    }

    package func write(to writer: inout RecordWriter) {
        writer.numbers(1, organizations.map(\.rawValue).sorted())
        writer.numbers(2, records.sorted())
    }
}
