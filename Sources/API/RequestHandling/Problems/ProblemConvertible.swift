import HTTPTypes

/// An error whose status no `DomainError` kind has. Routes and pages respond with its problem.
package protocol ProblemConvertible: Error {
    var problem: Problem { get }
}
