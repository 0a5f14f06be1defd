import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore
import NIOCore

struct DonorDataRoutes: SimpleRouteGroup {
    static let title = "A donor's personal data"
    static let about = """
        Managers and owners export and erase what their organization has stored about a donor. Both operations cover \
        all of the donor's merged records, which the donor's profile lists. Neither reads or changes an account, \
        another organization's records or an anonymous donation.
        """

    static let problems: [ProblemKind] = []

    private static let path = "/v1/organizations/{id}/donors/{donor}"

    let platform: Platform

    var routes: [Route] {
        [
            Route(
                .get(Self.path + "/export"),
                "Exports a donor's records, each with its gifts, recurring gifts, receipts and Gift Aid declarations.",
                details: "One consistent snapshot. The activity log records it.",
                for: .users(foreign: 404),
                reply: Self.download
            ) { call in try await platform.exportDonor(call.id("donor"), of: call.id("id"), for: call.user()) },
            Route(
                .delete(Self.path),
                "Erases a donor. This cannot be undone.",
                details: """
                    Their gifts lose their notes, references and messages, and the organization's shares of their \
                    recurring gifts end. Amounts, issued documents and closed months remain. Idempotent: repeat the \
                    request after an error, to erase the rest.
                    """,
                for: .users(foreign: 404),
                reply: .nothing,
                problems: [.openPayment, .upgradeNotFinished]
            ) { call in try await platform.donorData.erase(call.id("donor"), of: call.id("id"), by: call.user()) },
        ]
    }

    private static var download: Reply<Response> {
        let members: [(String, Schema)] = [("exportedAt", .time), ("donorRecords", .list(of: .object([])))]
        let schema = Schema.object(members.map { .init(name: $0, schema: $1, isRequired: true) })
        let success = ResponseDescription(status: 200, about: "A JSON file.", schema: schema.named("DonorData"))
        return Reply([success]) { response, _ in response }
    }
}

extension Platform {
    /// Returns a donor's export as a download, for both the route and the page.
    func exportDonor(_ id: DonorID, of organization: OrganizationID, for user: UserID) async throws -> Response {
        let export = try await donorData.export(id, of: organization, for: user)
        var text = ByteBuffer()
        JSON(["exportedAt": .init(export.at), "donorRecords": .list(export.rows)] as ExportValue).write(into: &text)
        return Response(
            status: .ok,
            headers: [
                .contentType: "application/json", .cacheControl: "no-store", .xContentTypeOptions: "nosniff",
                .contentDisposition: "attachment; filename=\"donor-\(id).json\"",
            ],
            body: ResponseBody(byteBuffer: text)
        )
    }
}
