package import DomainCore
import Glibc
import Synchronization

/// Formats HTTP dates (RFC 9110, section 5.6.7): `Sun, 06 Nov 1994 08:49:37 GMT`.
package enum HTTPDate {
    private struct Cache {
        var second: time_t = -1
        var text: [UInt8] = []
    }

    /// Refreshed once per second.
    private static let cache = Mutex(Cache())

    package static func writeNow(to head: inout ByteWriter) {
        let second = time(nil)
        cache.withLock { cache in
            if cache.second != second { cache = Cache(second: second, text: Array(text(second).utf8)) }
            head.append(cache.text)
        }
    }

    /// - Parameter second: Seconds since the Unix epoch.
    package static func text(_ second: Int) -> String {
        var second = second
        var parts = tm()
        gmtime_r(&second, &parts)
        return String(unsafeUninitializedCapacity: 32) { buffer in
            buffer.withMemoryRebound(to: CChar.self) { buffer in
                // The process uses the C locale, whose day and month names match the standard.
                strftime(buffer.baseAddress, buffer.count, "%a, %d %b %Y %H:%M:%S GMT", &parts)
            }
        }
    }
}
