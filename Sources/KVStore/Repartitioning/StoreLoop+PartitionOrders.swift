package import Raft

/// An operator's change to the partitions. It only changes the records; the leaders then carry it out.
///
/// While it is under way, repeating an order returns the same change. A split at a key may be repeated later too.
package enum PartitionOrder: Hashable, Sendable {
    /// Splits a partition at a key, which becomes the first one of the new partition. Nil divides its data evenly.
    case split(PartitionID, at: [UInt8]?)
    /// Gives a partition the keys of its right neighbour.
    case merge(PartitionID)
    /// Undoes the split or merge in which a partition takes part.
    case abandon(PartitionID)

    var partition: PartitionID {
        switch self {
        case .split(let partition, _), .merge(let partition), .abandon(let partition): partition
        }
    }

    fileprivate func isCarriedOut(by change: PartitionChange) -> Bool {
        switch self {
        case .split(let partition, let cut):
            change.kind == .split && change.left.id == partition && (cut == nil || cut == change.right.range.lower)
        case .merge(let partition): change.kind == .merge && change.left.id == partition
        case .abandon: false
        }
    }
}

extension StoreLoop {
    /// Records an order, and replies with the change that it has begun. It is done once the topology no longer has it.
    package func order(
        _ order: PartitionOrder,
        timeoutTicks: Int,
        reply: @escaping (Result<PartitionChange, OrderFailure>) -> Void
    ) {
        guard membership != nil else {
            return reply(.failure(.refused("This store keeps no records of its members and partitions.")))
        }
        guard order.partition != Self.metaPartition else {
            return reply(.failure(.refused("The meta partition has no range of keys, and cannot be changed.")))
        }
        attempt(order, nil, until: ticks + timeoutTicks, reply: reply)
    }

    /// - Parameter measured: A survey of the partition that the order needs, from an earlier attempt.
    private func attempt(
        _ order: PartitionOrder,
        _ measured: (PartitionID, PartitionSurvey)?,
        until lastTick: Int,
        reply: @escaping (Result<PartitionChange, OrderFailure>) -> Void
    ) {
        func retry(_ measured: (PartitionID, PartitionSurvey)?) {
            guard ticks < lastTick, !isEnding else { return reply(.failure(OrderFailure(outcome: .noLeader))) }
            later(after: options.tick * 2) { $0.attempt(order, measured, until: lastTick, reply: reply) }
        }
        confirmTopology { [unowned self] isConfirmed in
            readRecords()
            // The ranges must be those of the revision that the write is checked against.
            guard isConfirmed, let old = topology, placement.revision == old.revision else { return retry(measured) }
            var new = old
            let change: PartitionChange
            do throws(OrderFailure) {
                switch try apply(order, measured, to: &new) {
                case .ordered(let ordered): change = ordered
                case .needsSurvey(let subject):
                    return survey(subject) { found in retry(found.map { (subject.id, $0) }) }
                }
                if new.change != old.change { try checkMajorities(for: change, in: old) }
            } catch {
                return reply(.failure(error))
            }
            if change.kind == .split { new.keepCut(before: change.right.id) }
            guard new != old else { return reply(.success(change)) }
            write(new, replacing: old) { result in
                switch result {
                case .decided(.applied): reply(.success(change))
                case .decided(.conditionFailed), .refused: retry(measured)
                case .decided, .unknown: reply(.failure(OrderFailure(outcome: .unfinished)))
                }
            }
        }
    }

    /// An order that cannot be carried out would block all later ones.
    private func checkMajorities(for change: PartitionChange, in topology: Topology) throws(OrderFailure) {
        for group in [change.left.id, change.right.id].compactMap({ topology.group($0) }) {
            let voters = group.members.filter { $0.role == .voter }.map(\.id.node)
            guard 2 * voters.count(where: { !store.silentNodes.contains($0) }) <= voters.count else { continue }
            throw .refused(
                "Partition \(group.partition) has no majority. Start its nodes, or run `galactl partition recover`."
            )
        }
    }

    private enum OrderProgress {
        case ordered(PartitionChange)
        case needsSurvey(PartitionDescriptor)
    }

    private func apply(
        _ order: PartitionOrder,
        _ measured: (PartitionID, PartitionSurvey)?,
        to topology: inout Topology
    ) throws(OrderFailure) -> OrderProgress {
        func survey(of subject: PartitionDescriptor) -> PartitionSurvey? {
            measured.flatMap { $0.0 == subject.id && $0.1.epoch == subject.epoch ? $0.1 : nil }
        }
        if let change = topology.change, !topology.isAbandoningChange, order.isCarriedOut(by: change) {
            return .ordered(change)
        }
        let maxPartitions = options.placement?.maxPartitions ?? 0
        func subject() throws(OrderFailure) -> PartitionDescriptor {
            guard let own = routing.descriptor(ofPartition: order.partition) else {
                throw OrderFailure(outcome: .notFound("there is no partition \(order.partition)"))
            }
            // Its ranges may not be those that a survey would find.
            try topology.checkNoChange()
            return own
        }
        switch order {
        case .abandon(let partition): return .ordered(try topology.order(abandoning: partition))
        case .split(_, let cut?):
            let own = try subject()
            if cut == own.range.upper, let right = routing.descriptor(of: cut) {
                return .ordered(PartitionChange(kind: .split, left: own, right: right))
            }
            return .ordered(try topology.order(splitting: own, at: cut, maxPartitions: maxPartitions))
        case .merge:
            let own = try subject()
            guard let right = routing.descriptor(of: own.range.upper) else {
                throw .refused("Partition \(own.id) has the last keys, so it has no right neighbour.")
            }
            guard let bytes = survey(of: right)?.bytes else { return .needsSurvey(right) }
            guard bytes <= Self.maxMergedBytes else {
                throw .refused(
                    "Partition \(right.id) has \(bytes >> 20) MiB, and at most \(Self.maxMergedBytes >> 20) are merged."
                )
            }
            return .ordered(try topology.order(merging: own, right))
        case .split(_, nil):
            let own = try subject()
            guard let survey = survey(of: own) else { return .needsSurvey(own) }
            guard
                let cut = survey.homeCut ?? PartitionCut.middle(of: own.range, between: .home) ?? survey.bucketCut
                    ?? PartitionCut.middle(of: own.range, between: .slice)
                    ?? PartitionCut.middle(of: own.range, between: .bucket)
            else { throw .refused("Partition \(own.id) has too few keys to find its middle. Name the key to cut at.") }
            return .ordered(try topology.order(splitting: own, at: cut, maxPartitions: maxPartitions))
        }
    }
}
