import Domain
import KVStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import APIGiving
@testable import APIPageFramework
@testable import APIRequestHandling

@Suite(.timeLimit(.minutes(5))) struct FeedBroadcastTests {
    /// Each state is a number, and was read at that timestamp. A state above 100 is hidden.
    private final class Source: Sendable {
        let cursors = NIOLockedValueBox<[UInt64]>([])
        let renderings = NIOLockedValueBox(0)
        let states = AsyncStream.makeStream(of: UInt64.self)

        func broadcast(padding: Int = 0) -> FeedBroadcast<String, UInt64> {
            FeedBroadcast(
                next: { _, cursor in
                    self.cursors.withLockedValue { $0.append(cursor.rawValue) }
                    for await state in self.states.stream { return entry(state) }
                    throw CancellationError()
                },
                render: { state in
                    self.renderings.withLockedValue { $0 += 1 }
                    var update = FeedUpdate()
                    let text = PageLanguage.current.rawValue + String(repeating: " ", count: padding)
                    update.append(text, as: .text, id: "\(state)", event: nil)
                    return update
                },
                isPublic: { $0 <= 100 },
                pause: {}
            )
        }

        func change(to state: UInt64) { states.continuation.yield(state) }
    }

    private static func entry(_ state: UInt64) -> ChangeBatch<UInt64>.Entry { .init(at: Timestamp(state), item: state) }

    /// Returns a viewer who has the first update.
    private func viewer(
        of broadcast: FeedBroadcast<String, UInt64>,
        in language: Language = .english,
        isOrganizer: Bool = false,
        expecting first: UInt64 = 1
    ) async -> FeedViewer {
        var viewer = FeedViewer(
            Feed { client in
                try await PageLanguage.$current.withValue(language) {
                    try await broadcast.follow("a", from: Self.entry(1), client) { _ in isOrganizer }
                }
            }
        )
        await expectEqual(viewer.next()?.hasPrefix("id: \(first)\n"), true)
        return viewer
    }

    @Test func anUpdateIsRenderedOnceForEachLanguage() async {
        let source = Source()
        let broadcast = source.broadcast()
        let languages: [Language] = (0..<50).map { $0 % 2 == 0 ? .english : .german }
        var viewers: [FeedViewer] = []
        for language in languages { viewers.append(await viewer(of: broadcast, in: language)) }
        source.change(to: 2)
        for (index, language) in languages.enumerated() {
            await expectEqual(viewers[index].next()?.contains("id: 2\ndata: \"\(language.rawValue)\""), true)
            viewers[index].leave()
        }
        expectEqual(source.renderings.withLockedValue { $0 }, 4)
    }

    @Test func aFeedContinuesFromTheStateThatItSent() async {
        let source = Source()
        let broadcast = source.broadcast()
        var early = await viewer(of: broadcast)
        for state in [7, 25] as [UInt64] {
            source.change(to: state)
            await expectEqual(early.next()?.contains("id: \(state)\n"), true)
        }
        expectEqual(source.cursors.withLockedValue { $0.prefix(2) }, [1, 7])
        await viewer(of: broadcast, expecting: 25).leave()
        early.leave()
    }

    @Test func aSlowViewerIsDisconnectedAndDelaysNobody() async {
        let source = Source()
        let broadcast = source.broadcast(padding: 100 << 10)
        let slow = FeedClient(MemoryBudget(limitBytes: 1 << 22)) {}
        await broadcast.join("a", from: Self.entry(1), slow) { _ in false }
        var quick = await viewer(of: broadcast)
        for state in [2, 3, 4] as [UInt64] {
            source.change(to: state)
            await expectEqual(quick.next()?.contains("id: \(state)\n"), true)
        }
        expect(slow.isOverrun)
        await broadcast.leave("a", slow)
        quick.leave()
    }

    @Test func aHiddenStateReachesOnlyThoseWhoMayViewIt() async {
        let source = Source()
        let broadcast = source.broadcast()
        var visitor = await viewer(of: broadcast)
        var organizer = await viewer(of: broadcast, isOrganizer: true)
        source.change(to: 101)
        await expectEqual(organizer.next()?.contains("id: 101\n"), true)
        await expectNil(visitor.next())
        organizer.leave()
    }

    @Test func aFailedReadEndsTheFeedOfEveryViewer() async {
        let source = Source()
        var viewer = await viewer(of: source.broadcast())
        source.states.continuation.finish()
        await expectNil(viewer.next())
    }
}
