import DomainCore

extension ReportsCapability: CarryOverProvider {
    package static let tablesToSetUpAgain = [
        "report-definitions": "saved reports", "report-schedules": "scheduled reports",
    ]

    package static let droppedTables = ["reports", "report-parts", "report-queues"]
}
