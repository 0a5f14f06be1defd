package import DomainCore
package import KVStore

/// The capability that groups cheques and cash into deposits, each of which is one line of a bank statement.
package protocol DepositProvider: Capability {
    /// Returns the latest deposits that are not cancelled.
    static func deposits(of organization: OrganizationID, in snapshot: Snapshot) async throws -> [BankDeposit]
}

package typealias BankDeposit = (id: UInt64, date: CalendarDate, total: Money)
