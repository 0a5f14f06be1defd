import Raft

/// Reads and writes garbage-collection pins.
extension StoreLoop {
    /// The pins in this node's replica of the meta partition; nil if it has none or cannot read them.
    var pinView: PinView? {
        guard let machine = store.machine(of: Self.metaPartition) else { return nil }
        var pins: [PinRecord] = []
        var from: [UInt8]? = PinRecord.keyPrefix
        let end = KeyRange.end(ofPrefix: PinRecord.keyPrefix)
        do throws(StateMachineError) {
            while let start = from {
                let page = try machine.reader.scan(from: start[...], upTo: end.map { $0[...] })
                for entry in page.entries {
                    guard let pin = try? PinRecord(key: entry.key, encoded: entry.value) else { return nil }
                    pins.append(pin)
                }
                from = page.next
            }
        } catch {
            readFailed(error, of: Self.metaPartition)
            return nil
        }
        return PinView(pins: pins, date: machine.facts.reserved, resumes: collectionResumes)
    }

    /// See ``Database/pin(_:)``.
    func pin(_ timestamp: Timestamp, reply: @escaping (Result<Void, TransactionError>) -> Void) {
        let now = clusterTime
        guard now > .zero, let pins = pinView?.pins else { return reply(.failure(.noLeader)) }
        let pin = PinRecord(timestamp, expiry: now.advanced(by: PinRecord.lifetime))
        if let known = pins.first(where: { $0.timestamp == timestamp }) {
            if known.expiry > pin.expiry.retreated(by: PinRecord.renewalInterval) { return reply(.success(())) }
        } else if pins.count(where: { $0.expiry > now }) >= PinRecord.maxCount {
            return reply(.failure(.overloaded))
        }
        removeExpired(pins.filter { $0.expiry <= now && $0.timestamp != timestamp })
        change(.put(key: PinRecord.key(of: timestamp)[...], value: pin.encoded[...]), reply)
    }

    /// See ``Database/unpin(_:)``.
    func unpin(_ timestamp: Timestamp, reply: @escaping (Result<Void, TransactionError>) -> Void) {
        change(.delete(key: PinRecord.key(of: timestamp)[...]), reply)
    }

    /// Removes pins unless one of them was renewed meanwhile. After a failure, the next renewal tries again.
    private func removeExpired(_ pins: [PinRecord]) {
        if pins.isEmpty { return }
        execute(on: Self.metaPartition, patience: Self.pinTimeout) { _ in
        } operations: { _ in
            pins.prefix(PinRecord.maxCount).map {
                .compareAndSet(key: PinRecord.key(of: $0.timestamp)[...], expected: $0.encoded[...], new: nil)
            }
        }
    }

    private func change(_ operation: Command.Operation, _ reply: @escaping (Result<Void, TransactionError>) -> Void) {
        execute(on: Self.metaPartition, patience: Self.pinTimeout) { result in
            switch result {
            case .decided(.applied): reply(.success(()))
            case .decided, .unknown: reply(.failure(.unknown))
            case .refused(.diskFull): reply(.failure(.diskFull))
            case .refused: reply(.failure(.noLeader))
            }
        } operations: { _ in
            [operation]
        }
    }

    private static var pinTimeout: Duration { .seconds(5) }
}
