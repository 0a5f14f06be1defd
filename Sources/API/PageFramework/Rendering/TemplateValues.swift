import Mustache
@_spi(Reflection) import Swift
import Synchronization

/// Presents Swift values to the Mustache library without reflecting over them on every page.
///
/// On its own, the library creates a `Mirror` of a struct, and of every enclosing struct, for each name that it looks
/// up. Here the first value of a type decides how all values of that type are read:
///
///     an optional   its wrapped value, or nothing
///     an array      its elements, without the empty optionals
///     a struct      its stored properties, each of which is read only when a template names it
///
/// Any other value is passed on unchanged, as is a struct that has a description, a mirror or children of its own.
enum TemplateValues {
    fileprivate typealias Reader = @Sendable (Any) -> Any?

    private static let readers = Mutex<[ObjectIdentifier: Reader]>([:])

    /// Returns the value for a template, or nil if it is an empty optional.
    static func read(_ value: Any) -> Any? {
        let type = type(of: value)
        if type == String.self || type == Bool.self || type == Int.self { return value }
        if let known = readers.withLock({ $0[ObjectIdentifier(type)] }) { return known(value) }
        let reader = makeReader(for: value)
        readers.withLock { $0[ObjectIdentifier(type)] = reader }
        return reader(value)
    }

    private static func makeReader(for value: Any) -> Reader {
        let type = type(of: value)
        if let container = type as? any TemplateContainer.Type { return container.reader }
        let presentsItself =
            type is any MustacheParent.Type || type is any CustomStringConvertible.Type
            || type is any CustomReflectable.Type
        guard !presentsItself, Mirror(reflecting: value).displayStyle == .struct else { return { $0 } }
        return propertyReader(for: type)
    }

    private static func propertyReader<Root>(for type: Root.Type) -> Reader {
        var found: [String: PartialKeyPath<Root>] = [:]
        // This skips properties without a key path, such as closures. The library's own constant is not concurrency-safe.
        let ignoreUnknown = _EachFieldOptions(rawValue: 1 << 1)
        _forEachFieldWithKeyPath(of: type, options: ignoreUnknown) { name, path in
            found[String(cString: name)] = path
            return true
        }
        // Key paths of stored properties are immutable.
        nonisolated(unsafe) let paths = found
        return { value in
            guard let root = value as? Root else { preconditionFailure("a reader gets only values of its type") }
            return Properties { name in paths[name].flatMap { read(root[keyPath: $0]) } }
        }
    }

    private struct Properties: MustacheParent {
        let property: (_ name: String) -> Any?

        func child(named name: String) -> Any? { property(name) }
    }
}

/// A generic container whose contents templates read, whatever their type.
private protocol TemplateContainer {
    static var reader: TemplateValues.Reader { get }
}

extension Optional: TemplateContainer {
    fileprivate static var reader: TemplateValues.Reader {
        { value in
            guard case .some(.some(let wrapped)) = value as? Self else { return nil }
            return TemplateValues.read(wrapped)
        }
    }
}

extension Array: TemplateContainer {
    fileprivate static var reader: TemplateValues.Reader {
        { value in (value as? Self)?.compactMap { TemplateValues.read($0) } }
    }
}
