import Domain
import NIOConcurrencyHelpers

/// Every id that any process of the cluster has minted.
final class MintedIDs: Sendable {
    private struct State {
        var seen: Set<UInt64> = []
        var recent: [UInt64] = []
        var wrong: String?
    }

    private let state = NIOLockedValueBox(State())

    /// The first violation: a duplicate id, or one that encodes the wrong home.
    var wrong: String? { state.withLockedValue { $0.wrong } }
    var count: Int { state.withLockedValue { $0.seen.count } }
    var recent: [UInt64] { state.withLockedValue { $0.recent } }

    func note(_ ids: [UInt64]) {
        state.withLockedValue { state in
            for id in ids where !state.seen.insert(id).inserted {
                state.wrong = state.wrong ?? "id \(id) was minted twice"
            }
            state.recent = Array((state.recent + ids).suffix(12))
        }
    }

    /// Notes that an unused id was given back, and may be issued again.
    func release(_ id: UInt64) { state.withLockedValue { _ = $0.seen.remove(id) } }

    func note(_ ids: [UInt64], at homes: [Home]) {
        note(ids)
        let named = ids.map { Home(namedBy: TransferID($0)) }
        guard named != homes else { return }
        state.withLockedValue { $0.wrong = $0.wrong ?? "ids for homes \(homes) name \(named)" }
    }
}

/// Records the ids of one process as they are minted.
struct RecordingIDs: ExchangingIdentifierSource {
    let source: any ExchangingIdentifierSource
    let minted: MintedIDs

    func mint(_ count: Int) async throws -> [UInt64] {
        let ids = try await source.mint(count)
        minted.note(ids)
        return ids
    }

    func mint(at homes: [Home]) async throws -> [UInt64] {
        let ids = try await source.mint(at: homes)
        minted.note(ids, at: homes)
        return ids
    }

    func exchange(_ id: UInt64, where isAccepted: (UInt64) -> Bool) -> UInt64? {
        guard let other = source.exchange(id, where: isAccepted) else { return nil }
        minted.release(id)
        minted.note([other], at: [Home(namedBy: TransferID(id))])
        return other
    }

    func mintNow(at homes: [Home]) -> [UInt64]? {
        let ids = source.mintNow(at: homes)
        if let ids { minted.note(ids, at: homes) }
        return ids
    }
}
