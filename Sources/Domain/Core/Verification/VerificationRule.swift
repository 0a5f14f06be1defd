package import KVStore

/// Checks a capability's invariants during one scan of the domain's keys.
///
/// An instance sees every entry of its tables in some consecutive homes, in key order. All keys of a bucket arrive
/// together, so a rule that compares sums within a bucket needs memory for one bucket only.
///
/// Other homes are checked by other instances. A rule that compares entries of different homes returns an
/// ``Expectation``, or is a ``GlobalVerificationRule``.
package protocol VerificationRule {
    /// Checks one entry, and returns the conditions that other keys must meet.
    ///
    /// - Returns: Nil if the rule reads no entry of this table, whatever it contains. The rule then gets no further
    ///   entries of the table.
    /// - Throws: if the entry is unreadable. That is reported as a breach, and later rules skip the entry.
    mutating func check(_ entry: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]?

    /// Reports breaches that are only known after this instance's last entry. The counts of all instances are added up.
    mutating func finish(_ report: inout VerificationReport)
}

extension VerificationRule {
    package func finish(_ report: inout VerificationReport) {}
}

/// A rule with sums that span homes.
package protocol GlobalVerificationRule: VerificationRule {
    /// Adds the sums of the finished instance that has checked the following homes.
    mutating func merge(_ later: Self, _ report: inout VerificationReport)

    /// Reports the breaches in the sums of all homes.
    func conclude(_ report: inout VerificationReport)
}

extension GlobalVerificationRule {
    func conclude(with later: [any VerificationRule], _ report: inout VerificationReport) {
        var whole = self
        for part in later {
            guard let part = part as? Self else { preconditionFailure("all lanes have the same rules") }
            whole.merge(part, &report)
        }
        whole.conclude(&report)
    }
}

/// A stored entry with its parsed key. Its record is decoded once, however many rules read it.
package final class ScannedEntry {
    /// A reader positioned after the key's table.
    package let key: KeyReader
    /// The checksum in which rules count their links. Nil if rules must return an ``Expectation`` for every reference.
    package let links: LinkChecksum?
    private let item: EntryPage.Entry
    private var decoded: (any Record)?

    package init(_ item: EntryPage.Entry, links: LinkChecksum? = nil) throws(RecordError) {
        key = try KeyReader(item.key)
        self.item = item
        self.links = links
    }

    package var keyBytes: [UInt8] { item.key }

    package var entry: StoredEntry { item.entry }

    package var table: Table { key.table }

    package var bucket: Bucket { key.bucket }

    /// The commit that wrote the entry.
    package var version: Timestamp { item.entry.version }

    package func record<R: Record>(_ type: R.Type = R.self) throws -> R {
        if let record = decoded as? R { return record }
        let record = try Stored<R>(item.entry, at: item.key).record
        decoded = record
        return record
    }

    /// Returns the number at an offset in bytes from the key's table.
    package func number(at offset: Int) throws(RecordError) -> UInt64 {
        var key = key
        for _ in 0..<offset { _ = try key.byte() }
        return try key.number()
    }

    package func bytes() throws -> [UInt8] {
        guard case .bytes(let value) = item.entry.content else { throw RecordError("expected bytes, found a counter") }
        return value
    }

    package func counter() throws -> Int64 {
        guard case .counter(let value) = item.entry.content else {
            throw RecordError("expected a counter, found bytes")
        }
        return value
    }

    /// Throws unless the entry is stored at `expected`.
    package func require(_ expected: DomainKey) throws {
        guard expected.bytes == item.key else { throw RecordError("a record is stored at the wrong key") }
    }
}
