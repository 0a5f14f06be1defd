import Raft

/// Keeps the versions from before a recovery, so that an operator can return to a moment at which no transaction is
/// half committed. A survivor collects no garbage until this pin has had time to be written.
package enum RecoveryPin {
    /// Below every version: the moment is not known yet.
    package static let timestamp = Timestamp(1)
    static let lifetime = Duration.seconds(86_400)
}

extension StoreLoop {
    /// The time before which this node collects no garbage.
    var collectionResumes: Timestamp {
        if isRecovering { return .max }
        return timestampFloor == .zero ? .zero : timestampFloor.advanced(by: PinRecord.lifetime)
    }

    /// The expiry depends only on the declaration, so a repeated order does not extend it.
    func pinVersions(before declaration: RecoveryDeclaration, then completion: @escaping (Bool) -> Void) {
        let pin = PinRecord(RecoveryPin.timestamp, expiry: declaration.floor.advanced(by: RecoveryPin.lifetime))
        execute(on: Self.metaPartition, patience: options.tick * Self.recoveryStepTicks) { result in
            // A full disk must not keep the recovery from completing.
            completion(result == .decided(.applied) || result == .refused(.diskFull))
        } operations: { _ in
            [.put(key: PinRecord.key(of: pin.timestamp)[...], value: pin.encoded[...])]
        }
    }
}
