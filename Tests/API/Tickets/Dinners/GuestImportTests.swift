import Domain
import HTTPTypes
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import APISiteServices
@testable import APITestSupport

@Suite struct GuestImportTests {
    private static let sample = "Name,Email,Table\n\"José Muñoz, 1ºA\",jose@example.org,1\nOla Høie,ola@example.org,\n"
    private static let guests = ["José Muñoz, 1ºA jose@example.org 1", "Ola Høie ola@example.org 0"]

    private static func changed(_ pairs: KeyValuePairs<String, String>) -> [UInt8] {
        Array(pairs.reduce(sample) { $0.replacing($1.key, with: $1.value) }.utf8)
    }

    private static let letters = "abcdefghijklmnopqrstuvwxyz"

    private static func list(of count: Int) -> [UInt8] {
        let lines = letters.prefix(count).map { "Ada \($0),\($0)@example.org,1\n" }
        return Array(("Name,Email,Table\n" + lines.joined()).utf8)
    }

    private static var workbook: SampleWorkbook {
        SampleWorkbook(
            SampleWorkbook.row("Guests"),
            SampleWorkbook.row("Name", "Email", "Table"),
            SampleWorkbook.row("José Muñoz, 1ºA", "jose@example.org", SampleWorkbook.number("1")),
            SampleWorkbook.row("Ola Høie", "ola@example.org")
        ).with { $0.sheets.insert((#"name="Notes""#, SampleWorkbook.row("Exported by", "Tess")), at: 0) }
    }

    @Test func aListGivesTheSameGuestsHoweverItIsSaved() async throws {
        let headings = "Name,Email,Table"
        let inTwoParts: KeyValuePairs = ["\"José ": "José,\"", "Ola ": "Ola,"]
        let files: [[UInt8]] = [
            Self.workbook.bytes,
            ("\u{FEFF}" + Self.sample).utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] },
            Self.changed([", ": "~", ",": ";", "~": ", ", "\n": "\r\n"]),
            Self.changed([", ": "~", ",": "\t", "~": ", "]),
            Self.changed(["Ola ": "Ola\t"]),
            Self.changed([headings: "Spring dinner,,\nExported on,2026-01-05\n\n" + headings]),
            Self.changed([headings: "Guest,Guest,Table\nName,Email,", "Ola": "Guest,Guest,Table\nOla"]),
            Self.changed([headings: "Guest name,Guest email,Table number", ",1\n": ",Table 1\n"]),
            Self.changed([headings: "Gast,E-Mail-Adresse,Tisch"]),
            Self.changed([headings: "Nom de l’invité,Courriel,Table"]),
            Self.changed([headings: "Nombre completo,Correo electrónico,Mesa"]),
        ]
        let parted = ["Name,Surname", "Vorname,Name", "First name,Last name", "Nombre,Apellidos"].map { names in
            Array(
                inTwoParts.reduce(Self.sample.replacing("Name", with: names)) { $0.replacing($1.key, with: $1.value) }
                    .utf8
            )
        }
        try await GuestImportScene.run { scene in
            // Windows-1252 has these letters where Unicode has them.
            let asked = try await scene.preview(Self.sample.unicodeScalars.map { UInt8($0.value) })
            expectNil(asked.confirmation)
            expectContains(asked.text, "José Muñoz, 1ºA, Ola Høie · Western European")
            let preview = try await scene.office.send(asked.form())
            let rows = try require(preview.rowsOfPreview)
            for file in files + parted {
                let other = try await scene.preview(file)
                expectEqual(other.rowsOfPreview, rows, "\(String(decoding: file, as: UTF8.self)): \(other.text)")
            }
            try await scene.expectNoGuests()

            expectContains(try await scene.office.confirm(preview).text, "Saved: 2 guests.")
            expectContains(try await scene.office.confirm(preview).text, "Saved: 0 guests.")
            try await expectEqual(scene.guests(), Self.guests)
            try await expectEqual(scene.dinner.base.mails(to: "ola@example.org").count, 1)
        }
    }

    @Test func whateverIsAmbiguousIsAskedAbout() async throws {
        let cases: [(file: String, answers: [String: String], names: [String])] = [
            (
                "Nimi;Posti\nAda Alder;a@example.org", ["headings": "1", "column0": "name", "column1": "email"],
                ["Ada Alder"]
            ),
            ("Ada Alder\nBo Birch", ["headings": "none"], ["Ada Alder", "Bo Birch"]),
            ("Name,Sukunimi\nAda,Alder", ["column1": "lastName"], ["Ada Alder"]),
            (
                "Name,Email,E-mail\nAda Alder,a@example.org,b@example.org", ["column1": "unused", "column2": "email"],
                ["Ada Alder"]
            ),
            ("Name,RSVP\nAda Alder,yes\nBo Birch,maybe", ["status1": "no"], ["Ada Alder"]),
            ("Name,RSVP,Role\nBo Birch,No,Guest\nAda Alder,Yes,Guest", ["column2": "unused"], ["Ada Alder"]),
            ("Name\nAda Alder\nTotal", ["labels": "no"], ["Ada Alder"]),
            ("Name,Status\nAda Alder,Going\nBo,declined\nCy,waitlist\nDi,Cancelled", [:], ["Ada Alder"]),
        ]
        try await GuestImportScene.run { scene in
            for (file, answers, names) in cases {
                var page = try await scene.preview(Array(file.utf8))
                expectEqual(page.confirmation == nil, !answers.isEmpty, "\(file): \(page.text)")
                for _ in 1...2 where page.confirmation == nil {
                    var form = try page.form()
                    for (field, value) in form.fields where value.isEmpty {
                        form.fields[field] = answers[String(field.prefix { $0 != "-" })] ?? ""
                    }
                    page = try await scene.office.send(form)
                }
                let added = page.rowsOfPreview?.map { String($0.prefix { $0 != "|" }) }
                expectEqual(added, names, "\(file): \(page.text)")
            }
            try await scene.expectNoGuests()
        }
    }

    @Test func anErrorInAnyLineAddsAndEmailsNobody() async throws {
        let first = "Name,Email,Table,Paddle\nOla Høie,ola@example.org,1,\n"
        let cases = [
            (first + "Bo Birch,,7,", "Line 3: the table must be"), (first + "Bo Birch,b@@x,,", "Line 3: the email"),
            (first + "Bo Birch,,,0", "Line 3: the paddle"), (first + ",b@example.org,,", "Line 3 has no name"),
            (first + String(repeating: "Bo Birch,,,\n", count: 24), "25 new guests, but only 24"),
        ]
        try await GuestImportScene.run { scene in
            for (file, error) in cases {
                let preview = try await scene.preview(Array(file.utf8))
                expectContains(preview.text, error)
                expectNil(preview.confirmation)
                expectContains(try await scene.office.send(preview.form(), ["confirm": "yes"]).text, error)
            }
            try await scene.expectNoGuests()
        }
    }

    @Test func aConfirmationSavesOnlyWhatItsPreviewShowed() async throws {
        try await GuestImportScene.run { scene in
            let form = try await scene.office.open(scene.path).form()
            let preview = try await scene.office.send(form, ["names": "Ola Høie", "type": scene.dinner.seat])
            let edited = ["names": "Ola Høie, ola@example.org", "confirm": try require(preview.confirmation)]
            expectContains(try await scene.office.send(preview.form(), edited).text, "The result has changed")
            try await scene.expectNoGuests()
        }
    }

    @Test func aShortListIsSavedWhollyOrNotAtAllWheneverTheTicketsSellOut() async throws {
        try await GuestImportScene.run { scene in
            let preview = try await scene.preview(Self.list(of: 5))
            let start = try await scene.dinner.base.server.platform.services.database.snapshot().timestamp
            var stops = 0
            for timestamp in 0... {
                let count = NIOLockedValueBox(0)
                let page = try await scene.confirm(preview, sellingTables: 2) {
                    count.withLockedValue { count in
                        count += 1
                        return count > timestamp
                    }
                }
                let added = try await scene.guests().count { $0.contains("@") }
                scene.backend.revert(to: start)
                if added == 5 { break }
                try requireComparison(added, ==, 0, "\(page.text)")
                if page.text.contains("These guests got no ticket: Ada a; Ada b;") { stops += 1 }
                expect(!page.text.contains("These guests got a ticket"))
            }
            expectComparison(stops, >, 0)
        }
    }

    @Test func aLongListThatSellsOutNamesWhoHasATicketAndCanBeCompleted() async throws {
        try await GuestImportScene.run { scene in
            // The first line has the name of the second, but no address. The organizer's quota is 20 emails.
            let file = String(decoding: Self.list(of: 18), as: UTF8.self).replacing("Table\n", with: "Table\nAda a,,\n")
            let preview = try await scene.preview(Array(file.utf8))
            let stopped = try await scene.confirm(preview, sellingTables: 1) { try await !scene.guests().isEmpty }
            expectContains(stopped.text, "These guests got a ticket: Ada a; Ada a; Ada b;")
            expectContains(stopped.text, "These guests got no ticket: Ada j; Ada k;")
            expect(!stopped.text.contains("Nothing is saved"))
            try await expectEqual(scene.guests().count { $0.hasPrefix("Ada") }, 10)

            try await scene.dinner.base.patch(
                scene.dinner.event,
                #"{"capacity": 40}"#,
                scene.dinner.base.organizer.accessToken
            )
            expectContains(try await scene.office.confirm(scene.office.send(stopped.form())).text, "Saved: 18 guests.")
            let letters = Self.letters.prefix(18)
            let expected = letters.map { "Ada \($0) \($0)@example.org 1" } + ["Ada a  0"]
            try await expectEqual(scene.guests().filter { $0.hasPrefix("Ada") }.sorted(), expected.sorted())
            for letter in letters {
                try await expectEqual(scene.dinner.base.mails(to: "\(letter)@example.org").count, 1, "\(letter)")
            }
            for lines in ["Ada a,a@example.org\nAda a,", "Ada a,\nAda a,a@example.org"] {
                let again = try await scene.preview(Array("Name,Email\n\(lines)".utf8))
                expectContains(again.text, "This changes 0 guests, adds 0, and emails 0 tickets.")
            }
        }
    }

    @Test func aDeclinedPlaceAtATableThatIsNotTransferableReturnsToItsHost() async throws {
        try await DinnerScene.run { scene in
            let host = try await scene.base.client.user("hugh")
            let place = try await scene.buy(scene.table, as: host.accessToken).tickets[1]
            let path = "/v1/tickets/\(place)"
            try await scene.must(.post, path + "/transfer", #"{"username": "cleo"}"#, as: host.accessToken)
            let body = #"{"kind": "ticket", "id": "\#(place)"}"#
            try await scene.must(.post, "/v1/users/me/invitations/decline", body, as: scene.clerk.accessToken)
            try await scene.must(.post, path + "/transfer", #"{"username": "cleo"}"#, as: host.accessToken)
        }
    }
}

/// A dinner with one table, and its organizer's browser.
private struct GuestImportScene: Sendable {
    let dinner: DinnerScene
    let office: Browser

    var path: String { "/organize/\(dinner.id)/guests/names" }
    var backend: ModelBackend { dinner.base.server.backend }

    static func run(_ script: @Sendable (GuestImportScene) async throws -> Void) async throws {
        try await DinnerScene.run { dinner in
            try await dinner.must(.post, dinner.event + "/tables", #"{"tables": [{"number": 1, "size": 10}]}"#)
            try await script(GuestImportScene(dinner: dinner, office: dinner.browser()))
        }
    }

    func preview(_ file: [UInt8]) async throws -> Browser.Window {
        try await office.send(office.open(path).form(), ["type": dinner.seat], file: file)
    }

    /// Confirms a preview. Tables are given away before the request's first timestamp at which `isDue` holds.
    func confirm(
        _ preview: Browser.Window,
        sellingTables count: Int,
        when isDue: @escaping @Sendable () async throws -> Bool
    ) async throws -> Browser.Window {
        let isSold = NIOLockedValueBox(false)
        let order = #"{"ticketTypeId": "\#(dinner.table)", "quantity": \#(count), "name": "Hugh", "payment": "free"}"#
        let sell: @Sendable () async -> Void = {
            let other = Task.detached {
                guard !isSold.withLockedValue({ $0 }), try await isDue() else { return }
                isSold.withLockedValue { $0 = true }
                _ = try await dinner.send(.post, dinner.event + "/staff-orders", order)
            }
            _ = await other.result
        }
        return try await ModelBackend.$beforeTimestamp.withValue(sell) { try await office.confirm(preview) }
    }

    func guests() async throws -> [String] {
        try await dinner.items(dinner.event + "/guests?limit=100").map {
            "\($0["name"].string ?? "") \($0["email"].string ?? "") \($0["table"].int ?? 0)"
        }
    }

    func expectNoGuests() async throws {
        try await expectEqual(guests(), [])
        try await expectEqual(dinner.base.mails(to: "ola@example.org"), [])
    }
}

extension Browser.Window {
    /// The value of the button that saves a preview of guests. Nil if the page has no such button.
    var confirmation: String? { html.firstMatch(of: #/name="confirm" value="([^"]+)"/#).map { String($0.1) } }

    /// The name and details of each guest who would get a free ticket. Nil unless the preview can be confirmed.
    fileprivate var rowsOfPreview: [String]? {
        let row = #/<b><bdi>([^<]*)</bdi></b> <small>Line \d+<bdi>([^<]*)</bdi></small> <small><bdi>Gets/#
        return confirmation == nil ? nil : html.matches(of: row).map { "\($0.1)|\($0.2)" }
    }
}

extension Browser {
    func confirm(_ preview: Window) async throws -> Window {
        try await send(preview.form(), ["confirm": require(preview.confirmation, "\(preview.text)")])
    }
}
