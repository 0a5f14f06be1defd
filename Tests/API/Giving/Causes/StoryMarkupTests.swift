import Raft
import TestAssertions
import Testing

@testable import APIGiving

@Suite struct StoryMarkupTests {
    private static func plain(_ story: String) -> String {
        StoryMarkup.html(story).replacing(" dir=\"auto\"", with: "").replacing(
            " rel=\"nofollow ugc noopener\"",
            with: ""
        )
    }

    @Test(arguments: [
        ("### A\n#### B\none\n*two*", "<h2>A</h2><h3>B</h3><p>one<br><em>two</em></p>"),
        ("- a\n- **b**\n\n3. c", "<ul><li>a</li><li><strong>b</strong></li></ul><ol start=\"3\"><li>c</li></ol>"),
        ("<script>x</script>", "<p>&lt;script&gt;x&lt;/script&gt;</p>"),
        ("[a](javascript:alert(1)) [b](//example.org) <b>", "<p>a b &lt;b&gt;</p>"),
        ("![a](https://example.org/ü\"x)", "<p><a href=\"https://example.org/%C3%BC%22x\">a</a></p>"),
        ("See https://example.org/a.", "<p>See <a href=\"https://example.org/a\">https://example.org/a</a>.</p>"),
        ("[https://a.example](www.b.example)", "<p><a href=\"https://www.b.example\">https://a.example</a></p>"),
    ])
    func markdownBecomesASafeSubsetOfHTML(story: String, html: String) { expectEqual(Self.plain(story), html) }

    @Test func repeatedReferencesAndDeepNestingStaySmall() {
        let links = "[a]: https://example.org/" + String(repeating: "x", count: 1_900) + "\n\n"
        expectComparison(StoryMarkup.html(links + String(repeating: "[a] ", count: 2_000)).utf8.count, <, 256 << 10)
        expectComparison(StoryMarkup.html(String(repeating: ">", count: 9_999) + "a").utf8.count, <, 1_000)
    }

    @Test func anyInputGivesBalancedAllowedTags() {
        let pieces = [
            "*", "**", "_", "`", "```", "\n", "\n\n", "# ", "> ", "- ", "1. ", "    ", "[", "![", "](", ")", "<", ">",
            "\"",
            "<img src=x>", "javascript:x", "https://e.org/", "&lt;", "&#0;", "\u{301}", "\\", "a", " ", "---",
        ]
        let tags = ["p", "h2", "h3", "ul", "ol", "li", "blockquote", "em", "strong", "code", "a"]
        var random = SeededGenerator(seed: 1)
        for _ in 0..<500 {
            let story = (0..<30).map { _ in pieces[Int(random.next() % UInt64(pieces.count))] }.joined()
            var open: [String] = []
            for part in StoryMarkup.html(story).utf8.split(separator: 60, omittingEmptySubsequences: false).dropFirst()
            {
                let tag = String(decoding: part.prefix { $0 != 62 }, as: UTF8.self)
                let name = String(tag.prefix { $0 != " " })
                if name == "a" {
                    expectPrefix(tag, "a href=\"https://", "\(story)")
                    expectEqual(tag.utf8.count { $0 == 34 }, 4, "\(story)")
                    expectNotContains(open, "a", "\(story)")
                }
                if tags.contains(name) {
                    open.append(name)
                } else if name != "br", name != "hr" {
                    expectEqual(open.popLast().map { "/" + $0 }, name, "\(story)")
                }
            }
            expectEmpty(open, "\(story)")
        }
    }
}
