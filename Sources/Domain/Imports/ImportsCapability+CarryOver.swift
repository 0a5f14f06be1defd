import DomainCore

/// No import is carried from a rehearsal into the live cluster. The operator is told only about the saved layouts.
extension ImportsCapability: CarryOverProvider {
    package static let tablesToSetUpAgain = ["import-layouts": "saved column layouts"]

    package static let droppedTables = [
        "gift-imports", "import-files", "import-changes", "imported-files", "imported-rows", "import-upload-usage",
        "import-links", "line-decisions",
    ]
}
