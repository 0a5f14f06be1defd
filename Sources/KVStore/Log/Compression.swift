import CLZ4

/// LZ4 block compression: a few hundred megabytes per second to compress, gigabytes to decompress.
enum Compression {
    /// Returns the compressed bytes, or nil if compression saves less than an eighth.
    static func compress(_ bytes: [UInt8]) -> [UInt8]? {
        let capacity = bytes.count - bytes.count / 8
        guard capacity > 0, bytes.count <= Int(LZ4_MAX_INPUT_SIZE) else { return nil }
        let compressed = [UInt8](unsafeUninitializedCapacity: capacity) { buffer, filled in
            bytes.withUnsafeBufferPointer { source in
                source.withMemoryRebound(to: CChar.self) { source in
                    buffer.withMemoryRebound(to: CChar.self) { target in
                        let count = LZ4_compress_default(
                            source.baseAddress,
                            target.baseAddress,
                            Int32(source.count),
                            Int32(target.count)
                        )
                        filled = max(0, Int(count))
                    }
                }
            }
        }
        return compressed.isEmpty ? nil : compressed
    }

    /// Decompresses to exactly `count` bytes. The caller must have checked `count` against a limit.
    static func decompress(_ bytes: UnsafeRawBufferPointer, to count: Int) throws(FormatError) -> [UInt8] {
        // LZ4 expands by at most a factor of 255, so reject a larger size before allocating.
        guard count / 255 <= bytes.count else {
            throw FormatError(reason: "\(bytes.count) bytes cannot decompress to \(count)")
        }
        let whole = [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
            bytes.withMemoryRebound(to: CChar.self) { source in
                buffer.withMemoryRebound(to: CChar.self) { target in
                    let done = LZ4_decompress_safe(
                        source.baseAddress,
                        target.baseAddress,
                        Int32(source.count),
                        Int32(target.count)
                    )
                    filled = max(0, Int(done))
                }
            }
        }
        guard whole.count == count else { throw FormatError(reason: "corrupt compressed data") }
        return whole
    }
}
