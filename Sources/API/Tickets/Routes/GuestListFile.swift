package import APIRequestHandling
package import APISiteServices
import DomainQueries
import HTTPTypes
package import Hummingbird
import NIOCore

/// An event's guest list as a CSV file, which is read one page at a time.
package struct GuestListFile: Sendable {
    private let guests: GuestList
    private let event: EventID
    private let user: UserID
    private let csv: GuestListCSV

    /// - Throws: `not-found` unless the user is an organizer of the event.
    package init(of event: EventID, for user: UserID, _ guests: GuestList) async throws {
        let (zone, questions, hasSeating) = try await guests.beginExport(of: event, by: user)
        self.guests = guests
        self.event = event
        self.user = user
        csv = GuestListCSV(zone: zone, questions: questions, hasSeating: hasSeating)
    }

    package func download(within budget: MemoryBudget) throws(Problem) -> Response {
        let reservation = try budget.reserve(responseBytes: 1 << 20)
        let headers: HTTPFields = [
            .contentType: "text/csv; charset=utf-8", .cacheControl: "no-store", .xContentTypeOptions: "nosniff",
            .contentDisposition: "attachment; filename=\"guests-\(event).csv\"",
        ]
        let body = ResponseBody { writer in
            try await writer.write(ByteBuffer(bytes: csv.header))
            var pages = ListCursor(pageSize: 500) { try await guests.entries(of: event, for: user, $0) }
            while let page = try await pages.nextPage() {
                if !page.items.isEmpty { try await writer.write(ByteBuffer(bytes: csv.rows(page.items))) }
            }
            try await writer.finish(nil)
            withExtendedLifetime(reservation) {}
        }
        return Response(status: .ok, headers: headers, body: body)
    }
}

extension Reply where Result == GuestListFile {
    static var guestList: Reply {
        let success = ResponseDescription(status: 200, about: "A CSV file.", schema: .string(), mediaType: "text/csv")
        return Reply([success]) { file, context in try file.download(within: context.budget) }
    }
}
