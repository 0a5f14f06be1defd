/// The changes in `(after, through]`. Its last file is written last, and its name has all of these numbers.
struct Checkpoint: Hashable {
    let through: UInt64
    /// Zero where a log begins. Such a checkpoint has no changes, and only gives a full backup its clock time.
    let after: UInt64
    /// The number of files.
    let parts: Int
    /// The Unix time on the continuous backup's clock, just after it received `through`. Nil if it was stored
    /// below level 5.
    var clockMilliseconds: UInt64?

    var name: String {
        "\(through.padded(to: 20))-\(after.padded(to: 20))-\(parts)\(clockMilliseconds.map { "-\($0)" } ?? "").log"
    }

    var fileNames: [String] { (1..<parts).map { Self.name(ofPart: $0, through: through) } + [name] }

    static func name(ofPart number: Int, through: UInt64) -> String { "\(through.padded(to: 20))-\(number).part" }
}

extension Checkpoint {
    private static let partsLimit = 1_000_000

    init?(name: String) {
        let numbers = name.dropLast(".log".count).split(separator: "-").compactMap { UInt64($0) }
        guard 3...4 ~= numbers.count, numbers[1] < numbers[0], 1...UInt64(Self.partsLimit) ~= numbers[2]
        else { return nil }
        self.init(through: numbers[0], after: numbers[1], parts: Int(numbers[2]))
        clockMilliseconds = numbers.dropFirst(3).first
        guard self.name == name else { return nil }
    }
}
