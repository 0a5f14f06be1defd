import KVStore
import NIOPosix
import Synchronization

/// Renders documents serially on a dedicated thread, because the text libraries are not thread-safe. Rejects work
/// immediately when its short queue is full.
///
/// Documents contain names and titles in any script, which need bidirectional text, shaping, font fallback and line
/// breaking. Pango lays the text out and cairo writes the file. Writing PDF without them would mean implementing all of
/// that. A headless browser would take hundreds of megabytes and a second for each receipt, and TeX would turn user
/// text into source code.
///
/// No date in a file comes from the clock, so the same document produces the same bytes, provided that the machines
/// have the same versions of the fonts and of cairo. Emoji are embedded as images, and cannot be copied as text.
public final class DocumentRenderer: Sendable {
    /// The process-wide instance, which is never shut down.
    public static let shared = DocumentRenderer()
    /// The instance for documents that take seconds, so that receipts and tickets do not queue behind them.
    package static let background = DocumentRenderer()
    /// The instance for the attachments of emails. No request waits for them, so its thread has a low priority.
    ///
    /// Rendering is the largest part of an email's cost. A backlog of emails therefore gives way to a crowd of requests
    /// at once, whereas the `BackgroundPacer` reacts only after some of them have been slow.
    package static let mail = {
        // The jobs limit their own concurrency, and a refusal would cost an email one of its attempts.
        let renderer = DocumentRenderer(waitingLimit: .max)
        renderer.thread.submit { _ in
            NamedThread.name("mail-pdf")
            NamedThread.lowerPriority()
        }
        return renderer
    }()

    private let thread = NIOThreadPool(numberOfThreads: 1)
    private let waitingLimit: Int
    private let waiting = Atomic(0)

    /// Starts the thread. Call ``shutDown()`` before releasing the instance.
    ///
    /// - Parameter waitingLimit: The maximum number of documents queued or being rendered.
    public init(waitingLimit: Int = 64) {
        self.waitingLimit = waitingLimit
        thread.start()
    }

    /// Stops the thread. Queued documents fail.
    public func shutDown() async throws { try await thread.shutdownGracefully() }

    /// Renders a document.
    ///
    /// - Throws: ``RenderError``, which is `busy` if the queue is full, or `CancellationError`.
    public func print(_ document: Document) async throws -> Document.Printed {
        let (_, ahead) = waiting.add(1, ordering: .relaxed)
        defer { waiting.subtract(1, ordering: .relaxed) }
        guard ahead <= waitingLimit else { throw RenderError.busy }
        return try await thread.runIfActive { try document.print() }
    }
}
