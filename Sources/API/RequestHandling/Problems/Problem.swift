package import HTTPTypes
package import Hummingbird

/// An error response in `application/problem+json` (RFC 9457), with a stable `code`. All client-facing errors are built
/// here or in the extensions of this type.
package struct Problem: Error, Sendable {
    /// A validation error in one part of the request.
    package struct ValidationError: Hashable, Sendable {
        /// The invalid part of the request.
        package enum Location: Hashable, Sendable {
            /// A JSON pointer (RFC 6901) into the body.
            case pointer(String)
            /// A path parameter, query parameter or header.
            case parameter(String)
        }

        /// A position in a text, counted from 1.
        package struct Position: Hashable, Sendable {
            let line: Int
            let column: Int

            package init(line: Int, column: Int) {
                self.line = line
                self.column = column
            }
        }

        package let place: Location
        package let code: String
        package let detail: String
        /// The position of the error within the invalid text, if it has one.
        package var position: Position?

        package init(place: Location, code: String, detail: String) {
            self.place = place
            self.code = code
            self.detail = detail
        }
    }

    package let status: HTTPResponse.Status
    /// A stable, machine-readable identifier, such as `no-leader`.
    package let code: String
    /// A one-line summary, the same for every problem with this code.
    package let title: String
    /// Details about this occurrence.
    package var detail: String?
    package var faults: [ValidationError] = []
    /// Extension members, such as `outcome`.
    package var members: [(name: String, value: JSON)] = []
    package var headers: HTTPFields = [:]

    package init(
        status: HTTPResponse.Status,
        code: String,
        title: String,
        detail: String? = nil,
        faults: [ValidationError] = [],
        members: [(name: String, value: JSON)] = [],
        headers: HTTPFields = [:]
    ) {
        self.status = status
        self.code = code
        self.title = title
        self.detail = detail
        self.faults = faults
        self.members = members
        self.headers = headers
    }

    package func response(requestID: String) -> Response {
        var headers = headers
        headers[.contentType] = "application/problem+json"
        headers[.cacheControl] = "no-store"
        return Response(status: status, headers: headers, body: .init(byteBuffer: json(requestID: requestID).text))
    }

    /// Returns the response body.
    package func json(requestID: String) -> JSON {
        var object: [(name: String, value: JSON)] = [
            ("type", .string("urn:gala:problem:\(code)")),
            ("title", .string(title)),
            ("status", .int(status.code)),
            ("code", .string(code)),
        ]
        if let detail { object.append(("detail", .string(detail))) }
        if !faults.isEmpty { object.append(("errors", .array(faults.map(\.json)))) }
        object += members
        object.append(("requestId", .string(requestID)))
        return .object(object)
    }
}

extension Problem.ValidationError {
    fileprivate var json: JSON {
        let place: (name: String, value: JSON) =
            switch self.place {
            case .pointer(let pointer): ("pointer", .string(pointer))
            case .parameter(let name): ("parameter", .string(name))
            }
        var members: [(name: String, value: JSON)] = [place, ("code", .string(code)), ("detail", .string(detail))]
        if let position { members += [("line", .int(position.line)), ("column", .int(position.column))] }
        return .object(members)
    }
}
