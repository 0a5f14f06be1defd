package import KVStore

/// One member of a user's export.
package struct ExportSection: Sendable {
    /// Returns the rows of one page, and the cursor of the next.
    package typealias Reader = @Sendable (ExportContext) async throws -> (rows: [ExportValue], next: [UInt8]?)

    package let name: String
    /// If false, the section is the only row of its only page.
    package let isList: Bool
    package let read: Reader

    package init(name: String, isList: Bool, read: @escaping Reader) {
        self.name = name
        self.isList = isList
        self.read = read
    }
}

/// The inputs for reading one page of an export.
package struct ExportContext: Sendable {
    package let user: UserID
    /// The same snapshot for all sections.
    package let snapshot: Snapshot
    package let page: PageRequest
    package let registry: ServiceRegistry
    /// The ids that would reveal the user's anonymous gifts to another reader. Empty in a user's export for themselves.
    /// Rows that mention one of these ids are omitted. A total must leave them out too, or the difference reveals them.
    package var concealed: Set<UInt64> = []
    /// Whether `user` is a guest user whose data is included in the export of the account that has claimed it.
    package var followsAccount = false
    /// The data that the reader may not export. Its ids are among the ``concealed`` ones.
    package var withheld = WithheldData()

    package init(user: UserID, snapshot: Snapshot, page: PageRequest, registry: ServiceRegistry) {
        self.user = user
        self.snapshot = snapshot
        self.page = page
        self.registry = registry
    }
}

/// A value in an export. It has the forms of the API: ids are strings, and amounts are in minor units.
package enum ExportValue: Sendable, ExpressibleByDictionaryLiteral {
    case null
    case flag(Bool)
    case integer(Int64)
    /// A number with a fraction, as JSON text.
    case number(String)
    case text(String)
    case list([ExportValue])
    case object([(name: String, value: ExportValue)])

    package init(dictionaryLiteral members: (String, ExportValue)...) { self = .object(members) }

    package init(_ flag: Bool) { self = .flag(flag) }
    package init(_ integer: Int64?) { self = integer.map(Self.integer) ?? .null }
    package init(_ text: String?) { self = text.map(Self.text) ?? .null }
    package init(_ id: (some Identifier)?) { self.init(id?.description) }
    package init(_ time: Instant?) { self.init(time?.description) }
    package init(_ money: Money) { self = ["amount": .integer(money.amount), "currency": .text(money.currency.code)] }

    /// Returns whether any text in the value is one of the ids, or quotes it as a stored response does.
    package func mentions(_ ids: Set<UInt64>) -> Bool {
        switch self {
        case .null, .flag, .integer, .number: false
        case .text(let text): text.split(separator: "\"").contains { UInt64($0).map(ids.contains) ?? false }
        case .list(let values): values.contains { $0.mentions(ids) }
        case .object(let members): members.contains { $0.value.mentions(ids) }
        }
    }
}
