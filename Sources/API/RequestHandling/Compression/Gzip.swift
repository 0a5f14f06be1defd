import CZlib
import NIOCore

/// The gzip format (RFC 1952), by zlib.
enum Gzip {
    enum Level: Int32 {
        case fastest = 1
        case smallest = 9
    }

    /// Returns nil if zlib cannot allocate its state.
    ///
    /// - Parameter paddingBytes: The length of a file name to put into the header. Clients ignore it.
    static func compress(_ input: ByteBuffer, level: Level, paddingBytes: Int = 0) -> ByteBuffer? {
        // zlib keeps pointers to the stream, the header and the name, so they must not move.
        let stream = UnsafeMutablePointer<z_stream>.allocate(capacity: 1)
        let header = UnsafeMutablePointer<gz_header>.allocate(capacity: 1)
        let name = UnsafeMutablePointer<UInt8>.allocate(capacity: paddingBytes + 1)
        defer {
            stream.deallocate()
            header.deallocate()
            name.deallocate()
        }
        stream.initialize(to: z_stream())
        header.initialize(to: gz_header())
        name.initialize(repeating: UInt8(ascii: "x"), count: paddingBytes + 1)
        name[paddingBytes] = 0
        header.pointee.name = paddingBytes > 0 ? name : nil

        guard gala_gzip_init(stream, level.rawValue) == Z_OK else { return nil }
        defer { deflateEnd(stream) }
        guard deflateSetHeader(stream, header) == Z_OK else { return nil }
        let boundBytes = Int(deflateBound(stream, uLong(input.readableBytes)))
        var status = Z_OK
        var output = ByteBuffer()
        output.writeWithUnsafeMutableBytes(minimumWritableBytes: boundBytes) { target in
            input.withUnsafeReadableBytes { source in
                stream.pointee.next_in = .init(mutating: source.baseAddress?.assumingMemoryBound(to: UInt8.self))
                stream.pointee.avail_in = uInt(source.count)
                stream.pointee.next_out = target.baseAddress?.assumingMemoryBound(to: UInt8.self)
                stream.pointee.avail_out = uInt(boundBytes)
                status = deflate(stream, Z_FINISH)
                return Int(stream.pointee.total_out)
            }
        }
        // A copy, so that a slow client does not hold the unused capacity.
        return status == Z_STREAM_END ? ByteBuffer(bytes: output.readableBytesView) : nil
    }
}
