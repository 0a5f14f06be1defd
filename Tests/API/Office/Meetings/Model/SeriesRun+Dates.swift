import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

/// The steps in which the organizer changes dates.
extension SeriesRun {
    func changeDate(_ step: Step) async throws -> Bool {
        guard let index = pick(model.coming.filter { model.dates[$0].isCancelled == (step == .restoreDate) }) else {
            return false
        }
        var date = model.dates[index]
        let members: String
        switch step {
        case .moveDate:
            let start = WallTime(minutes: date.slot.day * 1_440).adding(days: number % 3, minutes: 420 + number)
            // A moved date may also go back to its usual time.
            date.ownStart = date.ownStart != nil && number.isMultiple(of: 2) ? nil : start
            date.answers = [:]
            members = #""start": "\#(date.start)""#
        case .editDate:
            date.ownLocation = marker("room")
            date.ownAgenda = marker("agenda")
            members = #""location": "\#(marker("room"))", "agenda": "\#(marker("agenda"))""#
        default:
            date.isCancelled.toggle()
            members = #""cancelled": \#(date.isCancelled)"#
        }
        try await send(.patch, date.part, "/occurrences/\(date.slot)", members)
        model.dates[index] = date
        return true
    }

    func addNotes(_ step: Step) async throws -> Bool {
        guard let index = pick(model.dates.indices.filter { !model.dates[$0].isCancelled }) else { return false }
        var date = model.dates[index]
        let members: String
        if step == .writeMinutes {
            date.minutes = marker("minutes")
            members = #""minutes": "\#(marker("minutes"))""#
        } else {
            let name = marker("file")
            let headers: HTTPFields = [.authorization: organizer.authorization, .contentType: "text/plain"]
            let upload = try await client.send(.post, "/v1/attachments?name=\(name).txt", headers, body: name)
            date.files.append((try TestAssertions.require(upload.json["id"].string), name))
            members = #""attachmentIds": \#(date.files.map(\.id))"#
        }
        try await send(.patch, date.part, "/occurrences/\(date.slot)", members)
        model.dates[index] = date
        return true
    }

    func editSeries() async throws -> Bool {
        guard let first = model.coming.first else { return false }
        let changesLength = number.isMultiple(of: 3)
        var members = #""agenda": "\#(marker("agenda"))""#
        if number.isMultiple(of: 2) { members += #", "location": "\#(marker("room"))""# }
        if changesLength { members += #", "durationMinutes": \#(60 + number)"# }
        try await send(.patch, model.dates[first].part, "?scope=series", members)
        for index in model.coming {
            model.dates[index].seriesAgenda = marker("agenda")
            if number.isMultiple(of: 2) { model.dates[index].seriesLocation = marker("room") }
            if changesLength {
                model.dates[index].duration = 60 + number
                model.dates[index].answers = [:]
            }
        }
        return true
    }

    func changeFollowing(_ step: Step) async throws -> Bool {
        guard let first = pick(step == .changeRule ? datesBeforeCancelledAndMoved : model.coming),
            let (members, change) = try await followingChange(step, from: first)
        else { return false }
        let date = model.dates[first]
        let reached = model.coming.filter {
            $0 >= first && (step != .editRestOfPart || model.dates[$0].part == date.part)
        }
        let path = "/occurrences/\(date.slot)/following" + (step == .editRestOfPart ? "?scope=part" : "")
        let id = try await send(.patch, date.part, path, members).json["id"].string
        try require(id == date.part, model.indices(of: date.part).first == first, "the part stays whole")
        model.split(at: first, into: try TestAssertions.require(id))
        for index in reached { change(&model.dates[index]) }
        return true
    }

    /// The coming dates from which a change reaches both a cancelled date and a moved one.
    private var datesBeforeCancelledAndMoved: [Int] {
        guard let cancelled = model.coming.last(where: { model.dates[$0].isCancelled }),
            let moved = model.coming.last(where: { !model.dates[$0].isCancelled && model.dates[$0].ownStart != nil })
        else { return [] }
        return model.coming.filter { $0 <= min(cancelled, moved) }
    }

    /// Returns the members of a request, and what they mean for each date that it reaches.
    private func followingChange(
        _ step: Step,
        from first: Int
    ) async throws -> (String, (inout SeriesModel.Date) -> Void)? {
        let slot = model.dates[first].slot
        switch step {
        case .moveTimeOfDay:
            let minutes = 600 + 5 * number
            func move(_ date: inout SeriesModel.Date) {
                date.slot = WallTime(minutes: date.slot.day * 1_440 + minutes)
                date.answers = [:]
            }
            return (#""start": "\#(WallTime(minutes: slot.day * 1_440 + minutes))""#, move)
        case .moveWeekday, .changeRule:
            let otherWeek = step == .changeRule ? rhythm.otherWeek(for: slot) : nil
            guard let start = otherWeek ?? pick(rhythm.otherWeekdays(for: slot)) else { return nil }
            func move(_ date: inout SeriesModel.Date) {
                let moved = rhythm.slot(date.slot, movedLike: start)
                if moved == date.slot { return }
                date.slot = moved
                date.answers = [:]
                date.answeredAlone = []
            }
            // A weekly rule takes its day from the start.
            if rhythm == .weekly { return (#""start": "\#(start)""#, move) }
            let end = try await ruleEnd(from: first)
            return (#""start": "\#(start)", "recurrence": "\#(rhythm.rule(from: start));\#(end)""#, move)
        default:
            let room = marker("room")
            return (#""location": "\#(room)""#, { $0.seriesLocation = room })
        }
    }

    /// Returns the end of a part's rule, as the form for one of its dates and the following has it.
    private func ruleEnd(from first: Int) async throws -> String {
        let part = model.dates[first].part
        let rule = try await client.send(.get, "/v1/meetings/" + part, as: organizer).json["recurrence"].string
        if let until = rule?.split(separator: ";").first(where: { $0.hasPrefix("UNTIL") }) { return String(until) }
        return "COUNT=\(model.indices(of: part).count { $0 >= first && !model.dates[$0].isDropped })"
    }

    /// Moves dates to another weekday two weeks or months later. No new date is then the same as a cancelled or moved
    /// one, so the request must name the first of those, and change nothing.
    func postponeInVain() async throws -> Bool {
        let exceptions = model.coming.filter { model.dates[$0].isCancelledOrMoved }
        guard let exception = pick(exceptions),
            let first = pick(
                model.coming.filter { $0 <= exception && model.dates[$0].part == model.dates[exception].part }
            ),
            let named = exceptions.first(where: { $0 >= first }),
            let start = pick(rhythm.otherWeekdays(for: rhythm.slot(after: rhythm.slot(after: model.dates[first].slot))))
        else { return false }
        let date = model.dates[first]
        let members = #""start": "\#(start)", "recurrence": "\#(rhythm.rule(from: start));COUNT=8""#
        let path = "/occurrences/\(date.slot)/following?scope=part"
        let detail = try await send(.patch, date.part, path, members, expecting: 409...409).json["detail"].string ?? ""
        try require(detail.hasPrefix(model.dates[named].slot.dayInWords), true, "the date in “\(detail)”")
        return true
    }

    func cancel(_ step: Step) async throws -> Bool {
        guard let index = pick(model.coming.suffix(3)) else { return false }
        if step == .cancelSeries {
            // The first part stands for the series, even if it is over.
            try await send(.post, model.dates[0].part, "/cancel?scope=series")
            model.cancel(model.openParts())
        } else {
            let date = model.dates[index]
            try await send(.delete, date.part, "/occurrences/\(date.slot)/following?scope=series")
            model.end(before: index)
        }
        return true
    }
}
