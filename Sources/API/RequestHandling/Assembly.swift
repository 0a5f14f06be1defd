package import DomainCore
import Synchronization

/// The capabilities and web features of the server, for the targets below them.
///
/// Only the target `API` imports them all, so that a change in one feature recompiles no other. A program installs that
/// target's list when it starts.
package enum Assembly {
    package static let capabilities = parts(as: (any Capability.Type).self)

    private static let list = Mutex<[Any.Type]?>(nil)

    /// Sets the list. It cannot be replaced, because its readers cache their results.
    package static func install(_ parts: [Any.Type]) {
        list.withLock { list in
            precondition(list == nil, "the assembly is installed twice")
            list = parts
        }
    }

    /// Returns the parts that implement an extension point, in the order of the list.
    package static func parts<Provider>(as _: Provider.Type) -> [Provider] {
        guard let parts = list.withLock({ $0 }) else {
            preconditionFailure("the program has not called Assembly.install")
        }
        return parts.compactMap { $0 as? Provider }
    }
}
