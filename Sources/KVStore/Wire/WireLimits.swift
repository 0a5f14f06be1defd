/// The size limits of the wire protocol. Encoders enforce them, and decoders check them before allocating. Commands are
/// limited by ``CommandLimits/commandBytes`` and snapshot chunks by ``SnapshotLimits/acceptedBytes``.
public enum WireLimits {
    /// The maximum encoded size of a message: the largest command plus overhead.
    public static let messageBytes = CommandLimits.commandBytes + (1 << 20)
    /// The maximum size of a request between nodes: the largest transaction plus overhead.
    public static let requestBytes = CommandLimits.commandBytes + (512 << 10)
    /// The maximum size of a response: the largest page plus overhead.
    public static let responseBytes = ScanLimit.mostBytes + (896 << 10)
    /// The size of keys and values at which a leader stops adding entries to a read response. With the entry that
    /// crosses it and per-entry overhead, the response still fits in ``responseBytes``.
    public static let readBytes = 3 << 20
    /// The maximum length of a forwarded client request ID, in UTF-8 bytes.
    public static let traceBytes = 128
    /// The maximum number of entries in one append.
    public static let entries = 1 << 16
    /// The maximum number of heartbeats, and of replies, in one message. A larger bundle is split.
    public static let bundleItems = 1 << 16
    /// The maximum size of a frame, excluding its header.
    public static let frameBytes = 8 << 20
    /// The maximum size of a frame before the peer has identified itself.
    public static let greetingBytes = 4 << 10
    /// The target size of a messages frame.
    public static let usualFrameBytes = 256 << 10
    /// The maximum length of an error text.
    public static let reasonBytes = 1 << 10
}
