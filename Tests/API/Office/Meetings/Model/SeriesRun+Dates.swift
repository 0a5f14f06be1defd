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
            (date.ownLocation, date.ownAgenda) = (marker("room"), marker("agenda"))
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
            date.files.append((try #require(upload.json["id"].string), name))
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
            if changesLength { (model.dates[index].duration, model.dates[index].answers) = (60 + number, [:]) }
        }
        return true
    }

    func changeFollowing(_ step: Step) async throws -> Bool {
        guard let first = pick(model.coming),
            let (members, change) = followingChange(step, from: model.dates[first].slot)
        else { return false }
        let date = model.dates[first]
        let reached = model.coming.filter {
            $0 >= first && (step != .editRestOfPart || model.dates[$0].part == date.part)
        }
        let path = "/occurrences/\(date.slot)/following" + (step == .editRestOfPart ? "" : "?scope=series")
        let id = try await send(.patch, date.part, path, members).json["id"].string
        try require(id == date.part, model.indices(of: date.part).first == first, "the part stays whole")
        model.split(at: first, into: try #require(id))
        for index in reached { change(&model.dates[index]) }
        return true
    }

    /// Returns the members of a request, and what they mean for each date that it reaches.
    private func followingChange(_ step: Step, from slot: WallTime) -> (String, (inout SeriesModel.Date) -> Void)? {
        switch step {
        case .moveTimeOfDay:
            let minutes = 600 + 5 * number
            func move(_ date: inout SeriesModel.Date) {
                (date.slot, date.answers) = (WallTime(minutes: date.slot.day * 1_440 + minutes), [:])
            }
            return (#""start": "\#(WallTime(minutes: slot.day * 1_440 + minutes))""#, move)
        case .moveWeekday:
            let shifts = [-1, 1].filter { ["MO", "TU", "WE", "TH"].contains(slot.adding(days: $0).weekday) }
            guard let days = pick(shifts) else { return nil }
            let start = slot.adding(days: days)
            func move(_ date: inout SeriesModel.Date) {
                let shift = (-3...3).first { date.slot.adding(days: $0).weekday == start.weekday } ?? 0
                if shift == 0 { return }
                date.slot = date.slot.adding(days: shift)
                (date.ownStart, date.answers, date.answeredAlone) = (nil, [:], [])
            }
            return (#""start": "\#(start)""#, move)
        default:
            let room = marker("room")
            return (#""location": "\#(room)""#, { $0.seriesLocation = room })
        }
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
