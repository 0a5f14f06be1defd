package import DomainCore
import KVStore

extension Table {
    static let donorRecords = Table.extended(130)
    static let donorWords = Table.extended(131)
    static let donorMatches = Table.extended(132)
    static let offlineDonors = Table.extended(133)
    static let userDonorRecords = Table.extended(134)
    static let movedGifts = Table.extended(135)
    static let donorMovedGifts = Table.extended(136)
}

/// What two donor records have in common. The raw values are persisted.
package enum DonorTrait: UInt8, Hashable, Sendable, CaseIterable {
    case email = 0
    case name = 1
    case address = 2

    /// The words of a name may be in any order.
    func value(in details: ContactDetails) -> String? {
        switch self {
        case .email: details.email.map { TextSearch.distinctWords(of: $0).joined(separator: " ") }
        case .name: Self.sortedWords(of: details.name)
        case .address: details.address?.foldedWords
        }
    }

    private static func sortedWords(of name: String) -> String {
        // Outside ASCII, a word may begin with a combining mark, which forms one character with the space before it.
        let words = name.utf8.allSatisfy { $0 < 0x80 } ? name.searchWords : []
        if !words.isEmpty { return words.sorted().joined(separator: " ") }
        return name.foldedWords.split(separator: " ").sorted().joined(separator: " ")
    }
}

extension DonorKeys {
    static func record(_ id: DonorID, of organization: OrganizationID) -> DomainKey {
        rows(.donorRecords, of: organization).appendingNewestFirst(id)
    }

    /// The prefix of the records with one value of a trait. Readers must compare the records, because hashes can
    /// collide.
    static func records(with trait: DonorTrait, _ value: String, of organization: OrganizationID) -> DomainKey {
        rows(.donorMatches, of: organization).appending(byte: trait.rawValue).appending(value.donorHash)
    }

    /// Returns three nested prefixes: of the records that agree in a trait, of those that also have the same name and
    /// email address, and of those that also have the same postal address.
    static func matches(
        _ details: ContactDetails,
        in trait: DonorTrait,
        of organization: OrganizationID
    ) -> (trait: DomainKey, identity: DomainKey, address: DomainKey)? {
        guard let list = trait.value(in: details).map({ records(with: trait, $0, of: organization) }) else {
            return nil
        }
        let hashes = details.matchHashes
        let identity = list.appending(hashes.identity)
        return (list, identity, identity.appending(hashes.address))
    }
}

extension ContactDetails {
    fileprivate var matchHashes: (identity: UInt64, address: UInt64) {
        (identity.donorHash, address?.foldedWords.donorHash ?? 0)
    }
}

extension DonorID {
    /// Reads the end of a key that lists the newest record first.
    init(endOf key: [UInt8]) { self.init(~key.suffix(8).reduce(0) { $0 << 8 | UInt64($1) }) }
}

extension DonorRecord: TableRecord {
    /// Keeps a batch of records within the size of a transaction.
    private static let maxWordEntries = 64

    var searchTexts: [String?] { [details.name, details.email, details.address, details.firstName, details.lastName] }
    var terms: SearchTerms { SearchTerms(names: [details.name], texts: Array(searchTexts.dropFirst())) }
    var wordCount: Int { terms.entryCount(limit: Self.maxWordEntries) }

    /// Lets a write skip the text indexes: each offline gift changes its donor's sums, but few gifts change a text. The
    /// bytes are compared too, because equal strings may differ in their bytes.
    @Sendable private static func haveSameTexts(_ a: DonorRecord, _ b: DonorRecord) -> Bool {
        zip(a.searchTexts, b.searchTexts).allSatisfy { $0 == $1 && ($0 ?? "").utf8.elementsEqual(($1 ?? "").utf8) }
    }

    static let byWord = TableIndex<DonorRecord>(
        .donorWords,
        "donor-words",
        key: "organization │ term │ whether it is cut │ newest record first",
        entries: { record in
            record.terms.entries(
                in: DonorKeys.rows(.donorWords, of: record.organization),
                position: ~record.id.rawValue,
                limit: maxWordEntries
            )
        },
        hasSameEntries: haveSameTexts,
        record: key(listedIn:)
    )

    static let byTrait = TableIndex<DonorRecord>(
        .donorMatches,
        "donor-matches",
        key: "organization │ trait │ its hash │ hash of name and mail │ hash of postal address │ newest record first",
        entries: { record in
            let hashes = record.details.matchHashes
            return DonorTrait.allCases.compactMap { trait in
                trait.value(in: record.details).map { value in
                    let list = DonorKeys.records(with: trait, value, of: record.organization)
                    return IndexEntry(
                        list.appending(hashes.identity).appending(hashes.address).appendingNewestFirst(record.id)
                    )
                }
            }
        },
        hasSameEntries: haveSameTexts,
        record: key(listedIn:)
    )

    /// The records that a scan of the ledger may not find: contacts, records with offline gifts, and roots of merges.
    static let offline = TableIndex<DonorRecord>(
        .offlineDonors,
        "offline-donors",
        key: "organization │ newest record first",
        entries: { record in
            guard record.user == nil || record.giftCount > 0 || !record.members.isEmpty else { return [] }
            return [IndexEntry(DonorKeys.rows(.offlineDonors, of: record.organization).appendingNewestFirst(record.id))]
        },
        record: key(listedIn:)
    )

    static let byUser = TableIndex<DonorRecord>(
        .userDonorRecords,
        "user-donor-records",
        key: "user │ organization │ newest record first",
        entries: { record in
            guard let list = record.user.map(Table.userDonorRecords.rows(of:)) else { return [] }
            return [IndexEntry(list.appending(record.organization).appendingNewestFirst(record.id))]
        },
        record: { DonorKeys.record(DonorID(endOf: $0.keyBytes), of: OrganizationID(try $0.number(at: 8))) }
    )

    package static let table = RecordTable<DonorRecord>(
        TableDeclaration(
            .donorRecords,
            "donor-records",
            key: "organization │ newest record first",
            value: .record(DonorRecord.self),
            personalData: .erased("the user's records, and those of their personal organization, are deleted")
        ),
        indexes: [byWord, byTrait, offline, byUser],
        key: { DonorKeys.record($0.id, of: $0.organization) }
    )

    @Sendable private static func key(listedIn entry: ScannedEntry) throws -> DomainKey {
        DonorKeys.record(DonorID(endOf: entry.keyBytes), of: OrganizationID(try entry.number(at: 0)))
    }
}
