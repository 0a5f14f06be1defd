package import DomainCore

/// Describes an event's picture. Its JPEG files are written in the same commit as the event.
package struct EventPicture: Record, Hashable {
    package enum Size: String, Sendable, CaseIterable {
        case large
        /// For lists.
        case small

        /// Both files together fit into one small transaction.
        package var bytesLimit: Int { self == .large ? 768 << 10 : 192 << 10 }
    }

    /// A digest of the large file, so that a new picture has a new URL.
    package let digest: UInt64
    /// The dimensions of the large file, in pixels.
    package let width: Int
    package let height: Int
    package var unknownFields = UnknownFields()

    package init(digest: UInt64, width: Int, height: Int) {
        self.digest = digest
        self.width = width
        self.height = height
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        digest = try reader.number(1)
        width = Int(clamping: try reader.number(2))
        height = Int(clamping: try reader.number(3))
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, digest)
        writer.number(2, UInt64(width))
        writer.number(3, UInt64(height))
    }

    static func key(_ size: Size, of event: EventID) -> DomainKey {
        DomainKey(.eventPictures, in: Bucket(of: event)).appending(event).appending(size.rawValue)
    }
}

/// A converted picture that is ready to be stored.
package struct NewEventPicture: Sendable {
    package let picture: EventPicture
    package let large: [UInt8]
    package let small: [UInt8]

    package init(_ picture: EventPicture, large: [UInt8], small: [UInt8]) {
        precondition(large.count <= EventPicture.Size.large.bytesLimit, "the large picture exceeds its limit")
        precondition(small.count <= EventPicture.Size.small.bytesLimit, "the small picture exceeds its limit")
        self.picture = picture
        self.large = large
        self.small = small
    }
}

/// One stored JPEG file of an ``EventPicture``.
struct PictureContent: Record {
    let digest: UInt64
    let bytes: [UInt8]
    var unknownFields = UnknownFields()

    init(digest: UInt64, bytes: [UInt8]) {
        self.digest = digest
        self.bytes = bytes
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        digest = try reader.number(1)
        bytes = try reader.bytes(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, digest)
        writer.bytes(2, bytes)
    }
}
