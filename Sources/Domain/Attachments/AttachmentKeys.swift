package import DomainCore

package enum AttachmentKeys {
    package static func file(_ id: AttachmentID) -> DomainKey {
        DomainKey(.attachments, in: Bucket(of: id)).appending(id)
    }

    package static func part(_ index: Int, of id: AttachmentID) -> DomainKey {
        DomainKey(.attachmentParts, in: Bucket(of: id)).appending(id).appending(UInt64(index))
    }

    @Sendable static func files(of user: UserID) -> DomainKey { Table.attachmentsOfUsers.rows(of: user) }

    static func file(_ id: AttachmentID, of user: UserID) -> DomainKey { files(of: user).appending(id) }

    static func unbound(of user: UserID) -> DomainKey { Table.unboundAttachments.rows(of: user) }
}

struct AttachmentPart: Record {
    let content: [UInt8]
    var unknownFields = UnknownFields()

    init(_ content: ArraySlice<UInt8>) { self.content = Array(content) }

    init(from reader: inout RecordReader) throws(RecordError) { content = try reader.bytes(1) }

    func write(to writer: inout RecordWriter) { writer.bytes(1, content) }
}

struct AttachmentIndexEntry: Record {
    let file: AttachmentID
    var unknownFields = UnknownFields()

    init(_ file: AttachmentID) { self.file = file }

    init(from reader: inout RecordReader) throws(RecordError) { file = try reader.id(1) }

    func write(to writer: inout RecordWriter) { writer.id(1, file) }
}

/// A user's unbound files. Concurrent uploads conflict on this record, so together they cannot exceed the limit.
struct UnboundAttachments: Record {
    var files: [AttachmentID] = []
    var unknownFields = UnknownFields()

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) { files = try reader.numbers(1).map { AttachmentID($0) } }

    func write(to writer: inout RecordWriter) { writer.numbers(1, files.map(\.rawValue)) }
}

/// Deletes a file whose state has not changed since the job was scheduled.
struct AttachmentExpiry: Job {
    static let kind = JobKind(165, "attachment-expiry")

    let file: AttachmentID
    let state: AttachedFile.State
    var unknownFields = UnknownFields()

    var subject: UInt64 { file.rawValue }
    var revision: UInt64 { state.rawValue }

    init(_ file: AttachedFile) {
        self.file = file.id
        state = file.state
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        file = try reader.id(1)
        state = try reader.choice(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, file)
        writer.choice(2, state)
    }
}

extension RequestSubject.Kind {
    static let attachment = RequestSubject.Kind(165)
}
