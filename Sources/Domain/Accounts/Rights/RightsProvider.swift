package import DomainCore

/// A capability's part in ending rights. Every capability conforms, in a file of its own.
///
/// A request is authorized when it arrives. Whatever outlives the request is a ``Grant``, and is authorized again at
/// each use. Every job kind belongs to a grant or to ``unconditionalJobs``. These two lists enforce nothing. Only tests
/// read them, and the code that uses a grant must check the right itself.
package protocol RightsProvider: Capability {
    static var grants: [Grant] { get }

    /// The jobs that run even after a right has ended, because they report, finish or clean up something that has
    /// happened.
    static var unconditionalJobs: [JobKind] { get }

    /// Returns the work for records that have no later use at which a right could be checked.
    static func rightsSweeps(_ registry: ServiceRegistry) -> [RightsSweep]
}

extension RightsProvider {
    package static func rightsSweeps(_ registry: ServiceRegistry) -> [RightsSweep] { [] }
}

/// Something that keeps acting for a user or an organization, or keeps giving access, after the request that made it:
/// a link, a schedule, a subscription, a public page.
package struct Grant: Sendable {
    package enum Ending: String, Sendable {
        /// An admin blocks the user.
        case block
        /// The user leaves the organization, is removed from it, or loses a role.
        case removal
        /// An admin hides the organization or the object.
        case hiding
        /// The account that set it up is recovered. The grant must be a ``PersonalGrant``.
        case recovery
    }

    package let name: String
    package let endings: [Ending]
    /// The jobs that use the grant, and therefore check it.
    package let jobs: [JobKind]

    package init(_ name: String, endsWith endings: [Ending], jobs: [JobKind] = []) {
        precondition(!endings.isEmpty, "a grant must be able to end")
        self.name = name
        self.endings = endings
        self.jobs = jobs
    }
}
