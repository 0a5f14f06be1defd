package import DomainAccounts
package import DomainCore

extension AttachmentsCapability: RightsProvider {
    /// A file's ``AttachmentOwnerProvider`` decides at each download who may read it.
    package static let grants: [Grant] = []

    /// The expiry runs even after the uploader's rights have ended.
    package static let unconditionalJobs: [JobKind] = [AttachmentExpiry.kind]
}
