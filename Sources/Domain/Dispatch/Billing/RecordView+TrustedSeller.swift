import DomainAccounts
package import DomainCore
package import KVStore

extension RecordView {
    /// Returns whether an order's seller owns the site, so that its managers may put an associate into debt.
    ///
    /// Anybody can found any other organization. Its managers could collect an order's money twice with a refund after a
    /// payout, or charge a stranger for cash that was never paid.
    package func hasTrustedSeller(_ order: Order) async throws(TransactionError) -> Bool {
        try await siteCharity() == order.organization
    }
}
