import DomainCore
import DomainDonors

/// Each key is in the bucket of the import, organization or user that it begins with.
enum ImportKeys {
    static func giftImport(_ id: GiftImportID) -> DomainKey { DomainKey(.imports, in: Bucket(of: id)).appending(id) }

    static func part(_ index: Int, of id: GiftImportID) -> DomainKey { giftImport(id).appending(UInt64(index)) }

    static func imports(of organization: OrganizationID) -> DomainKey {
        DonorKeys.rows(.importIndexes, of: organization).appending(byte: 0)
    }

    static func listing(_ upload: GiftImport) -> DomainKey {
        imports(of: upload.organization).appendingNewestFirst(upload.id)
    }

    /// The key of the entry by which a later upload of the same file is found to be a duplicate.
    static func file(_ upload: GiftImport) -> DomainKey {
        DonorKeys.rows(.importIndexes, of: upload.organization).appending(byte: 1).appending(upload.event)
            .appending(upload.digest)
    }

    static func row(_ digest: DonorDigest, of organization: OrganizationID) -> DomainKey {
        DonorKeys.rows(.importIndexes, of: organization).appending(byte: 2).appending(digest)
    }

    static func changes(of upload: GiftImport) -> DomainKey {
        DonorKeys.rows(.importIndexes, of: upload.organization).appending(byte: 3).appending(upload.id)
    }
}
