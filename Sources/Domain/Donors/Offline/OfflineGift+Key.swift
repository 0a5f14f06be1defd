package import DomainCore

extension OfflineGift {
    package static func key(_ id: OfflineGiftID, of organization: OrganizationID) -> DomainKey {
        DonorKeys.gift(id, of: organization)
    }
}
