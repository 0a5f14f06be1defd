import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainMeetings

/// Lists the dates of a series.
struct DateListPages: MeetingPageGroup {
    private static let pageSize = 25

    let platform: Platform

    var routes: [PageRoute] { shared("/dates", show: show) }

    private struct Row: Sendable {
        let address: String
        let when: String
        let notes: [String]
        let label: MeetingLabel?
    }

    private struct View: Sendable {
        let head: MeetingHead
        let zone: String
        /// Whether the visitor followed a link to a date that the series no longer has.
        let isMissing: Bool
        let rows: [Row]
        /// Whether dates that are over were left out.
        let hasEarlier: Bool
        let more: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let series = try await visit(call)
        let showsAll = call.query["all"] != nil || series.next.isOver || series.next.occurrence.isCancelled
        let resumed = call.query["from"].flatMap { Instant(rfc3339: $0) }
        let dates = series.dates(from: resumed ?? (showsAll ? nil : series.now), limit: Self.pageSize + 1)
        let rows = dates.prefix(Self.pageSize).map { date in
            let zone = date.part.zone == series.current.zone ? nil : date.part.zone
            let notes = date.occurrence.hasNotes && date.part.isOrganizer ? "Has notes or files" : nil
            return Row(
                address: date.address,
                when: date.when,
                notes: [zone, date.movedFrom, notes].compactMap(\.self),
                label: date.occurrence.isCancelled ? MeetingLabel(tr("Cancelled"), tone: "bad") : date.answer
            )
        }
        let view = View(
            head: MeetingHead(series, call),
            zone: series.current.zone,
            isMissing: call.query["missing"] != nil,
            rows: rows,
            hasEarlier: !showsAll && series.dates(limit: 1).first?.isOver == true,
            more: dates.dropFirst(Self.pageSize).first.map {
                "\(series.current.base)/dates?from=\($0.occurrence.startsAt)"
            }
        )
        return .page("meeting-dates", view, title: "\(series.name): " + tr("Dates"))
    }
}
