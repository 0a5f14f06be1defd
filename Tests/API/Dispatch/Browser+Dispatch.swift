import TestAssertions
import Testing

@testable import APITestSupport

extension DispatchScene {
    func browser(_ username: String, password: String? = nil) async throws -> Browser {
        try await Browser(client.client, username: username, password: password ?? "password of \(username)")
    }

    var scene: String { organization.replacing("/v1/organizations", with: "/dispatch") }

    /// Returns the page of an order that costs 15.00.
    func billPage() async throws -> String {
        String(try await finishedOrder(service()).dropFirst("/v1".count))
    }
}

extension Browser {
    /// Opens a page, and submits the form that has a step.
    func take(_ step: String, on path: String, _ typed: [String: String] = [:]) async throws -> Window {
        let page = try await open(path)
        let found = page.html.matches(of: #/<form([^>]*)>(.*?)</form>/#.dotMatchesNewlines())
            .first { $0.2.contains("name=\"step\" value=\"\(step)\"") }
        let form = try require(found.map { WebForm(head: String($0.1), body: String($0.2), on: path) }, "\(page.text)")
        return try await send(form, typed.merging(["step": step]) { $1 })
    }

    func follow(_ text: String, on page: Window) async throws -> Window {
        let link = page.html.matches(of: #/<a [^>]*href="([^"]*)"[^>]*>(.*?)</a>/#).first { $0.2.contains(text) }
        return try await open(Self.unescaped(String(try require(link?.1, "\(page.text)"))))
    }
}

extension Browser.Window {
    func shows(_ texts: String..., at location: SourceLocation = #_sourceLocation) {
        let shown = text
        for text in texts { expectContains(shown, text, "\(text)", sourceLocation: location) }
    }
}
