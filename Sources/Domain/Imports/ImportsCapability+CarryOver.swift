import DomainCore

extension ImportsCapability: CarryOverProvider {
    package static let tablesToSetUpAgain = ["import-layouts": "saved column layouts"]

    package static let droppedTables = [
        "gift-imports", "import-files", "import-changes", "imported-files", "imported-rows", "import-upload-usage",
        "import-links", "line-decisions",
    ]
}
