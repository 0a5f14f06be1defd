/// Keeps a large constant behind one reference.
///
/// The compiler emits code that copies and destroys a struct field by field, again for each struct that holds it.
@propertyWrapper
package final class Boxed<Value: Sendable>: Sendable {
    package let wrappedValue: Value

    package init(wrappedValue: Value) { self.wrappedValue = wrappedValue }
}
