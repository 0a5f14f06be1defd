import DomainCore
import DomainDonations

/// Assigns an online gift to a donor other than its payer. The donation itself is the payer's, and does not change.
/// An issued receipt stays as it is until staff replace it.
struct MovedGift: TableRecord, DatedRecord, Hashable {
    let organization: OrganizationID
    let transfer: TransferID
    let donation: DonationID
    let payer: UserID
    /// If this donor's record is deleted, the gift is the payer's again.
    let donor: DonorID
    var unknownFields = UnknownFields()

    init(_ share: DonorShare, to donor: DonorID, of organization: OrganizationID) {
        self.organization = organization
        self.donor = donor
        transfer = share.leg.transfer
        donation = share.donation.id
        payer = share.donation.donor
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        transfer = try reader.id(2)
        donation = try reader.id(3)
        payer = try reader.id(4)
        donor = try reader.id(5)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.id(2, transfer)
        writer.id(3, donation)
        writer.id(4, payer)
        writer.id(5, donor)
    }

    static func key(_ transfer: TransferID, of organization: OrganizationID) -> DomainKey {
        DonorKeys.rows(.movedGifts, of: organization).appending(transfer)
    }

    static func list(of donor: DonorID, _ organization: OrganizationID) -> DomainKey {
        DonorKeys.rows(.donorMovedGifts, of: organization).appending(donor)
    }

    static let byDonor = TableIndex<MovedGift>(
        .donorMovedGifts,
        "donor-moved-gifts",
        key: "organization │ donor record │ transfer",
        entries: { [IndexEntry(list(of: $0.donor, $0.organization).appending($0.transfer))] },
        record: { try key(TransferID($0.number(at: 16)), of: OrganizationID($0.number(at: 0))) }
    )

    static let table = RecordTable<MovedGift>(
        TableDeclaration(
            .movedGifts,
            "moved-gifts",
            key: "organization │ transfer",
            value: .record(MovedGift.self),
            personalData: .none,
            references: { row in
                let move = try row.record(MovedGift.self)
                return DonationKeys.donation(move.donation, of: move.payer)
            }
        ),
        indexes: [byDonor],
        key: { key($0.transfer, of: $0.organization) }
    )
}
