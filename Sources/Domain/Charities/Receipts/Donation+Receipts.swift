import DomainCore
package import DomainDonations

extension Donation {
    /// Returns whether one of the donation's receipts is for its legs. A part of a donation lacks some legs.
    package func isListed(in receipt: Receipt) -> Bool {
        !isPart || receipt.lines.contains { line in legs.contains { $0.transfer.rawValue == line.gift } }
    }
}
