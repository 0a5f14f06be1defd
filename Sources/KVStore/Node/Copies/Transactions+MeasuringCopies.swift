import Raft

/// Finds the sizes of the values that a step replaces, without reading the disk on the loop.
///
/// The step's latches keep those values from changing, except by concurrent puts, which were admitted as new data.
extension Transactions {
    private static var keysPerRead: Int { 8 }

    /// Ends with ``admitMeasured(_:)``.
    func measure(_ step: CopyingStep) {
        let partition = step.leadership.partition
        guard let replica = loop.store.replicas[partition], loop.store.hasSpace(for: step.draft.spaceNeed, in: replica)
        else {
            // The store refuses it whatever it copies.
            return propose(step.proposal, step.number, step.leadership)
        }
        var uncached: [[UInt8]] = []
        for use in step.draft.changes where use.mayReplaceValue {
            if let cached = loop.store.versions.latest(of: use.key, in: partition) {
                step.count(rowBytes: cached.row.count)
            } else if let bytes = cachedRowBytes(of: use.key, in: replica.machine, for: step) {
                step.count(rowBytes: bytes)
            } else {
                uncached.append(Array(use.key))
            }
        }
        guard let first = uncached.first else { return admitMeasured(step) }
        let lane = ReadLane(ReadTenant(key: first), .short)
        guard loop.readPool.hasCapacity(in: lane) else { return refuse(step.number, .overloaded, step.leadership) }
        let starts = Array(stride(from: 0, to: uncached.count, by: Self.keysPerRead))
        step.pendingReads = starts.count
        for start in starts {
            readSizes(of: uncached[start...].prefix(Self.keysPerRead), in: replica.machine, lane.tenant, for: step)
        }
    }

    /// Spares small steps the pool. Returns nil if the pool must read the row.
    private func cachedRowBytes(of key: ArraySlice<UInt8>, in machine: StateMachine, for step: CopyingStep) -> Int? {
        guard step.draft.changes.count <= 4 * Self.keysPerRead, step.copiedBytes < 64 << 10 else { return nil }
        return try? loop.store.cacheOnly {
            try machine.engine.withValue(of: machine.keys.current(key)) { $0.count } ?? 0
        }
    }

    private func readSizes(
        of keys: ArraySlice<[UInt8]>,
        in machine: StateMachine,
        _ tenant: ReadTenant,
        for step: CopyingStep
    ) {
        var sizes: [Int] = []
        var failure: EngineError?
        loop.readPool.submit(for: tenant, extent: .rows) { [engine = machine.engine, layout = machine.keys] in
            do throws(EngineError) {
                for key in keys { sizes.append(try engine.withValue(of: layout.current(key)) { $0.count } ?? 0) }
            } catch {
                failure = error
            }
        } completion: { [weak handle = loop.handle] in
            guard let loop = handle?.loop, !step.leadership.isOver else { return }
            for size in sizes { step.count(rowBytes: size) }
            if let failure {
                step.failure = PartitionResponse(StateMachineError.engine(failure))
                loop.readFailed(.engine(failure), of: step.leadership.partition)
            }
            step.pendingReads -= 1
            if step.pendingReads == 0 { loop.transactions.admitMeasured(step) }
        }
    }
}
