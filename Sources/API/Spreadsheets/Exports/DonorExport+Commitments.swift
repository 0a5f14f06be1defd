package import APIPlatform
package import DomainCommitments

extension DonorExport {
    /// One row for each commitment that was not undone. The ids lead to the rows of the gifts' export.
    package init(commitments parties: [(own: PartyCommitments, party: Party)]) {
        let header = [
            "Paddle", "Name", "Email", "Amount", "Currency", "Status", "Emails sent", "Donation ID", "Offline gift ID",
        ]
        let rows = parties.flatMap { own, party in
            own.commitments.filter { $0.status != .undone }.map { Self.cells(of: $0, own, party) }
        }
        self.init(name: "commitments", header: header) { _ in Page(items: rows, places: rows.map { _ in [] }, next: nil)
        }
    }

    private static func cells(of commitment: Commitment, _ own: PartyCommitments, _ party: Party) -> [String?] {
        var cells: [String?] = ["\(commitment.paddle)", party.name, party.email]
        cells += [
            number(Money(commitment.amount, own.currency)), own.currency.code, commitment.status.name,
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
