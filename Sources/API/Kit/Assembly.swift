package import DomainCore

/// The capabilities and web features of the server, for the targets below them.
///
/// Only the target `API` may import them all. It lists them by making this type conform to ``AssemblyList``, so that a
/// change in one feature recompiles no other, and no start-up code has to run before the first use.
package enum Assembly {
    package static let capabilities = parts(as: (any Capability.Type).self)

    /// Returns the parts that implement an extension point, in the order of the list.
    package static func parts<Provider>(as _: Provider.Type) -> [Provider] {
        guard let list = self as Any.Type as? any AssemblyList.Type else {
            preconditionFailure("the target API is not linked into this program")
        }
        return list.all.compactMap { $0 as? Provider }
    }
}

/// The list of all capabilities and web features, which the target `API` provides.
package protocol AssemblyList {
    static var all: [Any.Type] { get }
}
