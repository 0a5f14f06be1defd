package import APISiteServices

extension MoneyText {
    /// Parses user input in the notation of the page's language.
    static func parse(_ typed: String, in currency: Currency) -> TypedAmount {
        TypedAmount.parse(typed, in: currency, notation: .presumed(decimalSeparator == "," ? .comma : .point))
    }

    /// Parses user input into minor units. Returns nil if it is ambiguous or not an amount in this currency.
    package static func amount(_ typed: String, in currency: Currency) -> Int64? { parse(typed, in: currency).value }
}

extension Form {
    /// Reads an amount such as `12.50`, `12,50` or `$1,250`, and returns it in minor units. Ambiguous input is an error
    /// that asks what was meant.
    package mutating func amount(
        _ name: String,
        _ label: String,
        in currency: Currency,
        allowingZero: Bool = false
    ) -> Int64? {
        guard let text = text(name) else { return nil }
        let typed = MoneyText.parse(text, in: currency)
        if let amount = typed.value, amount > 0 || allowingZero { return amount }
        refuse(name, label, Self.explanation(of: typed, currency))
        return nil
    }

    private static func explanation(of typed: TypedAmount, _ currency: Currency) -> String {
        let example = MoneyText.plain(Money(1_250, currency))
        switch typed {
        case .ambiguous(let decimal, let grouped):
            let large = MoneyText.short(Money(grouped, currency))
            let digits = MoneyText.plain(Money(grouped, currency))
            guard let decimal else {
                return tr("Do you mean \(large)? Then please enter \(digits). Otherwise use fewer decimals.")
            }
            let small = MoneyText.short(Money(decimal, currency))
            let few = MoneyText.plain(Money(decimal, currency))
            return tr("Do you mean \(small) or \(large)? Please enter \(few) or \(digits).")
        case .invalid(.otherCurrency): return tr("Please enter the amount in \(currency.code).")
        case .invalid(.tooPrecise): return tr("This has too many decimals. Please enter an amount such as \(example).")
        case .invalid(.tooLarge): return tr("Please enter a smaller amount.")
        case .amount, .invalid: return tr("Please enter an amount, for example \(example).")
        }
    }
}
