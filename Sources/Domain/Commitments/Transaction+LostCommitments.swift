import DomainCore
import DomainDonations
import DomainPayments
import DomainTickets
import KVStore

extension Transaction {
    /// Makes a promiser await a rebuilt donation, and enters those of its commitments that were lost too.
    ///
    /// A donor without a paddle has no commitments that could be paid twice, so their donation becomes an ordinary one.
    ///
    /// - Throws: ``RebuildObstacle``, or `payment-in-progress` to be tried again later.
    func resumeCommitments(_ promises: [ChargeMemo.Promise], paidBy donation: inout Donation) async throws {
        guard let number = donation.options.party else { return }
        let id = PromiserID(number)
        let event = donation.legs[0].event
        let party = ReservationID(number)
        let stored = try await self.promiser(id, of: donation.donor)
        let shared = try await self.paddle(of: party, at: event)
        let old = try await commitments(of: id, at: event)
        let current: Int64? = stored?.paddle ?? shared?.number
        guard let paddle = current ?? old?.commitments.last?.paddle else { return donation.leaveParty() }
        let promiser = try await self.promiser(id, at: event)
        let levels = promises.map(\.amount)
        let paid = donation.total.amount
        guard promiser.user == donation.donor, donation.legs.count == 1,
            levels.allSatisfy({ Commitment.amounts.contains($0) }), Set(levels).count == levels.count,
            Set(promises.map(\.id)).count == levels.count, levels.reduce(0, +) >= paid
        else { throw RebuildObstacle("It paid for commitments that cannot be identified.", event: event) }
        guard old?.pending == nil else {
            throw DomainError(.conflict, "payment-in-progress", "Another payment of its party is not settled yet.")
        }
        var own = old ?? PartyCommitments(of: promiser, in: donation.currency)
        // A clerk may have entered a level again, under another id.
        let known = Set(own.commitments.map(\.amount))
        for lost in promises where !known.contains(lost.amount) {
            guard let id = CommitmentID(checking: lost.id), try await commitments(with: lost.id, at: event) == nil
            else { throw RebuildObstacle.damagedMemo }
            let now = try await self.now()
            own.commitments.append(Commitment(id, amount: lost.amount, by: paddle, at: now))
        }
        own.expect(donation, for: own.commitments.filter { levels.contains($0.amount) }.map(\.id))
        try await store(own, replacing: old)
        try await Paddles(in: self).setUsed(true, paddle, by: id, at: event)
        guard donation.donor.isGuest else { return }
        let sale = try await promiser.hasBuyersAddress ? self.sale(party, of: event) : nil
        let name = sale?.statedName ?? promiser.name ?? ""
        donation.guest = GuestMark(visit: donation.id.rawValue, name: name, language: sale?.guest?.language)
    }
}
