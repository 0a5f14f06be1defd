import APIRequestHandling
import APISiteServices
import HTTPTypes
import KVStore

/// Fast-path responses to donations.
extension DirectResponseWriter {
    /// The precomputed headers that all recorded responses share.
    private static let recordedHeaders = ByteWriter.array { text in
        IdempotentResponses.fields(of: RecordedResponse(status: 201, content: []), isReplay: false) {
            text.appendField($0, $1)
        }
    }

    func write(
        _ result: Result<IdempotentResult, any Error>,
        _ begun: Donations.Begun,
        _ request: DirectReceipt,
        _ client: DirectClient,
        _ head: inout ByteWriter
    ) -> Body {
        do {
            let concluded = try result.get()
            let answer = try IdempotentResponses.answer(concluded)
            writeHead(answer.status, request, client, &head, bodyBytes: answer.content.count) { head in
                guard !concluded.isReplay, let location = answer.location else {
                    return IdempotentResponses.fields(of: answer, isReplay: concluded.isReplay) {
                        head.appendField($0, $1)
                    }
                }
                head.append(Self.recordedHeaders)
                head.appendField(.location, location)
            }
            return Body(bytes: answer.content)
        } catch let error as Problem {
            return write(error, request, client, &head)
        } catch let error as DomainError {
            return write(Problem(error), request, client, &head)
        } catch let error as TransactionError {
            return write(Problem(error, location: OutcomeURL.path(begun.key)), request, client, &head)
        } catch {
            return write(.internalError, because: error, request, client, &head)
        }
    }
}
