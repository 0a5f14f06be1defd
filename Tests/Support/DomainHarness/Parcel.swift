package import Domain
package import KVStore

/// A record for tests of the table mechanism, with an index of each kind and a timer.
package struct Parcel: TableRecord, Hashable {
    /// The level of the backfills. It is above `FeatureLevel.oldest`, so they run beside writers.
    package static let level: FeatureLevel = 9

    package let id: UInt64
    package var shelf: UInt64?
    package var weight: UInt8 = 0
    package var label = ""
    package var code: UInt64?
    package var expiresAt: Instant?
    package var unknownFields = UnknownFields()

    package init(_ id: UInt64, shelf: UInt64? = nil, label: String = "") {
        self.id = id
        self.shelf = shelf
        self.label = label
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.number(1)
        shelf = try reader.number(ifPresent: 2)
        weight = UInt8(clamping: try reader.number(3))
        label = try reader.text(4)
        code = try reader.number(ifPresent: 5)
        expiresAt = try reader.instant(ifPresent: 6)
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, id)
        writer.number(2, shelf)
        writer.number(3, UInt64(weight))
        writer.text(4, label)
        writer.number(5, code)
        writer.instant(6, expiresAt)
    }

    @Sendable package static func key(_ id: UInt64) -> DomainKey {
        DomainKey(Table(0xFD), in: Bucket(of: id)).appending(id)
    }

    package static func shelf(_ number: UInt64) -> DomainKey {
        DomainKey(.extended(901), in: Bucket(of: number)).appending(number)
    }

    package static let words = DomainKey(.extended(902), in: Bucket(40_000))

    package static let table = RecordTable<Self>(
        TableDeclaration(Table(0xFD), "parcels", key: "parcel", value: .record(Self.self), personalData: .none),
        indexes: [byCode, byShelf, byWord],
        timers: [expiry],
        key: { key($0.id) }
    )

    package static let byCode = TableIndex<Self>(
        Table(0xFE),
        "parcel-codes",
        key: "code",
        value: .record(Self.self),
        isUnique: true,
        entries: { parcel in
            parcel.code.map { [IndexEntry(DomainKey(Table(0xFE), in: Bucket(1)).appending($0), Parcel(parcel.id))] }
                ?? []
        },
        record: { key(try $0.record(Self.self).id) }
    )

    package static let byShelf = TableIndex<Self>(
        .extended(901),
        "parcel-shelves",
        key: "shelf │ parcel",
        value: .bytes("weight"),
        backfill: Backfill("parcel-shelves", since: level),
        entries: { parcel in
            parcel.shelf.map { [IndexEntry(shelf($0).appending(parcel.id), bytes: [parcel.weight])] } ?? []
        },
        record: { key(try $0.number(at: 8)) }
    )

    package static let byWord = TableIndex<Self>(
        .extended(902),
        "parcel-words",
        key: "term │ parcel",
        backfill: Backfill("parcel-words", since: level),
        entries: { SearchTerms(texts: [$0.label]).entries(in: words, position: $0.id) },
        record: { entry in
            var reader = entry.key
            return key(try reader.wordPosition())
        }
    )

    package static let expiry = RecordTimer<Self>(JobKind(202, "parcel-expiry"), subject: \.id, due: \.expiresAt)
}

package enum ParcelCapability: Capability {
    package static let tables: [any DeclaredTables] = [Parcel.table]

    package static func register(in registry: inout ServiceRegistry) {}
}
