import DomainCore
import DomainNotifications
import KVStore

/// Notifies an associate that an admin has written off their debt or recorded its repayment.
struct AssociateDebtSettled: Job {
    static let kind = JobKind(233, "associate-debt-settled")

    let settlement: TransferID
    let associate: UserID
    let money: Money
    var subject: UInt64 { settlement.rawValue }
    var unknownFields = UnknownFields()

    private init(_ settlement: DebtSettlement, of associate: UserID) {
        self.settlement = settlement.id
        self.associate = associate
        money = settlement.money
    }

    /// Schedules the notification. Does nothing if the debtor is not an associate, or has settled their own debt.
    static func schedule(after settlement: DebtSettlement, in txn: Transaction) throws(TransactionError) {
        guard case .associate(let user) = settlement.debtor, user != settlement.author else { return }
        try txn.schedule(Self(settlement, of: user), at: Home(of: user), due: settlement.made)
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        settlement = try reader.id(1)
        associate = try reader.id(2)
        money = try reader.money(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, settlement)
        writer.id(2, associate)
        writer.money(3, money)
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(Self.self) { job, run in
            let message = Notifier.Message(
                user: job.associate,
                notice: Notices.earningsDebtSettled,
                subject: NoticeSubject("associate-debt", job.subject),
                facts: [NoticeArgument("amount", .money(job.money))],
                cause: .recipient
            )
            return try await notifier.notify(message, run)
        }
    }
}

extension Notices {
    static let earningsDebtSettled = Notice(
        235,
        "earnings-debt-settled",
        .receipts,
        [
            .english: .init(
                "{amount} of your debt is settled",
                "You no longer owe this amount from your orders. Your earnings show the new balance."
            ),
            .german: .init(
                "{amount} Ihrer Schuld sind ausgeglichen",
                "Sie schulden diesen Betrag aus Ihren Aufträgen nicht mehr. Den neuen Saldo sehen Sie bei Ihrem Verdienst."
            ),
            .spanish: .init(
                "Se han saldado {amount} de su deuda",
                "Ya no debe este importe de sus pedidos. El nuevo saldo aparece en sus ganancias."
            ),
            .french: .init(
                "{amount} de votre dette sont réglés",
                "Vous ne devez plus ce montant pour vos commandes. Le nouveau solde figure dans vos gains."
            ),
        ]
    )
    .exempt(.recipient)
}
