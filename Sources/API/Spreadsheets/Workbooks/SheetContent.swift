import APISiteServices

/// What a workbook is expected to list. It decides which sheet is read, and which merged cells are repeated.
package struct SheetContent: Sendable {
    package static let gifts = SheetContent(
        minColumns: 2,
        hasHeader: { ImportLayout.hasGiftHeader($0) },
        columnsWithoutAmounts: { ImportLayout.columnsWithoutAmounts(in: $0) }
    )

    let minColumns: Int
    let hasHeader: @Sendable (_ csv: [UInt8]) -> Bool
    let columnsWithoutAmounts: @Sendable (_ csv: [UInt8]) -> Set<Int>

    /// Describes a list that has no amounts, and may have a single column.
    package static func list(hasHeader: @escaping @Sendable (_ csv: [UInt8]) -> Bool) -> SheetContent {
        SheetContent(minColumns: 1, hasHeader: hasHeader) { _ in Set(0..<ImportLayout.maxColumns) }
    }
}
