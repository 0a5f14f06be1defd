package import APIRequestHandling
package import APISiteServices

/// A rule whose values people can enter in a form.
package protocol FieldRule<Value>: Rule {
    /// Returns nil if the field is empty, or after recording an error.
    func read(_ field: FieldContext, in form: inout Form, stored: Value?) -> Value?
    /// Returns nil to leave the field empty.
    func text(of value: Value, in field: FieldContext) -> String?
}

/// A form field, and the event whose currency and time zone it uses.
package struct FieldContext {
    let name: String
    let label: String
    let event: Event?

    var timeZone: String { event?.pageTimeZone ?? "UTC" }
    var currency: Currency {
        guard let event else { preconditionFailure("the amount \(name) needs an event") }
        return event.currency
    }
}

extension FieldRule where Value: LosslessStringConvertible {
    package func read(_ field: FieldContext, in form: inout Form, stored: Value?) -> Value? {
        form.optional(field.name, field.label, self)
    }

    package func text(of value: Value, in field: FieldContext) -> String? { value.description }
}

extension TextRule: FieldRule {}
extension IntegerRule: FieldRule {}

extension FlagRule: FieldRule {
    package func read(_ field: FieldContext, in form: inout Form, stored: Bool?) -> Bool? { form.isTicked(field.name) }

    package func text(of value: Bool, in field: FieldContext) -> String? { value ? "yes" : nil }
}

extension FormRule: FieldRule where Value == Instant {
    package func read(_ field: FieldContext, in form: inout Form, stored: Instant?) -> Instant? {
        form.time(field.name, field.label, in: field.timeZone, keeping: stored)
    }

    package func text(of value: Instant, in field: FieldContext) -> String? {
        LocalTime.text(value, in: field.timeZone)
    }
}

/// An amount: minor units in JSON, and a decimal number in a form.
package struct MoneyRule: FieldRule {
    let units: IntegerRule

    package var schema: Schema { units.schema }
    package var example: JSONInput { units.example }

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> Int64? { units.read(input, &errors) }

    package func read(_ field: FieldContext, in form: inout Form, stored: Int64?) -> Int64? {
        form.amount(field.name, field.label, in: field.currency, allowingZero: units.range.contains(0))
    }

    package func text(of value: Int64, in field: FieldContext) -> String? {
        MoneyText.plain(Money(value, field.currency))
    }
}

extension Rule where Self == MoneyRule {
    package static var money: Self { Self(units: .amount) }
    package static var moneyOrZero: Self { Self(units: .integer(0...Money.greatestAmount)) }
}
