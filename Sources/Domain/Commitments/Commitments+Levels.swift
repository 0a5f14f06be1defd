package import DomainCore
import DomainEvents
import KVStore

/// The amounts that the auctioneer will ask for, in minor units, highest first.
struct RaiseLevels: Record {
    var amounts: [Int64]
    var unknownFields = UnknownFields()

    static func key(of event: EventID) -> DomainKey { Table.raiseLevels.rows(ownedBy: event) }

    init(_ amounts: [Int64]) { self.amounts = Set(amounts).sorted(by: >) }

    init(from reader: inout RecordReader) throws(RecordError) {
        amounts = try reader.numbers(1).map { Int64(clamping: $0) }
    }

    func write(to writer: inout RecordWriter) { writer.numbers(1, amounts.map { UInt64($0) }) }
}

extension Commitments {
    package static let presetLevelsLimit = 12

    /// Returns the levels that clerks choose from, highest first. For clerks, who are all members of the event's
    /// organization. A clerk can also enter any other amount.
    package func levels(of id: EventID, for user: UserID) async throws -> [Int64] {
        let snapshot = try await services.database.snapshot()
        _ = try await event(id, for: user, as: .clerk, in: snapshot)
        return try await snapshot.record(RaiseLevels.self, at: RaiseLevels.key(of: id))?.record.amounts ?? []
    }

    /// Replaces the levels that clerks choose from. For organizers. Idempotent.
    ///
    /// - Throws: ``DomainError`` `invalid`.
    package func setLevels(_ amounts: [Int64], of id: EventID, by user: UserID) async throws {
        _ = try await services.database.transact { txn in
            _ = try await event(id, for: user, as: .organizer, in: txn)
            guard amounts.count <= Self.presetLevelsLimit, amounts.allSatisfy(Commitment.amounts.contains) else {
                let rule = "must be at most \(Self.presetLevelsLimit) amounts above zero"
                throw DomainError.invalid("/levels", "out-of-range", rule)
            }
            // The read makes concurrent changes conflict, which a form's precondition relies on.
            _ = try await txn.get(RaiseLevels.key(of: id).bytes)
            txn.put(RaiseLevels(amounts), at: RaiseLevels.key(of: id))
        }
    }
}
