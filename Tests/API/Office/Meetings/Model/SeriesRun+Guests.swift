import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

/// The steps in which guests come, go and answer.
extension SeriesRun {
    func invite(_ step: Step) async throws -> Bool {
        guard let index = step == .invite ? model.coming.first : pick(model.coming) else { return false }
        let part = model.dates[index].part
        guard let guest = pick(Self.guests.filter { !model.isInvited($0, to: part) }) else { return false }
        let members = #""attendees": [{"email": "\#(guest)", "name": "Guest"}]"#
        try await send(.post, part, step == .invite ? "/attendees" : "/attendees?scope=part", members)
        model.invite(guest, to: step == .invite ? model.openParts(from: index) : [part])
        return true
    }

    func remove(_ step: Step) async throws -> Bool {
        guard let (index, guest) = pickInvitation(among: Array(model.dates.indices)) else { return false }
        let part = model.dates[index].part
        let attendees = try await client.send(.get, "/v1/meetings/\(part)/attendees", as: organizer).json["items"].array
        let id = try TestAssertions.require(attendees?.first { $0["email"].string == guest }?["id"].string)
        note(guest)
        try await send(.delete, part, "/attendees/" + id + (step == .remove ? "" : "?scope=part"))
        model.remove(guest, from: step == .remove ? Array(model.parts.keys) : [part])
        return true
    }

    func answer(_ step: Step) async throws -> Bool {
        guard let (index, guest) = pickInvitation(among: model.coming.filter { !model.dates[$0].isCancelled }),
            let answer = pick(SeriesModel.Answer.allCases)
        else { return false }
        let date = model.dates[index]
        note("\(guest): \(answer) on \(date.slot)")
        switch step {
        case .answerDateByLink:
            try await submit(["answer": answer.rawValue], on: date, as: guest)
            model.answer(answer, by: guest, on: index)
        case .answerAllByLink:
            try await submit(["answer": answer.rawValue, "dates": "all"], on: date, as: guest)
            model.answer(answer, by: guest, forAllOf: model.openParts())
            model.dates[index].answers[guest] = answer
        case .answerDateByMail:
            try await reply(answer, to: date.part, for: date.slot, as: guest)
            model.answer(answer, by: guest, on: index)
        default:
            try await reply(answer, to: date.part, for: nil, as: guest)
            model.answer(answer, by: guest, forAllOf: [date.part])
        }
        return true
    }

    /// Returns one of the guest's valid links. Each leads to all of their dates.
    func pickLink(of guest: String) -> String? {
        pick(model.dates.map(\.part).filter { model.isInvited(guest, to: $0) }).flatMap { mailboxes[guest]?.links[$0] }
    }

    private func pickInvitation(among indices: [Int]) -> (index: Int, guest: String)? {
        let all = indices.flatMap { index in Self.guests.map { (index: index, guest: $0) } }
        return pick(all.filter { model.isInvited($0.guest, to: model.dates[$0.index].part) })
    }

    private func submit(_ fields: [String: String], on date: SeriesModel.Date, as guest: String) async throws {
        let browser = Browser(client.client)
        let page = try await browser.open((pickLink(of: guest) ?? "") + "/dates/\(date.slot)")
        let form = try page.form()
        try require(try await browser.send(form, fields).status, 200, "the status of an answer")
    }

    private func reply(
        _ answer: SeriesModel.Answer,
        to part: String,
        for slot: WallTime?,
        as guest: String
    ) async throws {
        let invitation = try TestAssertions.require(mailboxes[guest]?.calendar.messages[Self.uid(of: part)])
        let stamp = WallTime("2025-01-01T00:00").adding(minutes: number)
        try await client.deliverReply(invitation.reply(answer.participationStatus, for: slot, at: stamp))
    }
}

extension SeriesModel.Answer {
    var participationStatus: String {
        switch self {
        case .accepted: "ACCEPTED"
        case .maybe: "TENTATIVE"
        case .rejected: "DECLINED"
        }
    }

    var label: String {
        switch self {
        case .accepted: "Coming"
        case .maybe: "Maybe"
        case .rejected: "Not coming"
        }
    }
}
