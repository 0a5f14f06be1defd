import TestAssertions
import Testing

@testable import APITestSupport

extension PageAccessScene {
    /// Performs the indented lines below a row of the ``PageMatrix``.
    mutating func prepare(_ row: PageMatrix.Row, with writes: WriteScene) async throws {
        var writes = writes
        for (name, user) in users { writes.variables[name + "Token"] = user.accessToken }
        var page: Browser.Window?
        for (index, step) in row.steps.enumerated() {
            switch step {
            case .write(let line):
                let write = WriteStep(line: filled(line), origin: "step-\(index + 1)")
                try await writes.perform(write, for: .organization)
                try await writes.site.advance(seconds: 0)
                for name in write.captures.keys { ids[name] = writes.variables[name] }
            case .open(let name, let address): page = try await open(address, as: name)
            case .send(let name, let form): page = try await send(form, as: name)
            case .find(let name, let pattern):
                let text = try "\(require(page).address) \(require(page).html)"
                let match = try text.firstMatch(of: Regex(pattern, as: (Substring, Substring).self))
                ids[name] = String(try require(match, "no \(pattern) in \(page?.text ?? "")").1)
            case .site, .success: break
            }
        }
    }

    private mutating func open(_ address: String, as name: String) async throws -> Browser.Window {
        let page = try await person(name).browser.open(filled(address))
        keepToken(of: name, from: page)
        return page
    }

    /// Types the fields into the first form of a page, and sends it.
    private mutating func send(_ form: PageMatrix.Row, as name: String) async throws -> Browser.Window {
        let page = try await open(form.address, as: name)
        let result = try await person(name).post(submissions(form, on: page)[0], to: filled(form.address))
        try requireComparison(result.status, ==, 200, "\(form.address): \(result.text)")
        keepToken(of: name, from: result)
        return result
    }

    /// A link or a form may sign the person in, which changes their CSRF token.
    private mutating func keepToken(of name: String, from page: Browser.Window) {
        guard let match = page.html.firstMatch(of: #/name="token" value="([^"]+)"/#) else { return }
        people[name]?.token = String(match.1)
    }
}
