import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird

/// Serves the suggestions that `page.js` shows for an input with `data-donors`.
struct DonorSuggestionPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [PageRoute("/organizations/{organization}/donor-suggestions", for: .users, show: show)]
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let donors = try await platform.donorDirectory.suggestions(
            matching: TextSearch(call.query["q"] ?? ""),
            of: call.id("organization"),
            for: call.user()
        )
        let items = zip(donors, donors.distinctLabels).map { donor, label in
            JSON.object([
                ("id", .string(donor.id.description)), ("name", .string(donor.details.name)), ("label", .string(label)),
                ("email", donor.details.email.map { .string($0) } ?? .null),
            ])
        }
        let headers: HTTPFields = [.contentType: "application/json", .cacheControl: "no-store", .noSniff: "nosniff"]
        return .other(Response(status: .ok, headers: headers, body: .init(byteBuffer: JSON.array(items).text)))
    }
}

extension [Donor] {
    /// Each donor's name with a detail that distinguishes namesakes. No label is a bare name, so that a name that staff
    /// are typing never equals a suggestion.
    var distinctLabels: [String] {
        let labels = map { donor in
            let postal = donor.details.address?.split(whereSeparator: \.isNewline).joined(separator: ", ")
            return "\(donor.details.name) (\(donor.details.email ?? postal ?? "no address"))"
        }
        return zip(self, labels).map { donor, label in
            labels.count(where: { $0 == label }) == 1 ? label : "\(label), no. \(donor.id)"
        }
    }
}
