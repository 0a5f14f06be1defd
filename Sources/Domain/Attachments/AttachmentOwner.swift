package import DomainAccounts
package import DomainCore
package import KVStore

/// The entity that a file is bound to. Its ``AttachmentOwnerProvider`` decides who may read the file, and may refuse
/// some readers of the entity. The uploader has no right of their own to a bound file.
package struct AttachmentOwner: Record, Hashable {
    /// A stored number, which is never reused.
    package struct Kind: Hashable, Sendable {
        package let rawValue: UInt64

        package init(_ rawValue: UInt64) { self.rawValue = rawValue }

        package static let meeting = Kind(1)
        /// `id` is the case, and `part` the message.
        package static let supportMessage = Kind(2)
    }

    package let kind: Kind
    package let id: UInt64
    /// Identifies a part of the entity, or is 0.
    package let part: UInt64
    package var unknownFields = UnknownFields()

    package init(_ kind: Kind, _ id: some Identifier, part: UInt64 = 0) {
        self.kind = kind
        self.id = id.rawValue
        self.part = part
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        kind = Kind(try reader.number(1))
        id = try reader.number(2)
        part = try reader.number(3)
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, kind.rawValue)
        writer.number(2, id)
        writer.number(3, part)
    }
}

/// A capability whose entities have files.
package protocol AttachmentOwnerProvider: Capability {
    static var attachmentOwnerKind: AttachmentOwner.Kind { get }

    /// Whether bound files outlive the erasure of their uploader, because they belong to an organization.
    static var keepsFilesOfErasedUsers: Bool { get }

    static func mayReadAttachments(
        of owner: AttachmentOwner,
        _ actor: Actor,
        in snapshot: Snapshot,
        _ registry: ServiceRegistry
    ) async throws -> Bool
}

extension AttachmentOwnerProvider {
    package static var keepsFilesOfErasedUsers: Bool { false }
}

extension ServiceRegistry {
    /// Returns nil for a kind of a newer version.
    func provider(of owner: AttachmentOwner) -> (any AttachmentOwnerProvider.Type)? {
        capabilities.compactMap { $0 as? any AttachmentOwnerProvider.Type }
            .first { $0.attachmentOwnerKind == owner.kind }
    }
}
