import APISiteServices
package import DomainCommitments

extension DonorExport {
    /// Creates an export with one row for each commitment, a guest's promise at a paddle raise, that was not undone.
    /// The ids lead to the rows of the gifts' export.
    package init(commitments statements: [CommitmentStatement]) {
        let header = [
            "Paddle", "Name", "Email", "Amount", "Currency", "Status", "Emails sent", "Donation ID", "Offline gift ID",
            "Paid", "Due", "Written off",
        ]
        let rows = statements.flatMap { found in
            found.lines.map { commitment, balance in
                Self.cells(of: commitment, found.own, found.person)
                    + [balance.paid, balance.due, balance.writtenOff].map { Money($0, found.own.currency).decimal }
            }
        }
        self.init(name: "commitments", header: header) { _ in Page(items: rows, places: rows.map { _ in [] }, next: nil)
        }
    }

    private static func cells(of commitment: Commitment, _ own: PartyCommitments, _ person: NamedPromiser) -> [String?]
    {
        var cells: [String?] = ["\(commitment.paddle)", person.name, person.email]
        cells += [
            Money(commitment.amount, own.currency).decimal, own.currency.code, commitment.status.name,
            "\(own.mailsSent)",
        ]
        for isOffline in [false, true] {
            cells.append(
                commitment.gifts.filter { $0.isOffline == isOffline }.map { "#\($0.id)" }.joined(separator: " ")
            )
        }
        return cells
    }
}
