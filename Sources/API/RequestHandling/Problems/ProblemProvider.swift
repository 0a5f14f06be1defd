package import DomainCore

/// A capability with error codes of its own. A `DomainError` with such a code gets its title from here.
package protocol ProblemProvider: Capability {
    static var problems: [ProblemKind] { get }
}

extension ProblemKind {
    /// All shared and capability-specific problem kinds, by code.
    static let byCode: [String: ProblemKind] = {
        let providers = Assembly.parts(as: (any ProblemProvider.Type).self)
        let kinds = shared + providers.flatMap { $0.problems }
        return Dictionary(uniqueKeysWithValues: kinds.map { ($0.code, $0) })
    }()
}
