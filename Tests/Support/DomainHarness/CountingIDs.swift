public import Domain
import NIOConcurrencyHelpers

/// Sequential ids, starting above 1,000.
public final class CountingIDs: IdentifierSource {
    private let last = NIOLockedValueBox<UInt64>(1_000)

    public init() {}

    /// Makes all further ids greater than `id`.
    package func skip(past id: UInt64) { last.withLockedValue { $0 = max($0, id) } }

    public func mint(_ count: Int) async throws -> [UInt64] {
        last.withLockedValue { last in
            defer { last += UInt64(count) }
            return (1...UInt64(count)).map { last + $0 }
        }
    }

    /// Returns the next id that encodes each home.
    public func mint(at homes: [Home]) async throws -> [UInt64] { next(at: homes) }

    public func mintNow(at homes: [Home]) -> [UInt64]? { next(at: homes) }

    private func next(at homes: [Home]) -> [UInt64] {
        last.withLockedValue { last in
            homes.map { home in
                last += 1 + (UInt64(home.number) &- (last + 1)) % UInt64(Home.count)
                return last
            }
        }
    }
}
