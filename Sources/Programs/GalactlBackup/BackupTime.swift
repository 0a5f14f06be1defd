import ArgumentParser
import DomainCore
import FoundationEssentials
import KVStore

/// The value of `--at`. A time includes all commits up to the end of its millisecond.
package struct BackupTime: ExpressibleByArgument, Equatable {
    package let timestamp: UInt64
    /// The Unix time; nil if the argument was a timestamp.
    package let milliseconds: UInt64?

    package init?(argument: String) {
        if let number = UInt64(argument) {
            timestamp = number
            milliseconds = nil
        } else if let time = Instant(rfc3339: argument), time.milliseconds < Timestamp.max.milliseconds {
            timestamp = Timestamp(milliseconds: time.milliseconds + 1).rawValue - 1
            milliseconds = time.milliseconds
        } else {
            return nil
        }
    }

    package static func text(of timestamp: UInt64) -> String { Timestamp(timestamp).instant.description }

    package static func text(milliseconds: UInt64) -> String {
        Instant(milliseconds: min(milliseconds, Timestamp.max.milliseconds)).description
    }

    /// The cluster time of a timestamp, which is behind the clocks after an outage.
    package static func milliseconds(of timestamp: UInt64) -> UInt64 { Timestamp(timestamp).milliseconds }

    /// This machine's clock.
    package static var clockMilliseconds: UInt64 { UInt64(max(0, Date.now.timeIntervalSince1970 * 1_000)) }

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
