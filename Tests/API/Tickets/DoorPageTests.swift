import Domain
import HTTPTypes
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport
@testable import DomainTickets

@Suite struct DoorPageTests {
    /// Provides the organizer's browser and the code of an issued ticket.
    private static func open(
        _ script: @Sendable (TicketScene, _ staff: Browser, _ code: String) async throws -> Void
    ) async throws {
        try await TicketScene.run(price: 0) { scene, browser in
            try await browser.signUp("ada")
            _ = try await browser.send(browser.open("/events/\(scene.event)").form())
            let page = try await browser.open("/me/tickets")
            let code = try require(page.html.firstMatch(of: #/<code>([^<]+)</code>/#)?.1)
            let staff = Browser(scene.client.client)
            let gate = ["username": "organizer", "password": scene.organizer.password]
            _ = try await staff.send(staff.open("/sign-in").form(), gate)
            try await script(scene, staff, String(code))
        }
    }

    @Test func aTypedCodeShowsTheScanResult() async throws {
        try await Self.open { scene, staff, code in
            let form = try await staff.open("/events/\(scene.event)/door").form()
            let typed = ["code": " \(code) ", "gate": "North gate"]
            // A repeated scan has the same result.
            for _ in 0..<2 {
                let verdict = try await staff.send(form, typed)
                expectContains(verdict.text, "Come in")
                expectContains(verdict.text, "Ada, Runner Next")
            }
            let next = try await staff.open("/events/\(scene.event)/door?gate=North%20gate")
            try expectEqual(next.form().fields["gate"], "North gate")
            let again = try await staff.send(next.form(), typed)
            expectContains(again.text, "Already in Scanned at")
            expectContains(again.text, "“North gate”")
            let other = try await staff.send(staff.open("/events/\(scene.event)/door").form(), ["code": "rubbish"])
            expectContains(other.text, "No ticket")
        }
    }

    @Test func aGenuineTicketThatIsMissingWasSoldAfterTheBackup() async throws {
        try await Self.open { scene, staff, code in
            let signed = try require(TicketCode.read(code)).code
            scene.server.backend.damage(TicketKeys.ticket(signed.ticket, of: signed.event).bytes, nil)
            let verdict = try await staff.send(staff.open("/events/\(scene.event)/door").form(), ["code": code])
            expectContains(verdict.text, "Sold after the backup")
            let body = #"{"code": "\#(code)", "gate": "North", "nonce": "1"}"#
            let scan = try await scene.client.send(.post, "/v1/check-ins", as: scene.organizer, body: body)
            expectEqual(scan.json["result"].string, "unknown")
            expectContains(scan.text, #""soldAfterBackup":true"#)
        }
    }

    @Test func thePageDownloadsAListAndUploadsScansLater() async throws {
        try await Self.open { scene, staff, code in
            let form = try await staff.open("/events/\(scene.event)/door").form()
            let list = ReadJSON(Array(try await staff.open("/events/\(scene.event)/door/list").html.utf8))
            expectEqual(list["publicKey"].string?.utf8.count, 43)
            expectEqual(list["next"], .null)
            let ticket = try require(list["items"].array?.first?.array)
            expectEqual(ticket[1], .int(1))
            expectEqual(ticket[2], .string("valid"))
            var scans = form
            scans.fields = [
                "token": form.fields["token"] ?? "", "code": code, "gate": "North", "nonce": "1",
                "scannedAt": "2027-01-15T08:00:00Z",
            ]
            let address = "/events/\(scene.event)/door/scans"
            let first = ReadJSON(Array(try await staff.send(scans.sent(to: address)).html.utf8))
            expectEqual(first["result"], .string("valid"))
            expectEqual(first["type"], .string("Runner"))
            expectEqual(ReadJSON(Array(try await staff.send(scans.sent(to: address)).html.utf8)), first)
            scans.fields["nonce"] = "2"
            let second = ReadJSON(Array(try await staff.send(scans.sent(to: address)).html.utf8))
            expectEqual(second["result"], .string("already-redeemed"))
            expectEqual(second["gate"], .string("North"))
            let flagged = try await staff.open("/events/\(scene.event)/door/flagged")
            expectContains(flagged.text, "Did the guest step out for a moment?")
            scans.fields["token"] = "forged"
            try await expectEqual(staff.send(scans.sent(to: address)).status, 403)
        }
    }

    @Test func theServiceWorkerIsScopedToItsDoor() async throws {
        try await Self.open { scene, staff, _ in
            let worker = try await staff.open("/events/\(scene.event)/door/worker.js")
            let scope = try require(HTTPField.Name("Service-Worker-Allowed"))
            expectEqual(worker.headers[scope], "/events/\(scene.event)/door")
            expectContains(worker.html, "respondWith")
        }
    }
}
