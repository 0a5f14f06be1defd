import Raft

/// How a partition's bytes or requests are spread over its keys.
struct KeyWeights {
    let range: KeyRange
    let total: Int
    /// Returns the weight of the partition's keys below one that is within the range.
    private let weigh: ([UInt8]) -> Int

    init(in range: KeyRange, weigh: @escaping ([UInt8]) -> Int) {
        self.range = range
        self.weigh = weigh
        total = weigh(range.upper)
    }

    /// Each sample weighs the same.
    init(in range: KeyRange, samples: [[UInt8]]) {
        let inside = samples.filter(range.contains)
        self.init(in: range) { key in inside.count { KeyOrder.compare($0, key) < 0 } }
    }

    func below(_ key: [UInt8]) -> Int {
        if KeyOrder.compare(key, range.lower) <= 0 { return 0 }
        return KeyOrder.compare(key, range.upper) < 0 ? min(total, weigh(key)) : total
    }

    /// Returns the weight of the lighter side of a cut.
    func lighterSide(of cut: [UInt8]) -> Int {
        let below = below(cut)
        return min(below, total - below)
    }

    /// Returns two short keys that enclose the median. They are found byte by byte, by bisection.
    var median: (lower: [UInt8], upper: [UInt8]) {
        var key: [UInt8] = []
        while key.count < Self.maxKeyBytes {
            var low = 0
            var high = 255
            while low < high {
                let middle = (low + high + 1) / 2
                if 2 * below(key + [UInt8(middle)]) <= total { low = middle } else { high = middle - 1 }
            }
            // The median is the key itself.
            guard 2 * below(key + [UInt8(low)]) <= total else { return (key, key + [0]) }
            key.append(UInt8(low))
            if 20 * below(key) >= 9 * total { break }
        }
        return (key, KeyRange.end(ofPrefix: key) ?? range.upper)
    }

    private static let maxKeyBytes = 256
}

/// Chooses and checks the key at which a partition is split.
///
/// The domain's keys are cut between homes if possible, because the records of a home are often written together, and
/// never inside a bucket, which holds the keys of one entity.
enum PartitionCut {
    /// The smallest part of the domain's keys that a cut leaves whole, as a number of buckets.
    enum Unit: Int {
        case home = 1024
        /// A sixteenth of a home, within which the rows of one gift stay.
        case slice = 64
        case bucket = 1
    }

    static func check(_ cut: [UInt8], in whole: PartitionDescriptor) throws(OrderFailure) {
        guard cut.count <= CommandLimits.keyBytes else {
            throw .refused("The key is longer than \(CommandLimits.keyBytes) bytes.")
        }
        guard isInside(cut, whole.range) else {
            throw .refused("The key must lie inside partition \(whole.id), after its first key.")
        }
        guard cut[0] != KeySpace.domain || cut.count <= 3 else {
            throw .refused("The domain's keys are cut between buckets: give the byte 10 and two bytes of a bucket.")
        }
    }

    /// Returns the cut that divides the weight most evenly, or nil if none leaves a sixteenth on each side.
    static func even(_ weights: KeyWeights, between unit: Unit) -> [UInt8]? {
        let median = weights.median
        let candidates = (aligned(median.lower, unit) + aligned(median.upper, unit)).filter {
            isInside($0, weights.range) && 16 * weights.lighterSide(of: $0) >= max(1, weights.total)
        }
        return candidates.max { weights.lighterSide(of: $0) < weights.lighterSide(of: $1) }
    }

    /// Returns the cut in the middle of a range's buckets, or nil if it has none to divide.
    static func middle(of range: KeyRange, between unit: Unit) -> [UInt8]? {
        let middle = key(ofBucket: (bucket(of: range.lower) + bucket(of: range.upper)) / 2)
        return aligned(middle, unit).first { $0[0] == KeySpace.domain && isInside($0, range) }
    }

    /// Returns the allowed cuts at or just around a key.
    private static func aligned(_ key: [UInt8], _ unit: Unit) -> [[UInt8]] {
        guard key.first == KeySpace.domain else { return [key] }
        let first = bucket(of: key) / unit.rawValue * unit.rawValue
        return [self.key(ofBucket: first), self.key(ofBucket: first + unit.rawValue)]
    }

    private static func bucket(of key: [UInt8]) -> Int {
        guard let space = key.first, space >= KeySpace.domain else { return 0 }
        guard space == KeySpace.domain else { return 1 << 16 }
        return Int(key.count > 1 ? key[1] : 0) << 8 | Int(key.count > 2 ? key[2] : 0)
    }

    private static func key(ofBucket bucket: Int) -> [UInt8] {
        switch bucket {
        case 0: [KeySpace.domain]
        case 1 << 16: [KeySpace.domain + 1]
        default: [KeySpace.domain, UInt8(bucket >> 8), UInt8(bucket & 0xFF)]
        }
    }

    static func isInside(_ cut: [UInt8], _ range: KeyRange) -> Bool {
        range.contains(cut) && cut != range.lower
    }
}
