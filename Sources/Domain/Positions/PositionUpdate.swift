import DomainCore

/// The replicated state of one user: a last-writer-wins register. Merging is commutative and idempotent, so updates may
/// be lost, repeated or reordered.
struct PositionUpdate: Hashable, Sendable {
    let user: UserID
    /// Nil marks an erased user, so that a delayed update cannot bring their position back. The mark expires as a
    /// position does.
    let point: GeoPoint?
    let accuracyMeters: UInt32
    /// The time of the measurement on the device's clock. It orders the updates.
    let at: Instant
    /// The same time in cluster time. It determines the update's age.
    let measuredAt: Instant
    /// Orders reports with the same `at`.
    var sequence: UInt32 = 0

    static func erasure(of user: UserID, at now: Instant) -> Self {
        Self(user: user, point: nil, accuracyMeters: 0, at: .latest, measuredAt: now)
    }

    var position: UserPosition? {
        point.map {
            UserPosition(user: user, point: $0, accuracyMeters: Int(accuracyMeters), at: at, measuredAt: measuredAt)
        }
    }

    /// A total order on a user's updates, so that all nodes keep the same one.
    func supersedes(_ other: Self) -> Bool {
        (at, sequence, measuredAt, point?.packed ?? 0, accuracyMeters)
            > (other.at, other.sequence, other.measuredAt, other.point?.packed ?? 0, other.accuracyMeters)
    }
}

/// The format between nodes. All numbers are big-endian. Another format would get another version.
///
///     version: 1 byte │ update …
///     update   user: 8 │ packed point, or 0: 8 │ at: 8 │ measured at: 8 │ accuracy: 4 │ sequence: 4
extension PositionUpdate {
    private static let version: UInt8 = 1
    private static let sizeBytes = 40

    static func encode(_ updates: [Self]) -> [UInt8] {
        ByteWriter.array { writer in
            writer.append(version)
            for update in updates {
                writer.append(bigEndian: update.user.rawValue)
                writer.append(bigEndian: update.point?.packed ?? 0)
                writer.append(bigEndian: update.at.milliseconds)
                writer.append(bigEndian: update.measuredAt.milliseconds)
                writer.append(bigEndian: UInt64(update.accuracyMeters) << 32 | UInt64(update.sequence))
            }
        }
    }

    /// Returns nil if any part of the message is malformed.
    static func decode(_ bytes: [UInt8]) -> [Self]? {
        guard bytes.first == version, (bytes.count - 1).isMultiple(of: sizeBytes) else { return nil }
        var updates: [Self] = []
        updates.reserveCapacity(bytes.count / sizeBytes)
        for start in stride(from: 1, to: bytes.count, by: sizeBytes) {
            func field(_ index: Int) -> UInt64 {
                bytes.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: start + 8 * index, as: UInt64.self).bigEndian }
            }
            let point = GeoPoint(packed: field(1))
            guard let user = UserID(checking: field(0)), point != nil || field(1) == 0,
                max(field(2), field(3)) <= Instant.latest.milliseconds
            else { return nil }
            updates.append(
                Self(
                    user: user,
                    point: point,
                    accuracyMeters: UInt32(field(4) >> 32),
                    at: Instant(milliseconds: field(2)),
                    measuredAt: Instant(milliseconds: field(3)),
                    sequence: UInt32(truncatingIfNeeded: field(4))
                )
            )
        }
        return updates
    }
}
