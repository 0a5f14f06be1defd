/// Assigns the items of a stored list to the numbered rows of a form, such as `zone1` and `zone2`. An item stays in the
/// row that showed it, even if somebody else has added, removed or reordered items since.
package struct FormRows: Sendable {
    /// The valid row numbers, which bound the work for a forged form.
    private static let numbers = 0..<1_000

    /// The row of each stored item, in the list's order.
    package let stored: [Int]
    /// The other rows that the form has sent, which may be blank.
    package let others: [Int]
    /// The first row after all of these.
    package let next: Int

    /// - Parameters:
    ///   - items: The text that identifies each item, and its title. The title finds an item that this form has added,
    ///     if it is sent twice.
    ///   - fields: The names of the fields with these texts, without the number.
    package init(
        _ items: [(key: String, title: String)],
        fields: (key: String, title: String),
        from first: Int,
        in form: Form
    ) {
        let names = form.names(like: "*") + (form.baseline?.digests ?? [:]).keys
        let sent = Set(names.compactMap { Int($0.drop(while: \.isLetter)) }.filter { Self.numbers.contains($0) })
        var free = sent.sorted()
        func take(where isMatch: (Int) -> Bool) -> Int? { free.firstIndex(where: isMatch).map { free.remove(at: $0) } }
        var next = (sent.max() ?? first - 1) + 1
        var rows = Array(first..<first + items.count)
        if let baseline = form.baseline {
            let shown = items.map { item in take { baseline.matches(item.key, in: "\(fields.key)\($0)") } }
            for (index, item) in items.enumerated() {
                rows[index] = shown[index] ?? take { form.text("\(fields.title)\($0)") == item.title } ?? next
                next = max(next, rows[index] + 1)
            }
        }
        stored = rows
        others = sent.subtracting(rows).sorted()
        self.next = max(next, first + items.count)
    }
}
