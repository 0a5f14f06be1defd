import DomainCore
import DomainLedger
import KVStore

/// Writes off a guest user's debt. Only the release of feature level 3 leaves such a debt, and schedules this job.
struct GuestWriteOff: Job {
    static let kind = JobKind(100, "guest-write-off")

    let account: DebtAccount
    /// The id of the transfer that has overdrawn the account.
    let subject: UInt64
    var unknownFields = UnknownFields()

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
            if debt > 0 { try await txn.writeOff(debt, ofGuest: job.account, as: id) }
        }
    }
}
