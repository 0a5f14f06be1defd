import APIPageFramework
package import APISiteServices

extension RecurringGiftTotals {
    /// For example `£600 a year from 2 recurring gifts`, or nil if nothing is being charged.
    package var expectedText: String? {
        if charged == 0 { return nil }
        let sums = yearly.all.map { MoneyText.short($0) }.joined(separator: " + ")
        return "\(sums) a year from \(CountText.of(Int64(charged), "recurring gift"))"
    }
}
