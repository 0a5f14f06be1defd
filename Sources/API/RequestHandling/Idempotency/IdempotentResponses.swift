package import DomainCore
package import HTTPTypes
package import Hummingbird
import KVStore
import NIOCore

/// Builds responses from idempotent results. A replay has the header `Idempotent-Replayed`.
package enum IdempotentResponses {
    /// Returns the response for a completed request.
    ///
    /// - Throws: The recorded rejection, if any.
    package static func response(_ concluded: IdempotentResult) throws(Problem) -> Response {
        let answer = try answer(concluded)
        var headers = HTTPFields()
        fields(of: answer, isReplay: concluded.isReplay) { headers[$0] = $1 }
        return Response(
            status: .init(code: answer.status),
            headers: headers,
            body: .init(byteBuffer: ByteBuffer(bytes: answer.content))
        )
    }

    /// Returns the recorded response.
    ///
    /// - Throws: The recorded rejection, if any.
    package static func answer(_ concluded: IdempotentResult) throws(Problem) -> RecordedResponse {
        switch concluded.conclusion {
        case .answered(let answer): return answer
        case .refused(let error):
            var problem = Problem(error)
            if concluded.isReplay { problem.headers[.idempotentReplayed] = "true" }
            throw problem
        }
    }

    /// Passes the response's headers to `emit`, in order.
    package static func fields(of answer: RecordedResponse, isReplay: Bool, _ emit: (HTTPField.Name, String) -> Void) {
        emit(.contentType, "application/json")
        emit(.cacheControl, "no-store")
        if let location = answer.location { emit(.location, location) }
        if isReplay { emit(.idempotentReplayed, "true") }
    }
}

extension RecordedResponse {
    /// Creates a JSON response.
    package init(_ json: JSON, status: Int, location: String? = nil) {
        self.init(status: status, content: Array(json.text.readableBytesView), location: location)
    }
}
