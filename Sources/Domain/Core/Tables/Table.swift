/// The kind of record stored at a key. The number is part of the key and is never reused.
///
/// `0xFF` is an escape: two more bytes follow it. Each table has a `TableDeclaration`, and the key-space reference
/// lists them all.
public struct Table: Hashable, Sendable {
    /// The first byte of the number.
    public let rawValue: UInt8
    /// The number after the escape, or 0.
    package private(set) var extendedNumber: UInt16 = 0

    static let escape: UInt8 = 0xFF

    public init(_ rawValue: UInt8) { self.rawValue = rawValue }

    /// A table with a three-byte number.
    package static func extended(_ number: UInt16) -> Table {
        precondition(number > 0, "extended table numbers start at 1")
        var table = Table(escape)
        table.extendedNumber = number
        return table
    }

    /// A number that is unique to the table, and ascends in key order.
    package var ordinal: Int { Int(rawValue) + Int(extendedNumber) }

    /// Returns the prefix of an entity's rows, in a table whose keys are in its bucket and begin with its id.
    package func rows(ownedBy id: some Identifier) -> DomainKey { DomainKey(self, in: Bucket(of: id)).appending(id) }
}
