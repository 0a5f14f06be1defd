import ArgumentParser
import DomainCore
import KVStore

/// The value of `--at`. A time includes all commits up to the end of its millisecond.
package struct BackupTime: ExpressibleByArgument, Equatable {
    package let timestamp: UInt64

    package init?(argument: String) {
        if let number = UInt64(argument) {
            timestamp = number
        } else if let time = Instant(rfc3339: argument), time.milliseconds < Timestamp.max.milliseconds {
            timestamp = Timestamp(milliseconds: time.milliseconds + 1).rawValue - 1
        } else {
            return nil
        }
    }

    package static func text(of timestamp: UInt64) -> String { Timestamp(timestamp).instant.description }

    package static func duration(from earlier: UInt64, to later: UInt64) -> Duration {
        .milliseconds(Timestamp(later - min(earlier, later)).milliseconds)
    }
}

extension BinaryInteger {
    /// With leading zeros, so that names sort by their numbers.
    func padded(to digits: Int) -> String {
        String(repeating: "0", count: Swift.max(0, digits - description.count)) + description
    }
}
