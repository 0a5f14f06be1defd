package import DomainAccounts
package import DomainCore

extension AttachmentsCapability: RightsProvider {
    /// A file's ``AttachmentOwnerProvider`` decides at each download who may read it.
    package static let grants: [Grant] = []

    package static let unconditionalJobs: [JobKind] = [AttachmentExpiry.kind]
}
