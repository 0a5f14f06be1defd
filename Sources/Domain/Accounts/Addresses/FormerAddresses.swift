package import DomainCore

/// The addresses that a user has replaced in the last seven days, oldest first. Each can be restored by its undo link.
///
/// Undoing a change also discards the later ones. An intruder can therefore neither invalidate the
/// owner's link nor reverse its use. While a change without the password is listed, a change with the password adds no
/// entry, and discards the entries after that one.
package struct FormerAddresses: Record, Hashable {
    package private(set) var entries: [Entry] = []
    package var unknownFields = UnknownFields()

    /// How long a change can be undone.
    package static let lifetime = Duration.days(7)
    static let limit = 20

    package struct Entry: Record, Hashable {
        /// The id of the change, unique among the user's.
        package let id: UInt64
        package let address: String
        package let status: AddressStatus?
        package let changedAt: Instant
        /// Whether the change was made with the password, and not only with an access token.
        let wasVerified: Bool
        /// Whether the undo link is mailed even if the address has reached its daily limit.
        package var isExempt = false
        package var unknownFields = UnknownFields()

        init(id: UInt64, replacing user: User, at time: Instant, wasVerified: Bool) {
            self.id = id
            address = user.profile.email
            status = user.emailStatus
            changedAt = time
            self.wasVerified = wasVerified
        }

        package init(from reader: inout RecordReader) throws(RecordError) {
            id = try reader.number(1)
            address = try reader.text(2)
            status = try reader.choice(ifPresent: 3)
            changedAt = try reader.instant(4)
            wasVerified = try reader.flag(5)
            isExempt = try reader.flag(ifPresent: 6) ?? false
        }

        package func write(to writer: inout RecordWriter) {
            writer.number(1, id)
            writer.text(2, address)
            writer.choice(3, status)
            writer.instant(4, changedAt)
            writer.flag(5, wasVerified)
            writer.flag(6, isExempt)
        }

        package var expiresAt: Instant { changedAt.advanced(by: FormerAddresses.lifetime) }
    }

    init() {}

    package init(from reader: inout RecordReader) throws(RecordError) { entries = try reader.records(1) }

    package func write(to writer: inout RecordWriter) { writer.records(1, entries) }

    static func key(of user: UserID) -> DomainKey {
        DomainKey(.formerAddresses, in: Bucket(of: user)).appending(user)
    }

    package static func read(of user: UserID, _ view: some RecordView) async throws -> FormerAddresses {
        try await view.record(FormerAddresses.self, at: key(of: user))?.record ?? FormerAddresses()
    }

    /// Returns a change that can still be undone.
    package func entry(_ id: UInt64, at now: Instant) -> Entry? { entries.first { $0.id == id && now < $0.expiresAt } }

    /// Returns the earliest change away from an address that can still be undone.
    func firstEntry(replacing address: FoldedAddress, at now: Instant) -> Entry? {
        entries.first { FoldedAddress($0.address) == address && now < $0.expiresAt }
    }

    /// Returns the address that gets password resets in place of the current one, if any: the one that held before the
    /// first change without the password.
    package func resetEntry(at now: Instant) -> Entry? { entries.first { !$0.wasVerified && now < $0.expiresAt } }

    /// Adds a change. A full list drops a recent entry, because the oldest ones are those that protect the owner.
    mutating func append(_ entry: Entry) {
        let kept = resetEntry(at: entry.changedAt)?.id
        if entries.count >= Self.limit, let index = entries.lastIndex(where: { $0.id != kept }) {
            entries.remove(at: index)
        }
        entries.append(entry)
    }

    /// Discards the changes after the given one.
    mutating func keep(through id: UInt64) {
        if let index = entries.firstIndex(where: { $0.id == id }) { entries.removeSubrange((index + 1)...) }
    }

    /// Discards a change and all later ones.
    mutating func rewind(to id: UInt64) { entries = Array(entries.prefix { $0.id != id }) }

    mutating func remove(_ id: UInt64) { entries.removeAll { $0.id == id } }
}
