internal import DomainAccounts
package import DomainCore

extension NotificationsCapability: CarryOverProvider {
    package static var carriedTables: [CarriedTable] {
        let phones = CarriedTable("phone-holders") { row, live in
            if live.keeps(try row.record(UsernameEntry.self).user) { try live.keep(row) }
        }
        return [phones] + CarriedTable.ofUsers("notification-preferences") + CarriedTable.unchanged("mailbox-statuses")
    }
}
