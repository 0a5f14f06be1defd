import DomainHarness
import Foundation
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework
@testable import APITestSupport

/// Every form that edits a record which several people can change. See ``FormList``.
@Suite struct SharedFormTests {
    @Test func everyFormMergesOrIsExempt() async throws {
        // A server installs the features, and with them their templates.
        _ = try await TestServer()
        let list = try FormList()
        let differences = list.differences(from: BuiltInFiles.all)
        expectEqual(differences, [], "update Tests/Support/PageAccess/forms.txt")
        let added = ["Templates/raffle.mustache": #"<form method="post"><input name="prize"></form>"#]
        expectContains(list.differences(from: added), "raffle has a form that is not listed")
    }

    @Test func everyFormKeepsAChangeThatWasMadeElsewhere() async throws {
        let server = try await TestServer(.unthrottled, sandbox: SandboxWorld(), hasMail: true)
        try await server.test { client async throws in
            var scene = try await PageAccessScene(server, client)
            for step in try FormList().steps {
                switch step {
                case .request(let request): try await scene.run(request)
                case .edit(let edit):
                    do { try await Self.check(edit, scene) } catch { Issue.record(error, "\(edit.address)") }
                }
            }
        }
    }

    private static func check(_ edit: FormList.Edit, _ scene: PageAccessScene) async throws {
        let browser = try scene.person(edit.user).browser
        let address = scene.filled(edit.address)
        let field = scene.filled(edit.field)
        let theirs = scene.filled(edit.theirs)
        let fields = URLText.fields(scene.filled(edit.mine))
        let mine = fields.filter { !$0.key.hasPrefix("!") }
        let button = fields.first { $0.key.hasPrefix("!") }
        func save(_ form: Browser.WebForm, _ typed: [String: String], status: Int) async throws -> Browser.Window {
            var typed = typed
            if let button { typed[String(button.key.dropFirst())] = button.value }
            var page = try await browser.send(form, typed)
            if page.html.contains("name=\"step\" value=\"confirm\"") {
                page = try await browser.send(page.editForm(), ["step": "confirm"])
            }
            if page.status != status { Issue.record("\(edit.address), \(typed): \(page.status) \(page.text)") }
            return page
        }

        let opened = try await browser.open(address).editForm()
        let untouched = Form(for: .nobody, opened.fields)
        let altered = untouched.baseline?.digests.keys.filter(untouched.isChanged)
        expectEqual(altered, [], "\(edit.address) does not send these stored values back")

        let other = try await browser.open(scene.filled(edit.otherAddress ?? edit.address)).editForm()
        _ = try await save(other, [field: theirs], status: 200)

        let conflict = try await save(opened, [field: edit.rival], status: 409)
        let showsTheirs = conflict.html.contains("saved-text\">\(theirs)<")
        let kept = try conflict.editForm().fields[field]
        expect(showsTheirs, "\(edit.address) does not show both texts")
        expectEqual(kept, edit.rival, "\(edit.address) does not show both texts")

        let saved = try await save(opened, mine, status: 200)
        var missing = mine.merging([field: theirs]) { $1 }
        if edit.otherAddress == nil {
            let stored = try await browser.open(address).editForm().fields
            missing = missing.filter { stored[$0.key] != $0.value }
        } else {
            // The record has a new address.
            missing = missing.filter { !saved.html.contains($0.value) }
        }
        expectEqual(missing, [:], "\(edit.address) has lost these changes")
    }
}

extension Browser.Window {
    /// Returns the form that has a baseline.
    func editForm() throws -> Browser.WebForm {
        let forms = html.components(separatedBy: "<form").dropFirst().map { $0.components(separatedBy: "</form>")[0] }
        let found = forms.first { $0.contains("name=\"baseline\"") }
        let body = try require(found, "no edit form at \(address): \(text)")
        return Browser.WebForm(head: String(body.prefix { $0 != ">" }), body: body, on: address)
    }
}
