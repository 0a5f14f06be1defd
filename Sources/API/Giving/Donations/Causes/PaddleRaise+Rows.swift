import APIPageFramework
import DomainCommitments

extension PaddleRaise {
    private struct Rows {
        struct Row {
            let name: String?
            let paddle: Int64
            let amount: String
        }

        let raised: [Row]
    }

    /// The markup of the latest commitments, above the gifts on the screen.
    var rows: String {
        let rows = latest.prefix(4).map {
            Rows.Row(name: $0.name, paddle: $0.commitment.paddle, amount: MoneyText.short($0.money))
        }
        return PageTemplates.render("raised-paddles", Rows(raised: rows))
    }
}
