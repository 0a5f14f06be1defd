package import DomainCore
import DomainDonors
import KVStore

extension Table {
    static let giftAidDeclarations = Table.extended(195)
    static let donorDeclarations = Table.extended(196)
    static let userDeclarations = Table.extended(197)
    static let giftAidSchedules = Table.extended(198)
    static let giftAidClaims = Table.extended(199)
    static let giftAidExclusions = Table.extended(200)
}

enum GiftAidKeys {
    static func declaration(_ id: GiftAidDeclarationID, of organization: OrganizationID) -> DomainKey {
        Table.giftAidDeclarations.rows(ownedBy: organization).appendingNewestFirst(id)
    }

    static func declarations(ofRecord donor: DonorID, of organization: OrganizationID) -> DomainKey {
        Table.donorDeclarations.rows(ownedBy: organization).appending(donor)
    }

    static func declaration(_ id: GiftAidDeclarationID, ofUser user: UserID) -> DomainKey {
        Table.userDeclarations.rows(of: user).appendingNewestFirst(id)
    }

    static func schedule(_ id: GiftAidClaimID, of organization: OrganizationID) -> DomainKey {
        Table.giftAidSchedules.rows(ownedBy: organization).appending(id)
    }

    static func exclusion(_ gift: UInt64, of organization: OrganizationID) -> DomainKey {
        Table.giftAidExclusions.rows(ownedBy: organization).appendingNewestFirst(gift)
    }
}

extension GiftAidDeclaration: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(
            .giftAidDeclarations,
            "gift-aid-declarations",
            key: "organization │ newest declaration first",
            value: .record(Self.self),
            personalData: .retained("a charity must keep the evidence for its tax claims")
        ),
        indexes: [byDonor, byUser],
        key: { GiftAidKeys.declaration($0.id, of: $0.organization) }
    )

    static let byDonor = index(.donorDeclarations, "donor-declarations", key: "organization │ donor record") {
        GiftAidKeys.declarations(ofRecord: $0.donor, of: $0.organization).appendingNewestFirst($0.id)
    }

    static let byUser = index(.userDeclarations, "user-declarations", key: "user") { found in
        found.user.map { GiftAidKeys.declaration(found.id, ofUser: $0) }
    }

    private static func index(
        _ table: Table,
        _ name: String,
        key prefix: String,
        _ key: @escaping @Sendable (Self) -> DomainKey?
    ) -> TableIndex<Self> {
        TableIndex(
            table,
            name,
            key: prefix + " │ newest declaration first",
            value: .record(GiftAidReference.self),
            entries: { found in key(found).map { [IndexEntry($0, GiftAidReference(found))] } ?? [] },
            record: { try $0.record(GiftAidReference.self).key }
        )
    }
}

struct GiftAidReference: Record {
    let organization: OrganizationID
    let declaration: GiftAidDeclarationID
    var unknownFields = UnknownFields()

    var key: DomainKey { GiftAidKeys.declaration(declaration, of: organization) }

    init(_ found: GiftAidDeclaration) {
        organization = found.organization
        declaration = found.id
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        declaration = try reader.id(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.id(2, declaration)
    }
}

extension GiftAidSchedule: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(
            .giftAidSchedules,
            "gift-aid-schedules",
            key: "organization │ claim",
            value: .record(Self.self),
            personalData: .retained("a charity must keep its tax claims")
        ),
        indexes: [totals],
        key: { GiftAidKeys.schedule($0.claim.id, of: $0.claim.organization) }
    )

    private static let totals = TableIndex<Self>(
        .giftAidClaims,
        "gift-aid-claims",
        key: "organization │ newest claim first",
        value: .record(GiftAidClaim.self),
        entries: { schedule in
            let claim = schedule.claim
            return [
                IndexEntry(Table.giftAidClaims.rows(ownedBy: claim.organization).appendingNewestFirst(claim.id), claim)
            ]
        },
        record: { row in
            let claim = try row.record(GiftAidClaim.self)
            return GiftAidKeys.schedule(claim.id, of: claim.organization)
        }
    )
}

/// Marks a gift that does not qualify for Gift Aid, whatever its donor has declared.
struct GiftAidExclusion: Record {
    static let table = TableDeclaration(
        .giftAidExclusions,
        "gift-aid-exclusions",
        key: "organization │ newest gift first",
        value: .record(Self.self),
        personalData: .none
    )

    let gift: UInt64
    var unknownFields = UnknownFields()

    init(_ gift: UInt64) { self.gift = gift }

    init(from reader: inout RecordReader) throws(RecordError) {
        gift = try reader.number(1)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, gift)
    }
}

extension RecordView {
    /// Returns all claims of an organization, newest first.
    func giftAidClaims(of organization: OrganizationID) async throws -> [GiftAidClaim] {
        try await all(GiftAidClaim.self, under: Table.giftAidClaims.rows(ownedBy: organization)).collect().map(\.record)
    }

    func giftAidSchedule(_ id: GiftAidClaimID, of organization: OrganizationID) async throws -> GiftAidSchedule {
        let found = try await record(GiftAidSchedule.self, at: GiftAidKeys.schedule(id, of: organization))
        guard let found else { throw DomainError.notFound }
        return found.record
    }

    func declaration(_ id: GiftAidDeclarationID, of organization: OrganizationID) async throws -> GiftAidDeclaration {
        let found = try await record(GiftAidDeclaration.self, at: GiftAidKeys.declaration(id, of: organization))
        guard let found else { throw DomainError.notFound }
        return found.record
    }
}

extension Snapshot {
    /// Returns a page of a donor's declarations, including those of merged records.
    func declarations(
        ofDonor id: DonorID,
        of organization: OrganizationID,
        _ request: PageRequest
    ) async throws -> Page<GiftAidDeclaration> {
        let records = try await donor(id, of: organization)?.records.map(\.id) ?? [id]
        let lists = records.map { GiftAidKeys.declarations(ofRecord: $0, of: organization) }
        return try await page(GiftAidDeclaration.byDonor, under: lists, request).map(\.record)
    }
}
