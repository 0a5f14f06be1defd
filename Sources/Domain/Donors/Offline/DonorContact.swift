internal import DomainAccounts
package import DomainCore
internal import KVStore

package struct DonorContactID: Identifier {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// What an organization knows about the donor of an offline gift.
package struct ContactDetails: Hashable, Sendable {
    package static let nameCharacters = 200
    package static let addressCharacters = 500

    package var name: String
    package var email: String?
    /// The postal address.
    package var address: String?
    /// Whether the donor has agreed to messages from the organization.
    package var allowsContact: Bool

    package init(name: String, email: String? = nil, address: String? = nil, allowsContact: Bool = false) {
        self.name = name
        self.email = email
        self.address = address
        self.allowsContact = allowsContact
    }

    /// Two donors are the same contact if both name and mail address agree. The address alone does not decide: a couple
    /// may share one, and each needs receipts in their own name.
    func identity(_ secrets: any SecretMaker) -> DonorDigest {
        let words = name.searchWords
        let folded = words.isEmpty ? name : words.joined(separator: " ")
        return secrets.donorDigest(of: Array("\(email.map { FoldedAddress($0).text } ?? "")\n\(folded)".utf8))
    }

    func validate(under pointer: String, _ errors: inout ValidationErrorCollector) {
        errors.check(pointer + "/name", name, characters: 1...Self.nameCharacters)
        if let rule = email.flatMap(Profile.violatedRule(ofNewAddress:)) {
            errors.add(pointer + "/email", "no-address", rule)
        }
        if let address {
            errors.check(pointer + "/address", address, characters: 1...Self.addressCharacters, lines: true)
        }
    }

    @inline(never) func validate() throws {
        var errors = ValidationErrorCollector()
        validate(under: "", &errors)
        try errors.finish()
    }
}

/// A donor of offline gifts. A contact belongs to one organization, and has nothing to do with any user.
package struct DonorContact: Record, Hashable {
    package let id: DonorContactID
    package internal(set) var details: ContactDetails
    /// The number of gifts that are not void.
    package private(set) var giftCount = 0
    /// Their sums.
    package private(set) var given = DonorSums()
    /// The import that created it, which also deletes it if it is undone.
    var importID: GiftImportID?
    package var unknownFields = UnknownFields()

    init(_ id: DonorContactID, _ details: ContactDetails, importID: GiftImportID? = nil) {
        self.id = id
        self.details = details
        self.importID = importID
    }

    mutating func add(_ gift: OfflineGift) {
        giftCount += 1
        given.add(gift.money)
    }

    mutating func remove(_ gift: OfflineGift) {
        giftCount = max(0, giftCount - 1)
        given.add(Money(-gift.money.amount, gift.money.currency))
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        details = ContactDetails(
            name: try reader.text(2),
            email: try reader.text(ifPresent: 3),
            address: try reader.text(ifPresent: 4),
            allowsContact: try reader.flag(ifPresent: 5) ?? false
        )
        giftCount = try reader.tally(6)
        for sum in try reader.records(7, as: Sum.self) { given.add(sum.money) }
        importID = try reader.id(ifPresent: 8)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.text(2, details.name)
        writer.text(3, details.email)
        writer.text(4, details.address)
        writer.flag(5, details.allowsContact ? true : nil)
        writer.tally(6, giftCount)
        writer.records(7, given.all.map { Sum($0) })
        writer.id(8, importID)
    }

    private struct Sum: Record {
        let money: Money
        var unknownFields = UnknownFields()

        init(_ money: Money) { self.money = money }

        init(from reader: inout RecordReader) throws(RecordError) { money = try reader.money(1) }

        func write(to writer: inout RecordWriter) { writer.money(1, money) }
    }
}

/// One sum for each currency.
package struct DonorSums: Hashable, Sendable {
    /// Ordered by currency, without zeros.
    package private(set) var all: [Money] = []

    package init() {}

    package mutating func add(_ money: Money) {
        let earlier = all.first { $0.currency == money.currency }?.amount ?? 0
        let sum = Int64(clamping: Int128(earlier) + Int128(money.amount))
        all.removeAll { $0.currency == money.currency }
        guard sum != 0 else { return }
        all.insert(Money(sum, money.currency), at: all.firstIndex { $0.currency > money.currency } ?? all.count)
    }
}

/// Guards an organization's contacts and offline gifts.
///
/// Every change by hand rewrites this record. An import's commit therefore checks one version, and not one for each
/// contact that it has read.
struct ContactBook: Record {
    /// The import that is being booked or undone. There is at most one, which ``ImportedRow`` relies on.
    var activeImport: GiftImportID?
    var unknownFields = UnknownFields()

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) { activeImport = try reader.id(ifPresent: 1) }

    func write(to writer: inout RecordWriter) { writer.id(1, activeImport) }
}

extension Transaction {
    func touchContactBook(of organization: OrganizationID) async throws(TransactionError) {
        let key = DonorKeys.book(of: organization)
        put(try await record(ContactBook.self, at: key)?.record ?? ContactBook(), at: key)
    }
}
