/// A value that a service is created with, and that administrators may override while the node runs.
///
/// Copies keep the source of the override, so a struct of settings can be passed around by value. Equality ignores the
/// override.
@propertyWrapper
package struct Adjustable<Value: Hashable & Sendable>: Hashable, Sendable {
    private var initial: Value
    private var source: (@Sendable () -> Value?)?

    package init(wrappedValue: Value) { initial = wrappedValue }

    package var wrappedValue: Value {
        get { source?() ?? initial }
        set { initial = newValue }
    }

    package var projectedValue: Self {
        get { self }
        set { self = newValue }
    }

    /// Makes each read ask `source`, which returns nil while there is no override.
    package mutating func follow(_ source: @escaping @Sendable () -> Value?) { self.source = source }

    package static func == (a: Self, b: Self) -> Bool { a.initial == b.initial }

    package func hash(into hasher: inout Hasher) { hasher.combine(initial) }
}
