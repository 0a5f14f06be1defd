package import APIRequestHandling
import HTTPTypes
import Hummingbird
import NIOCore

struct AttachmentRoutes: SimpleRouteGroup {
    static let title = "Attachments"
    static let about = """
        Upload a file first, then list its id in `attachmentIds` of a meeting or a support message. A file can be \
        attached once, by its uploader. Files that are not attached are deleted after a day.
        """
    static let problems = [tooManyFiles]

    private static let tooManyFiles = ProblemKind("too-many-files", 409, "Too many files are not attached to anything.")
    private static let name = QueryParameter(
        "name",
        .text(1...AttachmentLimits.nameCharacters),
        "The file's name. Required."
    )

    let platform: Platform
    private var attachments: Attachments { platform.attachments }

    var routes: [Route] { [upload, download] }

    private var upload: Route {
        let body = Operation.BodyDescription(bytesLimit: attachments.bytesLimit, mediaType: FileUpload.unknownMediaType)
        {
            (.string(), .string("@agenda.pdf"))
        }
        return Route(
            .uploadFile,
            "Uploads a file.",
            details: """
                The body is the file itself, not a form, and `Content-Type` is its media type. The setting \
                `attachments.bytes` limits its size. A user can have \(AttachmentLimits.unbound) files that are not \
                attached yet.
                """,
            for: .users,
            key: .optional,
            query: [Self.name.description],
            largeBody: body,
            bytesLimit: bytesLimit,
            reply: .recorded(AttachmentSchemas.file),
            problems: [Self.tooManyFiles, .storageQuotaExceeded]
        ) { call in
            let name = try call.parameter(Self.name) ?? ""
            let file = FileUpload(name: name, mediaType: call.request.mediaType, content: call.body.bytes[...])
            let key = call.key.map {
                RequestKey(caller: $0.caller, route: $0.route, key: $0.key, fingerprint: file.fingerprint)
            }
            return try await attachments.upload(file, by: call.user(), once: key, answer: AttachmentSchemas.created)
        }
    }

    @Sendable private func bytesLimit(_ call: Call<Void>) throws -> Int {
        guard try call.parameter(Self.name) != nil else { throw Problem.invalid(parameter: "name", "is required") }
        guard call.request.mediaType != "multipart/form-data" else {
            throw Problem.mediaType(mustBe: "the file's own media type")
        }
        return attachments.bytesLimit
    }

    private var download: Route {
        Route(
            .get("/v1/attachments/{attachment}"),
            "Downloads a file.",
            details: """
                For the organizers and attendees of the meeting, or the readers of the message, that has the file. \
                Until it is attached, for its uploader.
                """,
            for: .users(foreign: 404),
            reply: Reply<FileDownload>(
                [ResponseDescription(status: 200, about: "The file.", schema: .string(), mediaType: "*/*")]
            ) { download, context in
                try download.response(to: context.request, in: context.budget)
            }
        ) { call in
            try await platform.download(call.id("attachment"), for: call.actor())
        }
    }
}

package enum AttachmentSchemas {
    /// The rule for `attachmentIds`.
    package static var ids: ListRule<IdentifierRule<AttachmentID>> {
        .list(of: IdentifierRule<AttachmentID>(), 0...AttachmentLimits.perOwner, unit: "files")
    }

    package static let file = ResponseSchema<AttachedFile>(
        "Attachment",
        [
            .id("id") { $0.id },
            .text("name") { $0.name },
            .text("mediaType") { $0.mediaType },
            .integer("bytes") { Int64($0.bytes) },
        ]
    )

    package static func created(_ attached: AttachedFile) -> RecordedResponse {
        file.recorded(attached, location: "/v1/attachments/\(attached.id)")
    }
}

extension FileUpload {
    /// A digest of the name, the media type and the content.
    package var fingerprint: [UInt8] {
        let all = content.withUnsafeBytes { SHA256Digest.of($0) } + Array("\(mediaType) \(name)".utf8)
        return all.withUnsafeBytes { SHA256Digest.of($0) }
    }
}

extension Endpoint {
    package static let uploadFile = Endpoint.post("/v1/attachments")
}

extension AttachmentsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [AttachmentRoutes.self]
}

extension AttachmentsCapability: StoredResponseProvider {
    /// The response only describes the file that the caller has sent, and the usual check would download it.
    package static let storedResponseRules = [StoredResponseRule(AttachmentSchemas.file.schema) { _ in .own }]
}

extension Platform {
    package var attachments: Attachments { registry[Attachments.self] }

    package func download(_ id: AttachmentID, for actor: Actor) async throws -> FileDownload {
        try await attachments.open(id, for: actor, registry)
    }
}
