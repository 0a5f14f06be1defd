import CPango
import NIOConcurrencyHelpers

/// The installed fonts, as loaded by Pango.
///
/// cairo has one process-wide font cache, and FreeType faces are not thread-safe. Every call into these libraries,
/// including those that free objects, must therefore be inside ``use(_:)``.
enum Fonts {
    private static let lock = NIOLock()
    /// Held while waiting for `lock`. Mutexes are not fair, so a thread that yields would otherwise get `lock` straight
    /// back.
    private static let turnstile = NIOLock()
    /// Pango's font map, created on first use and guarded by `lock`. Pango's per-thread maps would be freed at thread
    /// exit, outside ``use(_:)``.
    nonisolated(unsafe) private static var map: UnsafeMutablePointer<PangoFontMap>?

    /// Runs `work` with exclusive access to the fonts.
    ///
    /// - Throws: ``RenderError``, which is `noFonts` if none are installed, since Pango must not lay out text then.
    static func use<Result: Sendable>(
        _ work: (UnsafeMutablePointer<PangoFontMap>) throws(RenderError) -> Result
    ) throws(RenderError) -> Result {
        acquire()
        defer { lock.unlock() }
        let installed = FcConfigGetFonts(nil, FcSetSystem)
        guard let installed, installed.pointee.nfont > 0 else { throw .noFonts }
        guard let fonts = map ?? pango_cairo_font_map_new() else { throw .failed("pango has no memory") }
        map = fonts
        return try work(fonts)
    }

    /// Lets a waiting thread use the fonts, and returns when it is done. Call it only inside ``use(_:)``.
    static func yield() {
        lock.unlock()
        acquire()
    }

    private static func acquire() { turnstile.withLock { lock.lock() } }
}
