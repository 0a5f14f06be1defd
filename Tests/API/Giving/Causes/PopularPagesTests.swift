import HTTPTypes
import NIOCore
import Testing

@testable import APIGiving

@Suite struct PopularPagesTests {
    private let pages = PopularPages()
    private let rendering = PopularPages.Rendering(
        ByteBuffer(string: "<a>1234<b>1234<c>xy"),
        [:],
        attempt: "1234",
        nonce: "xy"
    )

    private func outcome(_ key: String, second: Int64) -> String {
        switch pages.decide(key, second: second) {
        case .render: "render"
        case .renderAndKeep: "keep"
        case .reuse(let rendering): String(buffer: rendering.text(attempt: "new", nonce: "own"))
        }
    }

    @Test func aPageInSteadyDemandIsSharedUntilAQuietSecond() {
        let seconds = Int64(PopularPages.steadySeconds)
        for second in 0..<seconds {
            for _ in 0..<3 { #expect(outcome("a", second: second) == "render") }
        }
        #expect(outcome("a", second: seconds) == "keep")
        #expect(outcome("a", second: seconds + 1) == "render")
    }

    @Test func onlyABusyPageIsSharedAndNeverPastItsSecond() {
        for _ in 1..<PopularPages.threshold { #expect(outcome("a", second: 5) == "render") }
        #expect(outcome("a", second: 5) == "keep")
        pages.keep(rendering, for: "a", second: 5)
        #expect(outcome("a", second: 5) == "<a>new<b>new<c>own")
        #expect(outcome("b", second: 5) == "render")

        #expect(outcome("a", second: 6) == "keep")
        pages.keep(rendering, for: "a", second: 5)
        #expect(outcome("a", second: 6) == "keep")
        #expect(outcome("a", second: 7) == "render")
    }
}
