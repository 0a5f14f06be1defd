import COpenSSL
package import NIOCore
import Synchronization

/// SHA-256, using libcrypto.
package enum SHA256Digest {
    /// Fetched once. Otherwise libcrypto would look up the algorithm for every digest.
    private static let algorithm = Algorithm()
    /// A pool of idle contexts. Creating one takes longer than hashing a short input.
    private static let spareContexts = Mutex<[Context]>([])
    private static let maxSpareContexts = 16

    /// Invariant: `pointer` is never changed or freed, so all threads may use it.
    private struct Algorithm: @unchecked Sendable {
        let pointer = EVP_MD_fetch(nil, "SHA256", nil)
    }

    /// Invariant: a context taken from the pool has exactly one user.
    private final class Context: @unchecked Sendable {
        let pointer = EVP_MD_CTX_new()

        deinit { EVP_MD_CTX_free(pointer) }
    }

    /// Returns the 32-byte digest of a buffer.
    package static func of(_ text: ByteBuffer) -> [UInt8] { text.withUnsafeReadableBytes { of($0) } }

    /// Returns the 32-byte digest of raw bytes.
    package static func of(_ bytes: UnsafeRawBufferPointer) -> [UInt8] {
        let context = spareContexts.withLock { $0.popLast() } ?? Context()
        defer {
            spareContexts.withLock { spare in
                if spare.count < maxSpareContexts { spare.append(context) }
            }
        }
        return withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 32) { digest in
            var size: UInt32 = 0
            let isDone =
                EVP_DigestInit_ex2(context.pointer, algorithm.pointer, nil) == 1
                && EVP_DigestUpdate(context.pointer, bytes.baseAddress, bytes.count) == 1
                && EVP_DigestFinal_ex(context.pointer, digest.baseAddress, &size) == 1
            precondition(isDone && size == 32, "libcrypto failed to compute SHA-256")
            return Array(digest)
        }
    }
}
