import APIRequestHandling
import Hummingbird
import KVService
import KVStore

/// A page of a watch. Its text is generated while it is sent, from the copy of the events that all watchers share.
struct WatchResponse: Sendable {
    private let view: NamespaceView
    private let shared: SharedCommits
    private let next: WatchCursor

    /// - Parameter page: In a namespace with key metadata, each value still begins with its envelope, which holds that
    ///   metadata. The envelope is skipped when the text is written, because removing it earlier would copy the value.
    init(_ page: WatchPage, of view: NamespaceView) throws {
        self.view = view
        shared = try view.shares.share(page.commits)
        next = page.next
    }

    /// The body of a long poll.
    var body: ResponseBody {
        .json(holding: shared) {
            let items = shared.commits.enumerated().lazy.flatMap { index, commit in
                pieces(of: commit, after: index == 0 ? "" : ",", before: "")
            }
            let start: [JSONPiece] = [.markup("{\"items\":[")]
            let end: [JSONPiece] = [.text(.string("\(next)"), after: "],\"nextCursor\":"), .markup("}")]
            return AnySequence([AnySequence(start), AnySequence(items), AnySequence(end)].joined())
        }
    }

    /// A server-sent event for each commit. The sequence keeps their memory reserved.
    var events: some Sequence<JSONPiece> {
        shared.commits.lazy.flatMap { commit in
            pieces(of: commit, after: "id: \(view.cursor(at: commit.timestamp))\nevent: commit\ndata: ", before: "\n\n")
        }
    }

    private func pieces(
        of commit: WatchPage.Commit,
        after start: String,
        before end: String
    ) -> some Sequence<JSONPiece> {
        commit.events.enumerated().lazy.flatMap { index, event -> [JSONPiece] in
            var pieces: [JSONPiece] = [
                .markup(index == 0 ? start + #"{"timestamp":"\#(commit.timestamp)","events":["# : ","),
                .markup(event.entry == nil ? #"{"type":"delete","# : #"{"type":"put","#),
            ]
            let envelopeBytes = view.namespace.hasKeyMetadata ? KeyRecord.envelopeBytes : 0
            pieces += JSONPiece.members(
                key: event.key,
                value: event.entry.map { VersionedValue($0).bytes.dropFirst(envelopeBytes) },
                version: event.entry?.version.description,
                isCounter: event.entry?.isCounter == true
            )
            pieces.append(.markup(index == commit.events.count - 1 ? "}]}" + end : "}"))
            return pieces
        }
    }
}
