import APIRequestHandling
import APISiteServices

/// The orders that one commit of a guest import has created. Their ids are its recorded response, so that a repeated
/// request finds the same orders.
struct AddedOrders {
    let ids: [ReservationID]

    init(_ ids: [ReservationID]) { self.ids = ids }

    /// - Throws: An internal error unless the response has `count` ids.
    init(from response: RecordedResponse, count: Int) throws(Problem) {
        let items = String(decoding: response.content, as: UTF8.self).dropFirst().dropLast().split(separator: ",")
        ids = items.compactMap { ReservationID(String($0.dropFirst().dropLast())) }
        guard items.count == count, ids.count == count else { throw .internalError }
    }

    /// Its content is a JSON array of strings.
    var response: RecordedResponse {
        let items = ids.map { "\"\($0)\"" }.joined(separator: ",")
        return RecordedResponse(status: 201, content: Array("[\(items)]".utf8))
    }
}
