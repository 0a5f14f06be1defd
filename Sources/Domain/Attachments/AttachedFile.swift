package import DomainCore

package struct AttachmentID: Identifier {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// The description of a file. Its content is stored separately, in ``AttachmentPart``s.
///
///     staged ──▶ unbound ──▶ bound ──▶ removed
///        └─────────────────────▲            an inbound email's file, if its sender has no account
///
/// An upload that fits into one commit starts as `unbound`. In every state but `bound`, an ``AttachmentExpiry`` job
/// deletes the file at ``expiresAt``.
package struct AttachedFile: Record, Hashable {
    enum State: UInt64 {
        /// Parts may be missing. Nobody can see the file.
        case staged = 1
        /// The upload is complete, but is attached to nothing yet. Only the uploader can see the file.
        case unbound = 2
        /// The file belongs to an ``AttachmentOwner``.
        case bound = 3
        /// Waits for the deletion of its parts. Nobody can see the file.
        case removed = 4
    }

    package let id: AttachmentID
    package let name: String
    /// The media type that the sender declared, which must not be trusted.
    package let mediaType: String
    package let bytes: Int
    package let createdAt: Instant
    /// Nil for an inbound email's file unless it was assigned to the sender's account, and after the uploader's
    /// erasure.
    package internal(set) var uploader: UserID?
    package internal(set) var owner: AttachmentOwner?
    var state = State.staged
    var expiresAt: Instant?
    package var unknownFields = UnknownFields()

    init(_ id: AttachmentID, _ upload: FileUpload, by uploader: UserID?, at now: Instant) {
        self.id = id
        name = upload.name
        mediaType = upload.mediaType
        bytes = upload.content.count
        createdAt = now
        self.uploader = uploader
    }

    package var partCount: Int { (bytes + AttachmentLimits.partBytes - 1) / AttachmentLimits.partBytes }

    var isVisible: Bool { state == .unbound || state == .bound }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        name = try reader.text(2)
        mediaType = try reader.text(3)
        guard let bytes = Int32(exactly: try reader.number(4)) else { throw RecordError("field 4 is out of range") }
        self.bytes = Int(bytes)
        createdAt = try reader.instant(5)
        uploader = try reader.id(ifPresent: 6)
        owner = try reader.record(ifPresent: 7)
        state = try reader.choice(8)
        expiresAt = try reader.instant(ifPresent: 9)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.text(2, name)
        writer.text(3, mediaType)
        writer.number(4, UInt64(bytes))
        writer.instant(5, createdAt)
        writer.id(6, uploader)
        writer.record(7, owner)
        writer.choice(8, state)
        writer.instant(9, expiresAt)
    }
}

package enum AttachmentLimits {
    /// The maximum number of files of one meeting, occurrence or message.
    package static let perOwner = 20
    /// The maximum number of unbound files of one user.
    package static let unbound = 50
    package static let nameCharacters = 255
    package static let unboundLifetime = Duration.days(1)
    /// How long the parts of an interrupted upload are kept.
    package static let stagedLifetime = Duration.minutes(15)
    /// The size of every part but a file's last. Stored files depend on it, so it never changes.
    package static let partBytes = 256 << 10
    /// Keeps a commit small enough not to delay the other writes of its partition noticeably.
    static let partsPerCommit = 4
}

extension DomainError {
    package static let tooManyFiles = DomainError(
        .conflict,
        "too-many-files",
        "You have \(AttachmentLimits.unbound) files that are not attached to anything. They are deleted after a day."
    )
}
