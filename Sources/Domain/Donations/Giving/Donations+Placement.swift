package import DomainCore
import DomainEvents
import KVStore

/// Chooses a donation's ids and homes, so that its rows are in the donor's partition.
extension Donations {
    /// Returns a new donation. If the donor's home is split, it first opens the busy causes in a slice of that home.
    package func place(_ gift: Gift) async throws -> Donation {
        if let slice = placement(of: gift).missingSlice { await openBusyCauses(of: gift, in: slice) }
        return try await place(gift, in: placement(of: gift).homes)
    }

    package func place(_ gift: Gift, in homes: PartitionHomes) async throws -> Donation {
        donation(try await services.ids.mint(at: idHomes(of: gift, in: homes)), gift, in: homes)
    }

    /// Like ``place(_:)``, but returns nil if it might have to wait.
    func placeNow(_ gift: Gift) -> Donation? {
        let (homes, missingSlice) = placement(of: gift)
        guard missingSlice == nil, let ids = services.ids.mintNow(at: idHomes(of: gift, in: homes)) else { return nil }
        return donation(ids, gift, in: homes)
    }

    /// Opens a donation's causes in its homes. A request does so only after a refusal; a job calls this in advance.
    package func openCauses(of donation: Donation) async throws {
        let targets = donation.legs.compactMap { leg in leg.home.map { EventHome(event: leg.event, home: $0) } }
        if !targets.isEmpty { try await services.database.open(targets) }
    }

    private func placement(of gift: Gift) -> (homes: PartitionHomes, missingSlice: Home?) {
        let donor = Bucket(of: gift.donor)
        var homes = PartitionHomes(around: donor, in: services.database)
        guard let slice = homes.firstSlice(of: Home(of: donor)) else { return (homes, nil) }
        guard gift.allocations.allSatisfy({ busyCauses.isKnown($0.event, toHave: slice) }) else {
            return (homes, slice)
        }
        homes.slice = slice
        return (homes, nil)
    }

    /// Returns the homes at which to mint a donation's id and its transfer ids.
    private func idHomes(of gift: Gift, in homes: PartitionHomes) -> [Home] {
        var ids: [Home] = []
        ids.reserveCapacity(1 + gift.allocations.count)
        ids.append(homes.home(for: Bucket(of: gift.donor)).whole)
        // Transfer ids are public, so they must not reveal the donor's home.
        for allocation in gift.allocations { ids.append(Home(of: allocation.event)) }
        return ids
    }

    private func donation(_ minted: consuming [UInt64], _ gift: Gift, in homes: PartitionHomes) -> Donation {
        var ids = minted
        ids[0] = gift.isAnonymous ? obscure(ids[0], in: homes) : services.colocating(ids[0], with: homes.slice)
        return Donation(ids, gift, in: homes)
    }

    /// Makes an anonymous donation's id unguessable. It mints nothing, because public ids would show the gap.
    private func obscure(_ id: UInt64, in homes: PartitionHomes) -> UInt64 {
        for _ in 0..<Services.drawsPerSlice {
            let drawn = services.ids.obscure(id)
            if homes.slice == nil || homes.containsRecord(drawn) { return drawn }
        }
        return services.ids.obscure(id)
    }

    private func openBusyCauses(of gift: Gift, in slice: Home) async {
        let events = gift.allocations.map(\.event).filter { busyCauses.wants(slice, for: $0, at: services.now) }
        if events.isEmpty { return }
        do {
            try await services.database.open(events.map { EventHome(event: $0, home: slice) })
            for (event, homes) in zip(events, try await services.database.snapshot().homes(of: events)) {
                busyCauses.remember(homes, of: event)
            }
        } catch {
            // The donation needs no slice, and the next one tries again.
        }
    }
}

extension Donation {
    /// The slice that all of its legs credit, if any.
    var slice: Home? { legs.first?.home.flatMap { $0.slice == nil ? nil : $0 } }
}
