/// A byte buffer that avoids an allocation per append: it starts on the stack and moves to the heap when it outgrows
/// that.
///
///     let text = ByteWriter.array { writer in
///         writer.append("{\"amount\":")
///         writer.append(decimal: 1_250)
///         writer.append("}")
///     }
///
/// Invariant: the first `count` bytes of `storage` are initialized, and `count <= storage.count`.
public struct ByteWriter: ~Copyable {
    private var storage: UnsafeMutableRawBufferPointer
    /// The number of bytes written.
    public private(set) var count = 0
    /// Whether the storage is on the heap and must be deallocated with the writer.
    private var ownsStorage = false

    /// - Parameter storage: The initial storage. It must outlive the writer.
    init(in storage: UnsafeMutableRawBufferPointer) { self.storage = storage }

    deinit { if ownsStorage { storage.deallocate() } }

    /// Returns the bytes that `write` produces, in an array without spare capacity.
    public static func array(_ write: (inout ByteWriter) -> Void) -> [UInt8] {
        withUnsafeTemporaryAllocation(byteCount: 1_024, alignment: 1) { storage in
            var writer = ByteWriter(in: storage)
            write(&writer)
            return writer.array
        }
    }

    /// Returns the bytes that `write` produces, decoded as UTF-8.
    public static func text(_ write: (inout ByteWriter) -> Void) -> String {
        withUnsafeTemporaryAllocation(byteCount: 1_024, alignment: 1) { storage in
            var writer = ByteWriter(in: storage)
            write(&writer)
            return writer.written.withMemoryRebound(to: UInt8.self) { String(decoding: $0, as: UTF8.self) }
        }
    }

    /// Passes the bytes that `write` produces to `use`. The buffer is only valid during that call.
    public static func gather(_ write: (inout ByteWriter) -> Void, use: (UnsafeRawBufferPointer) -> Void) {
        withUnsafeTemporaryAllocation(byteCount: 1_024, alignment: 1) { storage in
            var writer = ByteWriter(in: storage)
            write(&writer)
            writer.withWrittenBytes(to: use)
        }
    }

    /// A copy of the written bytes. Copying from a buffer is faster than filling an array in a closure, which allocates
    /// through unspecialized generic code.
    var array: [UInt8] { written.withMemoryRebound(to: UInt8.self) { Array($0) } }

    /// The written bytes. Valid until the next write.
    private var written: UnsafeRawBufferPointer { UnsafeRawBufferPointer(rebasing: storage[..<count]) }

    private borrowing func withWrittenBytes(to body: (UnsafeRawBufferPointer) -> Void) { body(written) }

    // MARK: Appending

    public mutating func append(_ byte: UInt8) { reserve(1)[0] = byte }

    public mutating func append(_ bytes: UnsafeRawBufferPointer) { reserve(bytes.count).copyMemory(from: bytes) }

    public mutating func append(_ bytes: [UInt8]) {
        let target = reserve(bytes.count)
        bytes.withUnsafeBytes { target.copyMemory(from: $0) }
    }

    public mutating func append(_ text: StaticString) {
        append(UnsafeRawBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount))
    }

    /// Appends a string as UTF-8.
    public mutating func append(text: String) {
        var text = text
        let target = reserve(text.utf8.count)
        text.withUTF8 { target.copyMemory(from: UnsafeRawBufferPointer($0)) }
    }

    /// Appends a number in decimal.
    public mutating func append(decimal number: UInt64) {
        // Write backwards from the last digit. A UInt64 has at most 20 digits.
        let digits = reserve(20)
        var first = digits.count
        var rest = number
        repeat {
            let (quotient, digit) = rest.quotientAndRemainder(dividingBy: 10)
            first -= 1
            digits[first] = UInt8(ascii: "0") + UInt8(truncatingIfNeeded: digit)
            rest = quotient
        } while rest > 0
        digits.copyMemory(from: UnsafeRawBufferPointer(rebasing: digits[first...]))
        count -= first
    }

    /// Appends a number as eight big-endian bytes.
    package mutating func append(bigEndian number: UInt64) {
        reserve(8).storeBytes(of: number.bigEndian, as: UInt64.self)
    }

    /// Appends a number as a varint: groups of seven bits, least significant first.
    package mutating func append(varint number: UInt64) {
        var rest = number
        while rest >= 0x80 {
            append(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest >>= 7
        }
        append(UInt8(truncatingIfNeeded: rest))
    }

    /// Inserts the number of bytes that follow an offset at that offset, as a varint.
    mutating func insertLength(at offset: Int) {
        let length = count - offset
        var groups = 1
        while length >> (7 * groups) > 0 { groups += 1 }
        _ = reserve(groups)
        let part = UnsafeRawBufferPointer(rebasing: storage[offset..<offset + length])
        UnsafeMutableRawBufferPointer(rebasing: storage[(offset + groups)..<count]).copyMemory(from: part)
        for group in 0..<groups {
            let bits = UInt8(truncatingIfNeeded: length >> (7 * group)) & 0x7F
            storage[offset + group] = group < groups - 1 ? bits | 0x80 : bits
        }
    }

    // MARK: Storage

    /// Reserves the next bytes. The caller must initialize them.
    private mutating func reserve(_ bytes: Int) -> UnsafeMutableRawBufferPointer {
        if storage.count - count < bytes { grow(for: bytes) }
        let start = count
        count += bytes
        return UnsafeMutableRawBufferPointer(rebasing: storage[start..<count])
    }

    private mutating func grow(for bytes: Int) {
        let larger = UnsafeMutableRawBufferPointer.allocate(
            byteCount: max(2 * storage.count, count + bytes),
            alignment: 1
        )
        larger.copyMemory(from: UnsafeRawBufferPointer(rebasing: storage[..<count]))
        if ownsStorage { storage.deallocate() }
        storage = larger
        ownsStorage = true
    }
}
