package import DomainCore

package struct SocialPostID: Identifier {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// A post from a social network. If it names an order, it is feedback without a rating.
package struct SocialPost: Record, Hashable {
    package let id: SocialPostID
    package internal(set) var content: Content
    package internal(set) var order: OrderID?
    package let receivedAt: Instant
    package var unknownFields = UnknownFields()

    package struct Content: Hashable, Sendable {
        package let network: String
        /// The post's id in its network.
        package let postID: String
        /// Nil once the requester of its order is erased, like the author and the URL.
        package var text: String?
        package var author: String?
        package var url: String?

        package static let networkCharacters = 1...50
        package static let idCharacters = 1...200
        package static let textCharacters = 1...10_000
        package static let authorCharacters = 1...200

        package init(network: String, postID: String, text: String?, author: String?, url: String?) {
            self.network = network
            self.postID = postID
            self.text = text
            self.author = author
            self.url = url
        }
    }

    package enum Status: UInt8, Hashable, Sendable, CaseIterable {
        case matched = 1
        /// The post names no existing order, and waits for an admin.
        case quarantined = 2

        package var name: String { "\(self)" }
    }

    init(_ id: SocialPostID, _ content: Content, at now: Instant) {
        self.id = id
        self.content = content
        receivedAt = now
    }

    package var status: Status { order == nil ? .quarantined : .matched }

    // MARK: Keys

    @Sendable static func key(_ id: SocialPostID) -> DomainKey {
        DomainKey(.socialPosts, in: Bucket(of: id)).appending(id)
    }

    /// Returns the key of the index entry by which a repeated post is recognized.
    static func key(of content: Content) -> DomainKey {
        DomainKey(.socialPostIndexes, in: Bucket(of: content.postID)).appending(byte: 0)
            .appending(content.network.lowercased()).appending(content.postID)
    }

    static func keys(withStatus status: Status) -> DomainKey {
        DomainKey(.socialPostIndexes, in: Bucket(of: "social-posts")).appending(byte: status.rawValue)
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        content = Content(
            network: try reader.text(2),
            postID: try reader.text(3),
            text: try reader.text(ifPresent: 4),
            author: try reader.text(ifPresent: 5),
            url: try reader.text(ifPresent: 6)
        )
        order = try reader.id(ifPresent: 7)
        receivedAt = try reader.instant(8)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.text(2, content.network)
        writer.text(3, content.postID)
        writer.text(4, content.text)
        writer.text(5, content.author)
        writer.text(6, content.url)
        writer.id(7, order)
        writer.instant(8, receivedAt)
    }
}

struct SocialPostEntry: Record {
    let id: SocialPostID
    var unknownFields = UnknownFields()

    init(_ id: SocialPostID) { self.id = id }

    init(from reader: inout RecordReader) throws(RecordError) { id = try reader.id(1) }

    func write(to writer: inout RecordWriter) { writer.id(1, id) }
}

extension SocialPost {
    /// Each tag costs a read.
    private static let maxTags = 5

    /// Returns the ids that follow the first tags `#gala` of a text, in any letter case.
    package static func taggedOrders(in text: String) -> [OrderID] {
        var orders: [OrderID] = []
        for piece in text.unicodeScalars.split(separator: "#", omittingEmptySubsequences: false).dropFirst() {
            guard String(piece.prefix(4)).lowercased() == "gala" else { continue }
            let rest = piece.dropFirst(4).drop { $0.properties.isWhitespace }
            // Without whitespace, the digits belong to another tag, such as #gala2026.
            guard rest.startIndex != piece.dropFirst(4).startIndex,
                let id = OrderID(String(rest.prefix { ("0"..."9").contains($0) }))
            else { continue }
            orders.append(id)
            if orders.count == maxTags { break }
        }
        return orders
    }
}
