import DomainCore
import KVStore

/// Checks that a series has no gaps, that replacements and their predecessors cite each other, and that signatures
/// exist. The jump after a ``DataGap`` does not count as a gap. The rule also warns of each outdated document.
struct RegisterRule: VerificationRule {
    private static let name = "receipt-register"

    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        switch item.table {
        case .receiptRegister: return expectations(of: try item.record())
        case .receiptSettings:
            return expectSignature(try item.record(ReceiptSettings.self), of: OrganizationID(try item.number(at: 0)))
        case .receiptSeries:
            let id = OrganizationID(try item.number(at: 0))
            let last = try item.record(ReceiptSeries.self).lastNumber
            let next = ReceiptNumber.serial(last &+ 1)
            let isUnused = NumberSeries.isFirst(last &+ 1)
            return [Expectation(Self.name, nothingAt: ReceiptKeys.receipt(next, of: id), "receipt \(next) of \(id)")]
                + (isUnused ? [] : [expect(.serial(last), of: id)])
        case PendingCorrection.table.table:
            let pending: PendingCorrection = try item.record()
            guard pending.status == .outdated else { return [] }
            let page = "/organizations/\(try item.number(at: 0))/receipts"
            report.warn("outdated-document", "the holder of \(pending.number) needs a correction: see \(page)")
            return []
        default: return nil
        }
    }

    private func expectations(of receipt: Receipt) -> [Expectation] {
        let id = receipt.organization
        let number = receipt.issuedNumber
        let isValid = receipt.isValid
        var expected = receipt.replaces.map { expect($0, of: id) { $0.replacedBy == number } }
        expected += expectSignature(receipt.settings, of: id)
        if let next = receipt.replacedBy {
            expected.append(expect(next, of: id) { !isValid && $0.replaces.contains(number) })
        }
        guard case .serial(let position) = number else { return expected }
        if position > 1, !NumberSeries.isFirst(position) { return expected + [expect(.serial(position - 1), of: id)] }
        return expected + [
            Expectation(Self.name, ReceiptKeys.series(of: id), "the series of \(id)") { (_: ReceiptSeries) in true }
        ]
    }

    private func expectSignature(_ settings: ReceiptSettings?, of id: OrganizationID) -> [Expectation] {
        guard let version = settings?.signature else { return [] }
        let key = ReceiptSignature.key(version, of: id)
        return [Expectation(Self.name, key, "signature \(version) of \(id)") { (_: ReceiptSignature) in true }]
    }

    private func expect(
        _ number: ReceiptNumber,
        of id: OrganizationID,
        _ holds: @escaping (Receipt) -> Bool = { _ in true }
    ) -> Expectation {
        Expectation(Self.name, ReceiptKeys.receipt(number, of: id), "receipt \(number) of \(id)", holds)
    }
}
