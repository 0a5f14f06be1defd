package import DomainCore
package import DomainDonors
package import DomainEvents
package import DomainTickets
package import KVStore

/// Removing money that an import has booked, by an undo or by a changed decision. One value covers a whole batch.
///
/// The subjects of its dependents are the ``MoneyReference`` of a gift or a sale, a ``Movement``, or the `DonorID` of a
/// donor who must stay even if they lose their last gift.
package struct MoneyRemoval: IntendedChange {
    /// A deposit, bounce, refund or Gift Aid payment that a line has booked.
    package struct Movement: Sendable {
        let line: LineID
        package let part: LinePart
        package let day: CalendarDate
        /// For a refund, the same payment's other refunds as the lines have them. Their amounts are positive.
        package let otherRefunds: [(day: CalendarDate, amount: Int64)]
    }

    package let organization: OrganizationID
    package let gifts: [OfflineGift]
    package let sales: [OfflineSale]
    package let movements: [Movement]
    package let snapshot: Snapshot
}

extension Snapshot {
    /// Returns the movements that the ``BankAccountKeeper`` has booked for a line.
    func movements(of line: LineDecision) async throws -> [MoneyRemoval.Movement] {
        var movements: [MoneyRemoval.Movement] = []
        for part in line.parts where part.isKeepers {
            var otherRefunds: [(day: CalendarDate, amount: Int64)] = []
            if part.action == .refund, let payment = part.target {
                for other in try await claims(of: [payment], line.organization)[0] {
                    var amounts = other.amounts(of: payment).filter { $0 < 0 }
                    if other.id == line.id, let own = amounts.firstIndex(of: part.amount) { amounts.remove(at: own) }
                    otherRefunds += amounts.map { (other.date, -$0) }
                }
            }
            movements.append(.init(line: line.id, part: part, day: line.date, otherRefunds: otherRefunds))
        }
        return movements
    }
}

extension Dependent {
    /// Describes a dependent of a ``MoneyRemoval``.
    package init(_ reason: KeptMoney.Reason, _ effect: Effect, on subjects: [any Sendable]) {
        self.init(kind: reason.name, effect, on: subjects)
    }
}
