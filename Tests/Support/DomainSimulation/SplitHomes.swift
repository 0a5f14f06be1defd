import Domain
import DomainHarness
import KVStore
import Simulation

/// On every third seed, splits the homes of some donors and makes the causes busy, so that gifts go to slices.
struct SplitHomes: Sendable {
    private let donors: [UserID]

    init(of users: [UserID], seed: UInt64) { donors = seed.isMultiple(of: 3) ? Array(users.prefix(3)) : [] }

    /// The middle of each donor's home.
    var cuts: [[UInt8]] { donors.map { [KeySpace.domain, Home(of: $0).number << 2 | 2, 0] } }

    /// Runs until the faults end. A few donors give too rarely, so nodes also place the gifts of a crowd that never pays.
    func keepBusy<Node>(
        _ causes: [EventID],
        _ cluster: SimulatedCluster<Node>,
        _ donations: @escaping @Sendable (Node) -> Donations
    ) async throws {
        let parts = causes.map { Gift.Allocation(event: $0, amount: 1) }
        while cluster.isFaultPhase, !donors.isEmpty {
            try await cluster.sleep(.milliseconds(Int64(1 + cluster.draw(300))))
            let gift = Gift(donor: donors[cluster.draw(donors.count)], allocations: parts, currency: MoneyNode.currency)
            try? await cluster.call(cluster.anyNode, timeout: .seconds(1)) { node in
                for _ in 0..<BusyCauses.threshold { _ = try? await donations(node).place(gift) }
            }
        }
    }

    func countGifts<Node>(_ cluster: SimulatedCluster<Node>, _ donations: @escaping @Sendable (Node) -> Donations) async
    {
        for donor in donors {
            let gifts = try? await cluster.call(cluster.anyNode, timeout: .seconds(20)) { node in
                try? await MoneyNode.everything { try await donations(node).history(of: donor, $0) }
            }
            cluster.count("gifts in slices", by: (gifts ?? []).count { $0.record.legs[0].home?.slice != nil })
        }
    }
}
