/// SplitMix64: the same seed gives the same tests.
struct SeededGenerator: RandomNumberGenerator {
    private var state: UInt64

    init(seed: UInt64) { state = seed }

    mutating func next() -> UInt64 {
        state &+= 0x9E37_79B9_7F4A_7C15
        var mixed = state
        mixed = (mixed ^ (mixed >> 30)) &* 0xBF58_476D_1CE4_E5B9
        mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
        return mixed ^ (mixed >> 31)
    }

    /// Concatenates random fragments. Parsers must not lose a byte of them.
    mutating func bytes(of pieces: [String], upTo count: Int) -> [UInt8] {
        var bytes: [UInt8] = []
        for _ in 0..<Int.random(in: 0...count, using: &self) {
            bytes += Array((pieces.randomElement(using: &self) ?? "").utf8)
            if Int.random(in: 0..<8, using: &self) == 0 { bytes.append(UInt8.random(in: 0...255, using: &self)) }
        }
        return bytes
    }
}
