import CStoreChecksum

/// CRC32C, the checksum of all on-disk data. It detects every burst error of up to 32 bits and misses one in 2^32
/// random errors.
enum Checksum {
    /// Returns the checksum of `bytes`, continuing from the checksum `start`.
    static func of(_ bytes: UnsafeRawBufferPointer, after start: UInt32 = 0) -> UInt32 {
        guard let address = bytes.baseAddress else { return start }
        return gala_crc32c(start, address, bytes.count)
    }

    /// Returns the checksum of numbers that identify a location, for seeding the checksum of the data stored there.
    static func ofLocation(_ numbers: UInt64..., after start: UInt32 = 0) -> UInt32 {
        var checksum = start
        for number in numbers { checksum = ofNumber(number, after: checksum) }
        return checksum
    }

    static func ofNumber(_ number: UInt64, after start: UInt32) -> UInt32 {
        withUnsafeBytes(of: number.littleEndian) { of($0, after: start) }
    }
}
