import DomainCore

/// Checks that each transfer has exactly the entries or holds that its state implies, and that each entry and hold
/// belongs to a transfer. If the scan has a ``LinkChecksum``, posted transfers add their links and entries subtract
/// theirs, which replaces a lookup for each entry.
struct TransferRule: VerificationRule {
    /// Links a posted transfer to one of its entries. The entry's key contains the entry id and the account's bucket.
    private struct Link: Hashable {
        let transferKey: [UInt8]
        let entryKey: [UInt8]
        let account: LedgerAccount
        let side: LedgerEntry.Side
    }

    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        let bucket = item.bucket
        switch try LedgerRecord(item) {
        case .entry(let account, let id, let entry):
            if let links = item.links {
                let key = LedgerKeys.transfer(entry.transfer(of: id), in: entry.transferHome).bytes
                links.subtract(Link(transferKey: key, entryKey: item.keyBytes, account: account, side: entry.side))
                return []
            }
            return [Self.side(account, bucket, entry.transfer(of: id), entry) { $0.state == .posted && $0.entry == id }]
        case .hold(let account, let id, let entry):
            return [Self.side(account, bucket, id, entry) { $0.state == .pending }]
        case .transfer(let transfer):
            report.counts.transfers += 1
            guard let links = item.links, transfer.state == .posted else { return Self.sides(transfer) }
            return Self.link(transfer, at: item.keyBytes, links)
        case .balance, nil: return nil
        }
    }

    /// Links a posted transfer to its entries, and expects that it has no holds.
    private static func link(_ transfer: Transfer, at key: [UInt8], _ links: LinkChecksum) -> [Expectation] {
        let id = transfer.id
        return entries(of: transfer).map { account, entry in
            let listed = LedgerKeys.entry(of: account, transfer.entry, in: transfer.causeHome)
            links.add(Link(transferKey: key, entryKey: listed.bytes, account: account, side: entry.side))
            return Expectation("transfer-has-sides", LedgerKeys.hold(at: account, id, in: transfer.causeHome)) {
                $0 == nil ? nil : "the hold of transfer \(id) at \(account) should not exist"
            }
        }
    }

    private static func entries(of transfer: Transfer) -> [(LedgerAccount, LedgerEntry)] {
        [(transfer.debit, LedgerEntry(debitOf: transfer)), (transfer.credit, LedgerEntry(creditOf: transfer))]
    }

    /// Expects both sides of a transfer as entries if it is posted, as holds if it is pending, and otherwise not at
    /// all.
    private static func sides(_ transfer: Transfer) -> [Expectation] {
        let id = transfer.id
        return entries(of: transfer).flatMap { account, entry in
            let listed = LedgerKeys.entry(of: account, transfer.entry, in: transfer.causeHome)
            let held = LedgerKeys.hold(at: account, id, in: transfer.causeHome)
            return [
                presence(listed, "the entry of transfer \(id) at \(account)", entry)(transfer.state == .posted),
                presence(held, "the hold of transfer \(id) at \(account)", entry)(
                    transfer.state == .pending
                ),
            ]
        }
    }

    private static func presence(
        _ key: DomainKey,
        _ label: String,
        _ side: LedgerEntry
    ) -> (_ exists: Bool) -> Expectation {
        { exists in
            guard exists else { return Expectation("transfer-has-sides", nothingAt: key, label) }
            return Expectation("transfer-has-sides", key, label) { (found: LedgerEntry) in found.isSame(as: side) }
        }
    }

    /// Expects that an entry or a hold has a matching transfer that refers back to it.
    private static func side(
        _ account: LedgerAccount,
        _ bucket: Bucket,
        _ id: TransferID,
        _ entry: LedgerEntry,
        _ isHere: @escaping (Transfer) -> Bool
    ) -> Expectation {
        Expectation(
            "side-has-transfer",
            LedgerKeys.transfer(id, in: entry.transferHome),
            "transfer \(id), a side of which is at \(account),"
        ) { (transfer: Transfer) in
            isHere(transfer) && account.bucket(in: transfer.causeHome) == bucket
                && (transfer.debit == account && entry.isSame(as: LedgerEntry(debitOf: transfer))
                    || transfer.credit == account && entry.isSame(as: LedgerEntry(creditOf: transfer)))
        }
    }
}

extension LedgerEntry {
    /// The fields that an entry or a hold copies from its transfer.
    fileprivate struct Side: Hashable {
        let money: Money
        let kind: Transfer.Kind
        let counterpart: LedgerAccount
        let reference: UInt64
        let isAnonymous: Bool
        let giver: UserID?
        let label: Transfer.Label?
        let mayOverdraw: Bool
    }

    fileprivate var side: Side {
        Side(
            money: money,
            kind: kind,
            counterpart: counterpart,
            reference: reference,
            isAnonymous: isAnonymous,
            giver: giver,
            label: label,
            mayOverdraw: mayOverdraw
        )
    }

    /// Returns whether both entries are the same side of the same transfer, ignoring the message.
    fileprivate func isSame(as other: LedgerEntry) -> Bool { side == other.side }
}
