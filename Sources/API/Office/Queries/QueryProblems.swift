package import APIRequestHandling
import DomainQueries
import HTTPTypes

extension ProblemKind {
    package static let invalidQuery = ProblemKind("invalid-query", 422, "The query is invalid.")
}

/// Reports a mistake in a query's text as a 422 problem with its line and column.
extension QueryError: ProblemConvertible {
    package var problem: Problem {
        var error = Problem.ValidationError(place: .pointer("/query"), code: code.rawValue, detail: detail)
        error.position = .init(line: line, column: column)
        return Problem(
            status: .unprocessableContent,
            code: ProblemKind.invalidQuery.code,
            title: ProblemKind.invalidQuery.title,
            detail: "Line \(line), column \(column): \(detail)",
            faults: [error]
        )
    }
}

extension QueryLimitError: ProblemConvertible {
    package var kind: ProblemKind {
        let title =
            switch self {
            case .tooManyRows: "The result has too many rows."
            case .tooManyGroups: "The query sorts too many rows, or has too many groups."
            case .tooSlow: "The query took too long."
            case .sumTooLarge: "A sum is too large."
            }
        return ProblemKind(rawValue, 422, title)
    }

    package var problem: Problem {
        let advice = self == .sumTooLarge ? "" : " A report has higher limits."
        return Problem(status: .unprocessableContent, code: kind.code, title: kind.title, detail: detail + advice)
    }
}
