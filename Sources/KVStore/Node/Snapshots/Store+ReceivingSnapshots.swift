import Raft

/// Receiving snapshots. Chunks are staged beside the live data until the snapshot is complete and the leader requests
/// its installation.
extension Store {
    /// Processes a chunk and requests the next one.
    func take(_ chunk: [UInt8], in message: SnapshotMessage, by replica: Replica) {
        // Responses are sent in the next turn.
        ready.insert(replica.partition)
        guard var incoming = replica.incoming else { return begin(chunk, in: message, by: replica) }
        do throws(SnapshotError) {
            try incoming.receiver.receive(chunk)
            incoming.progressed = now
            incoming.sender = message.from
            replica.incoming = incoming
            requestNextChunk(of: replica)
        } catch {
            switch error {
            case .otherSnapshot(let position):
                guard position.index > incoming.position.index else { return }
                abandonIncoming(of: replica)
                begin(chunk, in: message, by: replica)
            case .duplicate(number: 0, wanted: _), .finished:
                // The snapshot was offered again: report the current progress to the sender.
                guard message.position == incoming.position else { return }
                replica.incoming?.sender = message.from
                requestNextChunk(of: replica)
            case .otherContent, .engine:
                abandonIncoming(of: replica)
                sendMessage(.failed, of: replica.partition, at: message.position, to: message.from)
            case .malformed, .corrupt, .otherPartition, .duplicate, .early:
                break
            }
        }
    }

    private func begin(_ chunk: [UInt8], in message: SnapshotMessage, by replica: Replica) {
        guard let metadata = try? SnapshotReceiver.metadata(ofFirst: chunk), metadata.position == message.position
        else {
            return sendMessage(.failed, of: replica.partition, at: message.position, to: message.from)
        }
        // The replica already has this state. Report success, so that the core acknowledges the install message that
        // follows; a refusal would make the leader offer the snapshot forever.
        guard replica.core.wantsSnapshot(metadata) else {
            return sendMessage(.done, of: replica.partition, at: message.position, to: message.from)
        }
        guard receiving.ids.count < options.maxIncomingSnapshots, !defersSnapshots(of: replica.partition) else {
            return sendMessage(.failed, of: replica.partition, at: message.position, to: message.from)
        }
        let receiver = replica.machine.receiveSnapshot()
        guard (try? receiver.receive(chunk)) != nil else { return }
        receiving.insert(replica.partition)
        replica.incoming = IncomingSnapshot(
            sender: message.from,
            position: metadata.position,
            receiver: receiver,
            progressed: now,
            asked: now
        )
        requestNextChunk(of: replica)
    }

    private func requestNextChunk(of replica: Replica) {
        guard let incoming = replica.incoming else { return }
        replica.incoming?.asked = now
        let content: SnapshotMessage.Content =
            incoming.receiver.isComplete ? .done : .want(incoming.receiver.wanted)
        sendMessage(content, of: replica.partition, at: incoming.position, to: incoming.sender)
    }

    /// Passes an install message to the core if the snapshot has been received; otherwise reports a failure to the
    /// leader.
    func install(_ install: InstallSnapshot, in envelope: Envelope, by replica: Replica) {
        guard replica.core.wantsSnapshot(install.metadata) else { return replica.core.step(envelope) }
        guard let incoming = replica.incoming, incoming.receiver.isComplete,
            incoming.receiver.metadata == install.metadata
        else {
            return sendMessage(.failed, of: replica.partition, at: install.metadata.position, to: envelope.from)
        }
        replica.core.step(envelope)
        if replica.core.wantsSnapshot(install.metadata) { return }
        // The core accepted the snapshot; the next turn's write installs it.
        replica.accepted = incoming.receiver
        replica.incoming = nil
        receiving.remove(replica.partition)
    }

    /// Replaces the replica's data with an accepted snapshot. The change is durable on return.
    func ingest(_ metadata: SnapshotMetadata, of replica: Replica) throws(StoreError) {
        guard let receiver = replica.accepted, receiver.metadata == metadata else {
            preconditionFailure("a snapshot must be fully received before it is installed")
        }
        replica.accepted = nil
        try callMachine(replica.partition) { () throws(StateMachineError) in try replica.machine.install(receiver) }
        // The snapshot includes any entries that were still waiting to be applied.
        replica.applying = nil
        stopApplying(replica.partition)
        completeAsUnknown(replica.commands.removeAll(after: .zero))
    }

    /// Requests overdue chunks again and abandons transfers that have timed out.
    func tickIncoming() {
        for id in receiving.ids {
            guard let replica = replicas[id], let incoming = replica.incoming else { continue }
            if now - incoming.progressed >= options.snapshotTimeoutTicks {
                abandonIncoming(of: replica)
            } else if now - incoming.asked >= options.snapshotRetryTicks {
                requestNextChunk(of: replica)
                ready.insert(id)
            }
        }
    }

    /// Abandons the incoming snapshot if `message` is its sender's failure report. Returns whether it did.
    func abandonIncoming(of replica: Replica, after message: SnapshotMessage) -> Bool {
        guard let incoming = replica.incoming, incoming.sender == message.from, incoming.position == message.position
        else { return false }
        abandonIncoming(of: replica)
        return true
    }

    func abandonIncoming(of replica: Replica) {
        replica.incoming?.receiver.abandon()
        replica.incoming = nil
        receiving.remove(replica.partition)
    }
}
