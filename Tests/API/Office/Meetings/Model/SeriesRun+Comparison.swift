@testable import APITestSupport

extension SeriesRun {
    static func uid(of part: String) -> String { "meeting-\(part)@gala" }

    // MARK: Calendars

    func compareCalendar(of guest: String) async throws {
        let updated = try await readMail(of: guest)
        let messages = mailboxes[guest]?.calendar.messages ?? [:]
        try require(Set(messages.keys).subtracting(model.parts.keys.map(Self.uid)), [], "unknown events")
        for (id, part) in model.parts {
            let subject = "part \(id) in the calendar of \(guest)"
            let dates = model.dates.filter { $0.part == id && !$0.isCancelled && part.calendars.contains(guest) }
            let found = try messages[Self.uid(of: id)]?.instances() ?? []
            let entries = dates.map {
                GuestCalendar.Entry(start: $0.start, minutes: $0.duration, location: $0.location, agenda: $0.agenda)
            }
            try require(found.map(\.recurrenceID), dates.map(\.slot), subject)
            try require(found.map(\.entry), entries, subject)
            // A guest's own answer causes no mail, so only the next update has it.
            guard updated.contains(Self.uid(of: id)) else { continue }
            let statuses = dates.map { $0.answers[guest]?.participationStatus ?? "NEEDS-ACTION" }
            try require(found.map(\.status), statuses, subject)
        }
    }

    /// Gives the calendar the new mails and a late copy of an earlier one. Returns the `UID`s in the new ones.
    private func readMail(of guest: String) async throws -> Set<String> {
        var mailbox = mailboxes[guest] ?? Mailbox()
        let late = pick(mailbox.received)
        var updated: Set<String> = []
        for mail in try await site.mails(to: guest).dropFirst(mailbox.readCount) {
            mailbox.readCount += 1
            guard let message = try SchedulingMessage(mail: mail.text) else { continue }
            try mailbox.calendar.receive(message)
            mailbox.received.append(message)
            updated.insert(message.uid)
            if mail.kind == "meeting-invited",
                let part = model.parts.keys.first(where: { Self.uid(of: $0) == message.uid })
            {
                mailbox.links[part] = "/rsvps/" + mail.token(after: "/rsvps/")
            }
        }
        if let late { try mailbox.calendar.receive(late) }
        // Mails of one step arrive in any order, which must not change what a seed picks.
        mailbox.received.sort { ($0.stamp, $0.uid) < ($1.stamp, $1.uid) }
        mailboxes[guest] = mailbox
        return updated
    }

    // MARK: Pages

    func compareAllPages() async throws {
        try await comparePages(of: nil)
        for guest in Self.guests { try await comparePages(of: guest) }
    }

    /// - Parameter guest: Nil for the organizer.
    func comparePages(of guest: String?) async throws {
        var browser = organizersBrowser
        var base = "/meetings/" + (pick(model.dates)?.part ?? "")
        if let guest {
            browser = Browser(client.client)
            for (part, link) in mailboxes[guest]?.links ?? [:] where !model.isInvited(guest, to: part) {
                try require(try await browser.open(link).status, 404, "a withdrawn link of \(guest)")
            }
            guard let link = pickLink(of: guest) else { return }
            base = link
        }
        var days: [Int] = []
        for date in model.dates {
            let subject = "the page of \(date.slot) for \(guest ?? "the organizer")"
            let page = DatePage(try await browser.open("\(base)/dates/\(date.slot)").html)
            if let guest, !model.isInvited(guest, to: date.part) {
                try require(page.start, nil, subject)
                try require(page.markers.intersection(date.notes), [], subject)
                continue
            }
            days.append(date.slot.day)
            try compare(page, with: date, for: guest, subject)
            var contents: [String] = []
            for link in page.fileLinks { contents.append(try await browser.open(link).html) }
            try require(contents, date.files.map(\.name), "the files on " + subject)
        }
        let list = DatePage(try await browser.open(base + "/dates?all=1").html)
        try require(list.listedDays, days, "the list of dates for \(guest ?? "the organizer")")
    }

    private func compare(_ page: DatePage, with date: SeriesModel.Date, for guest: String?, _ subject: String) throws {
        try require(page.isCancelled, date.isCancelled, "the cancellation on " + subject)
        try require(page.markers.intersection(date.notes), Set(date.notes), subject)
        if date.isCancelled { return }
        try require(page.start, date.start, subject)
        try require(page.end, date.start.adding(minutes: date.duration), subject)
        try require(page.markers, Set(date.notes + [date.location, date.agenda].compactMap(\.self)), subject)
        if let guest {
            try require(page.answer, date.answers[guest]?.label ?? "No answer", subject)
        } else {
            try require(page.tally, tally(of: date), subject)
        }
    }

    private func tally(of date: SeriesModel.Date) -> String {
        let invited = Self.guests.filter { model.isInvited($0, to: date.part) && !date.latecomers.contains($0) }
        if invited.isEmpty { return "Nobody is invited yet" }
        let counts = SeriesModel.Answer.allCases.map { answer in
            "\(invited.count { date.answers[$0] == answer }) \(answer.label.lowercased()), "
        }
        return counts.joined() + "\(invited.count { date.answers[$0] == nil }) without an answer"
    }
}
