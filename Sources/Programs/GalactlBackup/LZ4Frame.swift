import CLZ4

/// The LZ4 frame format, which the `lz4` program reads too.
enum LZ4Frame {
    static func compress(_ bytes: [UInt8]) throws(Failure) -> [UInt8] {
        var preferences = LZ4F_preferences_t()
        preferences.frameInfo.contentChecksumFlag = LZ4F_contentChecksumEnabled
        let capacity = LZ4F_compressFrameBound(bytes.count, &preferences)
        let frame = [UInt8](unsafeUninitializedCapacity: capacity) { buffer, filled in
            let count = LZ4F_compressFrame(buffer.baseAddress, capacity, bytes, bytes.count, &preferences)
            filled = LZ4F_isError(count) == 0 ? count : 0
        }
        guard !frame.isEmpty else { throw .failed("the data cannot be compressed") }
        return frame
    }

    /// Returns nil unless the bytes are exactly one intact frame of at most `limit` bytes of content.
    static func decompress(_ frame: [UInt8], limit: Int) -> [UInt8]? {
        var context: OpaquePointer?
        guard LZ4F_isError(LZ4F_createDecompressionContext(&context, UInt32(LZ4F_VERSION))) == 0 else { return nil }
        defer { LZ4F_freeDecompressionContext(context) }
        var isWhole = false
        let bytes = [UInt8](unsafeUninitializedCapacity: limit) { buffer, filled in
            var written = limit
            var read = frame.count
            isWhole =
                LZ4F_decompress(context, buffer.baseAddress, &written, frame, &read, nil) == 0 && read == frame.count
            filled = isWhole ? written : 0
        }
        return isWhole ? bytes : nil
    }
}
