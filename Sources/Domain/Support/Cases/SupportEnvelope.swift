package import DomainAttachments
package import DomainCore

/// How a message arrived. A chat message has no envelope, nor has one that a signed-in user wrote on the site.
/// In a case, requesters see only the channel. An export also has the original and omitted text of their own messages.
package struct SupportEnvelope: Record, Hashable {
    package enum Channel: UInt64, Hashable, Sendable, CaseIterable {
        case mail = 1
        /// A visitor typed it, together with an address that nobody has verified.
        case form = 2
        /// An agent wrote down what a caller said.
        case call = 3

        package var name: String { "\(self)" }
    }

    package let channel: Channel
    /// The email as a file, without agents' reply tokens. It has no uploader, and is deleted with its message.
    package internal(set) var original: AttachmentID?
    /// The address in `From`, if the author is the one in `Reply-To`.
    package internal(set) var sentBy: String?
    /// The other addresses in `To` and `Cc`.
    package internal(set) var copies: [String] = []
    /// The beginning of what the message's text leaves out: quoted history, and alternative parts that differ.
    package internal(set) var omittedText: String?
    /// The agent who wrote down a call.
    package internal(set) var loggedBy: UserID?
    package var unknownFields = UnknownFields()

    init(_ channel: Channel) { self.channel = channel }

    package init(from reader: inout RecordReader) throws(RecordError) {
        channel = try reader.choice(1)
        original = try reader.id(ifPresent: 2)
        sentBy = try reader.text(ifPresent: 3)
        copies = try reader.texts(4)
        omittedText = try reader.text(ifPresent: 5)
        loggedBy = try reader.id(ifPresent: 6)
    }

    package func write(to writer: inout RecordWriter) {
        writer.choice(1, channel)
        writer.id(2, original)
        writer.text(3, sentBy)
        writer.texts(4, copies)
        writer.text(5, omittedText)
        writer.id(6, loggedBy)
    }
}

extension AttachmentOwner {
    /// Returns the owner of an original email. Its part is the file's own id, because an original has fewer readers
    /// than the message's other files: the case's agents, and a requester only if they wrote the email.
    static func original(_ file: AttachmentID, in id: SupportCaseID) -> Self {
        Self(.supportMessage, id, part: file.rawValue)
    }
}
