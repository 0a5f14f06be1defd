import DomainCore

/// Checks the numbers that are compared with money, added to it or subtracted from it. Such a number must show its
/// unit: `12.50` is in major units, and `minor(1250)` in minor units. Only 0 is the same in both.
extension QueryChecker {
    /// Resolves the operands of a comparison, a sum, a difference or a remainder. If one is money and the other is a
    /// number, both results have the type money. Returns nil after an error.
    mutating func operands(
        _ first: QuerySyntax.Value,
        _ second: QuerySyntax.Value,
        _ context: Context
    ) -> (left: Resolved, right: Resolved)? {
        if first.hasUnit {
            guard let right = resolve(second, context), let left = partner(first, of: right, context) else {
                return nil
            }
            return (left, right)
        }
        guard var left = resolve(first, context), let right = partner(second, of: left, context) else { return nil }
        if left.type == .integer, right.type == .money { left = bareNumber(first, left.expression) }
        return (left, right)
    }

    /// Resolves a value that is compared or combined with `other`. Returns nil after an error.
    mutating func partner(_ value: QuerySyntax.Value, of other: Resolved, _ context: Context) -> Resolved? {
        guard other.type == .money else { return resolve(value, context) }
        if value.hasUnit { plan.hasUnits = true }
        switch value.kind {
        case .literal(.amount(let amount)): return (.literal(.amount(amount)), .money)
        case .minorUnits(let argument):
            guard let number = resolve(argument, context) else { return nil }
            if number.type == .integer { return (number.expression, .money) }
            let detail = "“minor” needs a whole number, but “\(argument.spelling)” is \(number.type.noun)."
            return wrongType(detail, argument)
        default:
            guard let resolved = resolve(value, context) else { return nil }
            return resolved.type == .integer ? bareNumber(value, resolved.expression) : resolved
        }
    }

    /// Takes a whole number beside money as minor units. That is an error unless it is 0 or the query was stored.
    private mutating func bareNumber(_ value: QuerySyntax.Value, _ expression: QueryPlan.Expression) -> Resolved {
        guard expression != .literal(.value(.integer(0))) else { return (expression, .money) }
        if origin == .stored {
            plan.bareNumbers.insert(value.offsets)
        } else {
            fail(.wrongType, "“\(value.spelling)” needs a unit beside money. \(Self.advice(value))", at: value.position)
        }
        return (expression, .money)
    }

    private static func advice(_ value: QuerySyntax.Value) -> String {
        guard case .number(let number) = value.literal else {
            return "Write an amount such as 12.50, or minor(\(value.spelling)) for minor units such as cents."
        }
        let hundredths = ByteWriter.text { $0.append(signed: number, decimals: 2) }
        return "Write \(number).00 for major units such as pounds. For minor units such as pence, write \(hundredths), "
            + "or minor(\(number)) whatever the currency."
    }
}

extension QuerySyntax.Value {
    /// Whether it is a number that shows its unit. It takes its currency from the money beside it.
    var hasUnit: Bool {
        switch kind {
        case .literal(.amount), .minorUnits: true
        default: false
        }
    }

    /// The offsets of its code points in the query's text.
    fileprivate var offsets: Range<Int> { position.offset..<position.offset + spelling.unicodeScalars.count }
}
