internal import DomainCore
internal import DomainLedger
internal import KVStore

/// Writes off what a chargeback has taken from a guest user beyond what they were owed. Whoever paid need not own the
/// address, so the address must not carry a debt.
struct GuestWriteOff: Job {
    static let kind = JobKind(100, "guest-write-off")

    let account: DebtAccount
    /// The id of the transfer that has overdrawn the account.
    let subject: UInt64
    var unknownFields = UnknownFields()

    init(_ account: DebtAccount, after transfer: TransferID) {
        self.account = account
        subject = transfer.rawValue
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        account = try reader.record(1)
        subject = try reader.number(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.record(1, account)
        writer.number(2, subject)
    }

    static let handler = JobHandler.commit(GuestWriteOff.self) { job, run in
        let id = TransferID(try await run.group.mint(1)[0])
        return { txn in
            let debt = -(try await txn.balances(of: job.account)[0].amount)
            guard debt > 0 else { return }
            let (now, key) = (try await txn.now(), DebtKeys.writeOffs(of: job.account))
            let part = DebtSettlement.Part(.gifts, debt, as: id)
            try DebtSettlement(.writeOff, of: job.account, [part], made: now, reason: "Guests carry no debts.")
                .post(in: txn)
            var writeOffs = try await txn.record(WriteOffs.self, at: key)?.record ?? WriteOffs()
            writeOffs.add(debt, at: now)
            txn.put(writeOffs, at: key)
        }
    }
}
