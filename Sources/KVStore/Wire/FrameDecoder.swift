/// Incrementally decodes frames from a byte stream that arrives in arbitrary chunks.
///
/// Each body byte is copied once, into memory owned by the frame. Lengths are validated before allocation, and memory
/// grows with the bytes received rather than the declared length. Errors are permanent, because frame boundaries cannot
/// be found after one.
public struct FrameDecoder: Sendable {
    /// The maximum body size. It starts small because the peer is not yet identified.
    public private(set) var limitBytes = WireLimits.greetingBytes
    /// The number of frames skipped because their kind is unknown.
    public private(set) var skipped = 0
    /// The error that stopped the decoder, if any.
    public private(set) var failure: FrameError?
    /// The negotiated version. While nil, only version-independent frames are accepted.
    private var version: UInt8?
    private var headerBytes: [UInt8] = []
    private var header: FrameHeader?
    private var body: [UInt8] = []
    private static let reservedBytes = 64 << 10

    /// Creates a decoder for a new connection. It accepts only short, version-independent frames.
    public init() {}

    /// Accepts frames of `version`, up to the full size limit. Call this once the handshake has completed.
    public mutating func accept(version: UInt8) {
        self.version = version
        limitBytes = WireLimits.frameBytes
    }

    /// Consumes bytes from the front of `chunk` until a frame is complete.
    ///
    ///     while let frame = try decoder.next(&chunk) { … }
    ///
    /// It returns after each frame, because the frames after a hello can be decoded only after ``accept(version:)``.
    ///
    /// - Returns: The next frame, or nil once the chunk is exhausted.
    public mutating func next(_ chunk: inout Slice<UnsafeRawBufferPointer>) throws(FrameError) -> Frame? {
        if let failure { throw failure }
        do throws(FrameError) {
            while !chunk.isEmpty {
                if let frame = try take(&chunk) { return frame }
            }
            return nil
        } catch {
            failure = error
            header = nil
            headerBytes = []
            body = []
            throw error
        }
    }

    /// Consumes the missing bytes of the current header or body. Returns the frame if it is now complete.
    private mutating func take(_ rest: inout Slice<UnsafeRawBufferPointer>) throws(FrameError) -> Frame? {
        guard let header else {
            guard let found = takeHeader(&rest) else { return nil }
            try found.check(limitBytes: limitBytes)
            if found.bodyBytes == 0 { return try frame(found) }
            header = found
            body.reserveCapacity(min(found.bodyBytes, max(rest.count, Self.reservedBytes)))
            return nil
        }
        let part = rest.prefix(header.bodyBytes - body.count)
        body.append(contentsOf: UnsafeRawBufferPointer(rebasing: part))
        rest = rest.dropFirst(part.count)
        guard body.count == header.bodyBytes else { return nil }
        return try frame(header)
    }

    /// Consumes header bytes. Returns the header if it is now complete.
    private mutating func takeHeader(_ rest: inout Slice<UnsafeRawBufferPointer>) -> FrameHeader? {
        let part = rest.prefix(FrameHeader.bytes - headerBytes.count)
        rest = rest.dropFirst(part.count)
        if part.count == FrameHeader.bytes { return FrameHeader(UnsafeRawBufferPointer(rebasing: part)) }
        headerBytes.append(contentsOf: part)
        guard headerBytes.count == FrameHeader.bytes else { return nil }
        defer { headerBytes.removeAll(keepingCapacity: true) }
        return headerBytes.withUnsafeBytes { FrameHeader($0) }
    }

    /// Decodes the fully received frame. Returns nil if its kind is unknown.
    private mutating func frame(_ header: FrameHeader) throws(FrameError) -> Frame? {
        let body = self.body
        self.body = []
        self.header = nil
        guard header.holds(body) else { throw .corruptBody }
        guard let kind = Frame.Kind(rawValue: header.kind) else {
            skipped += 1
            return nil
        }
        guard header.version == (kind.isVersionIndependent ? 1 : version) else { throw .version(header.version) }
        do throws(FieldError) {
            return try Frame(kind, body: body)
        } catch {
            throw .malformed(error)
        }
    }
}
