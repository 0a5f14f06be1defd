/// The UTC offsets in a TZif file (RFC 9636) of version 2 or later.
///
/// The C library reads such files too, but only for the zone in the process's `TZ` variable. Foundation does not read them.
struct ZoneFile: Sendable {
    private struct Transition {
        let time: Int
        let offset: Int
    }

    /// The numbers of elements in the data block that follows.
    private struct Header {
        let indicators: Int
        let leapSeconds: Int
        let transitions: Int
        let types: Int
        let characters: Int

        init?(_ bytes: inout ArraySlice<UInt8>) {
            guard bytes.count >= 44, bytes.starts(with: "TZif".utf8), bytes[bytes.startIndex + 4] != 0 else {
                return nil
            }
            bytes.removeFirst(20)
            let counts = (0..<6).map { _ in Int(bytes.removeInteger(UInt32.self)) }
            indicators = counts[0] + counts[1]
            leapSeconds = counts[2]
            transitions = counts[3]
            types = counts[4]
            characters = counts[5]
        }

        func blockBytes(timeBytes: Int) -> Int {
            transitions * (timeBytes + 1) + types * 6 + characters + leapSeconds * (timeBytes + 4) + indicators
        }
    }

    private let initialOffset: Int
    /// In ascending order.
    private let transitions: [Transition]
    /// Applies from the last transition on.
    private let rule: POSIXZoneRule?

    /// Fails if the file is malformed or counts leap seconds.
    init?(_ file: [UInt8]) {
        var bytes = file[...]
        guard let legacy = Header(&bytes) else { return nil }
        bytes = bytes.dropFirst(legacy.blockBytes(timeBytes: 4))
        guard let header = Header(&bytes), header.types > 0, header.leapSeconds == 0 else { return nil }
        let footer = bytes.dropFirst(header.blockBytes(timeBytes: 8))
        guard footer.count >= 2, footer.first == 10, footer.last == 10 else { return nil }

        let times = (0..<header.transitions).map { _ in Int(bytes.removeInteger(Int64.self)) }
        let types = times.map { _ in Int(bytes.removeFirst()) }
        let offsets = (0..<header.types).map { _ in
            defer { bytes.removeFirst(2) }
            return Int(bytes.removeInteger(Int32.self))
        }
        guard types.allSatisfy(offsets.indices.contains), offsets.allSatisfy({ abs($0) < 26 * 3_600 }),
            zip(times, times.dropFirst()).allSatisfy(<)
        else { return nil }
        initialOffset = offsets[0]
        transitions = zip(times, types).map { Transition(time: $0, offset: offsets[$1]) }
        rule = POSIXZoneRule(footer.dropFirst().dropLast())
        guard rule != nil || footer.count == 2 else { return nil }
    }

    /// Returns the seconds east of UTC at a time given in seconds since 1970.
    func offsetSeconds(at time: Int) -> Int {
        if let rule, time >= transitions.last?.time ?? .min { return rule.offsetSeconds(at: time) }
        return transitions.last { $0.time <= time }?.offset ?? initialOffset
    }
}

extension ArraySlice<UInt8> {
    /// Removes a big-endian integer, whose bytes must be present.
    fileprivate mutating func removeInteger<Value: FixedWidthInteger>(_ type: Value.Type) -> Value {
        (0..<Value.bitWidth / 8).reduce(0) { value, _ in value << 8 | Value(removeFirst()) }
    }
}
