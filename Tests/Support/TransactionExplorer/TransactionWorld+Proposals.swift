import Raft

@testable import KVStore

/// Turns a leader's proposals into entries, as its node does.
extension TransactionWorld {
    mutating func propose(_ proposal: Participant.Proposal, _ number: UInt64, at site: Int) {
        var step = proposal.command
        if case .commitOnce(var commit) = step {
            sites[site].leader.cleanup.attachSettlements(to: &commit)
            step = .commitOnce(commit)
        } else if case .prepare(var prepare) = step, !plan(of: prepare.id).takesLongPath {
            prepare.isPacked = true
            prepare.vacantAt = sites[site].applied.machine.vacancy(of: DraftParts(prepare.draft))
            step = .prepare(prepare)
        }
        let leader = sites[site].leader
        let payload = Self.payload(step, identity: proposal.identity)
        let text = leader.label(number) == "own" ? step.shortName : leader.label(number)
        sites[site].pending.append(
            Site.Pending(payload: payload, term: leader.participant.term, number: number, text: text)
        )
    }

    private func plan(of id: TransactionID) -> Plan { clients[Int(id.rawValue >> 8) - 1].plan }

    /// Returns false if the step needs an entry of its own.
    mutating func queuesCleanup(_ step: TransactionCommand, _ number: UInt64, at site: Int) -> Bool {
        guard scenario.granularity.batchesCleanup else { return false }
        guard case .settle(let id, let primary) = step else {
            let machine = sites[site].applied.machine
            return sites[site].leader.cleanup.add(step, for: number, in: machine)
        }
        sites[site].leader.cleanup.add(CleanupBatch.Settlement(id: id, primary: primary))
        happen(at: site) { $0.applied(number, outcome: .done, now: $1, contents: $2) }
        return true
    }

    mutating func proposeBatch(at site: Int) {
        let (batch, numbers) = sites[site].leader.cleanup.takeBatch()
        guard let bytes = try? batch.encoded() else { preconditionFailure("a batch cannot be encoded") }
        let term = sites[site].leader.participant.term
        sites[site].pending.append(
            Site.Pending(payload: .command(bytes), term: term, number: 0, text: "a batch", batched: numbers)
        )
    }

    /// - Parameter outcome: Nil if the batch was void.
    mutating func batchApplied(_ numbers: [UInt64], _ outcome: TransactionOutcome?, at site: Int) {
        for number in numbers {
            if let outcome {
                happen(at: site) { $0.applied(number, outcome: outcome, now: $1, contents: $2) }
            } else if case .resolve(let id, let anchor, let fate)? = sites[site].leader.participant.requests[number]?
                .body
            {
                propose(
                    Participant.Proposal(identity: nil, command: .resolve(id, anchor: anchor, fate)),
                    number,
                    at: site
                )
            }
        }
    }
}
