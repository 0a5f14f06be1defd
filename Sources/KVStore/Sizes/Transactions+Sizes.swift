import Raft

/// Both sides of ``Database/sizeChange(in:after:through:boundaries:)``.
extension Transactions {
    /// Requests a page from the first partition of a range, and reports the part of the range that it covers.
    func fetchSizeChange(
        _ whole: ChangesRequest,
        until lastTick: Int,
        reply: @escaping (Result<(KeyRange, SizeChangePage), TransactionError>) -> Void
    ) {
        guard !loop.isEnding else { return reply(.failure(.stopping)) }
        let retry = { [unowned self] in fetchSizeChange(whole, until: lastTick, reply: reply) }
        guard let descriptor = loop.routing.descriptor(of: whole.range.lower) else {
            return loop.ticks < lastTick ? nextTick(retry) : reply(.failure(.noLeader))
        }
        var request = whole
        if KeyOrder.compare(descriptor.range.upper, whole.range.upper) < 0 {
            request.range = KeyRange(whole.range.lower, descriptor.range.upper)
        }
        send(.changes(request), to: descriptor.id, until: lastTick) { [unowned self] response, _ in
            if case .sizes(let page) = response, page.difference.boundaries == whole.sizeBoundaries {
                return reply(.success((request.range, page)))
            }
            if response.isWrongPartition, loop.ticks < lastTick { return retry() }
            reply(.failure(TransactionError(response, whole.range.lower)))
        }
    }

    /// Runs a ``SizeChangeScan`` on a reader thread. All commits up to the request's timestamp must be applied.
    func respondWithSizes(
        to request: ChangesRequest,
        _ machine: StateMachine,
        reply: @escaping (PartitionResponse) -> Void
    ) {
        let lane = ReadLane(ReadTenant(key: request.range.lower), .long)
        let partition = machine.keys.partition
        guard machine.matchesEngine else { return reply(.moved(to: nil, mayHappen: false)) }
        guard loop.readPool.hasCapacity(in: lane) else { return reply(.overloaded) }
        let fail = { [unowned self] (error: StateMachineError) in
            loop.readFailed(error, of: partition)
            reply(PartitionResponse(error))
        }
        var scan: SizeChangeScan?
        do { scan = try SizeChangeScan(request, of: machine) } catch { return fail(error) }
        guard scan != nil else { return reply(.tooOld) }
        var result = Result<PartitionResponse, any Error>.success(.overloaded)
        let job = ReadPool.Job {
            guard var scan = scan.take() else { return }
            result = Result { .sizes(try scan.run()) }
        } completion: {
            switch result {
            case .success(let response): reply(response)
            case .failure(let error): fail(StateMachineError(error))
            }
        }
        // A slow request is sent again, and its copies must not pile up.
        let lastTick = loop.ticks + options.participant.timeoutTicks
        loop.readPool.submit(to: lane) { [unowned self] in
            if loop.ticks < lastTick { return job }
            reply(.overloaded)
            return nil
        }
    }
}
