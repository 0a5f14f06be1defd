/// An element of ``Capability/tables``: a ``TableDeclaration``, or a ``RecordTable`` with its indexes.
package protocol DeclaredTables: Sendable {
    var declarations: [TableDeclaration] { get }
}

/// Describes a table to verification, the erasure coverage test and the key-space reference.
package struct TableDeclaration: DeclaredTables {
    package enum Value: Sendable {
        case record(any Record.Type)
        case counter
        /// Other bytes, and their description.
        case bytes(String)
    }

    /// The effect of a user's erasure on the rows.
    package enum PersonalData: Hashable, Sendable {
        /// The rows hold only ids, amounts, times or settings.
        case none
        /// A ``PersonalDataPart/delete(under:)`` deletes the user's rows.
        case deleted
        /// Another ``PersonalDataPart`` changes or deletes them, as the text describes.
        case erased(String)
        /// They stay, for the reason in the text.
        case retained(String)
        /// They are index entries, and change with their records.
        case derived
    }

    /// Distinguishes the released tables that share a number. Offsets and lengths count the bytes after that number.
    package enum KeyPattern: Hashable, Sendable {
        case byte(ClosedRange<UInt8>, at: Int)
        case length(ClosedRange<Int>)

        func matches(_ key: KeyReader) -> Bool {
            switch self {
            case .byte(let values, let offset): key.rest.dropFirst(offset).first.map(values.contains) ?? false
            case .length(let lengths): lengths.contains(key.rest.count)
            }
        }

        func isDisjoint(with other: KeyPattern) -> Bool {
            switch (self, other) {
            case (.byte(let a, let offset), .byte(let b, let otherOffset)): offset == otherOffset && !a.overlaps(b)
            case (.length(let a), .length(let b)): !a.overlaps(b)
            case (.byte(_, let offset), .length(let lengths)), (.length(let lengths), .byte(_, let offset)):
                lengths.upperBound <= offset
            }
        }
    }

    package let table: Table
    package let name: String
    /// The parts of a key, such as `user │ newest payment first`.
    package let keyLayout: String
    package let value: Value
    package let personalData: PersonalData
    package let pattern: KeyPattern?
    /// Returns the key that a row refers to, if any. Verification requires that key to exist.
    package let reference: (@Sendable (ScannedEntry) throws -> DomainKey?)?
    /// Set if the table is a ``TableIndex``.
    package internal(set) var index: IndexDefinition?
    /// Set if the table belongs to a ``RecordTable``.
    package internal(set) var records: RecordDefinition?

    package init(
        _ table: Table,
        _ name: String,
        key keyLayout: String,
        value: Value,
        personalData: PersonalData,
        where pattern: KeyPattern? = nil,
        references reference: (@Sendable (ScannedEntry) throws -> DomainKey?)? = nil
    ) {
        self.table = table
        self.name = name
        self.keyLayout = keyLayout
        self.value = value
        self.personalData = personalData
        self.pattern = pattern
        self.reference = reference
    }

    package var declarations: [TableDeclaration] { [self] }

    package func contains(_ key: KeyReader) -> Bool { key.table == table && pattern?.matches(key) ?? true }

    func overlaps(_ other: TableDeclaration) -> Bool {
        guard table == other.table else { return false }
        guard let pattern, let otherPattern = other.pattern else { return true }
        return !pattern.isDisjoint(with: otherPattern)
    }
}
