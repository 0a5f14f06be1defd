import APIPageFramework
import HTTPTypes
import Hummingbird
import NIOCore
import Synchronization

/// A rendered page, or its content, that many visitors share. It is cut at the two values that differ for each visitor:
/// the form's attempt id, and the form's secret, which is a guest's nonce or a session's CSRF token.
struct SharedRendering: Sendable {
    /// The part of a page that the rendering covers.
    enum Extent: Sendable {
        /// A whole page, with the headers of its response.
        case page(HTTPFields)
        /// The markup of this content, around which each visitor gets their own header and footer.
        case content(PageContent)
    }

    private struct Rendered {
        let markup: String
    }

    private let extent: Extent
    private let parts: [[ByteBuffer]]
    private let byteCount: Int

    init(_ text: ByteBuffer, _ extent: Extent, attempt: String, secret: String) {
        self.extent = extent
        byteCount = text.readableBytes
        parts = Self.split(text, at: Array(attempt.utf8)).map { Self.split($0, at: Array(secret.utf8)) }
    }

    /// The standard library's search for a subsequence is not specialized, and costs more than rendering the page.
    private static func split(_ text: ByteBuffer, at separator: [UInt8]) -> [ByteBuffer] {
        text.withUnsafeReadableBytes { bytes in
            var parts: [ByteBuffer] = []
            var start = 0
            var index = 0
            while !separator.isEmpty, index + separator.count <= bytes.count {
                guard bytes[index] == separator[0], bytes[index..<index + separator.count].elementsEqual(separator)
                else {
                    index += 1
                    continue
                }
                parts.append(ByteBuffer(bytes: bytes[start..<index]))
                index += separator.count
                start = index
            }
            return parts + [ByteBuffer(bytes: bytes[start...])]
        }
    }

    /// Returns the page with the values of a visitor's form.
    func reply(for form: Form) -> PageReply {
        switch extent {
        case .page(let headers):
            let text = text(attempt: form.attempt, secret: form.guestNonce)
            return .other(Response(status: .ok, headers: headers, body: ResponseBody(byteBuffer: text)))
        case .content(var content):
            content.template = "rendered"
            content.view = Rendered(markup: String(buffer: text(attempt: form.attempt, secret: form.token)))
            content.form = form
            return PageReply(kind: .content(content))
        }
    }

    /// The values are not escaped, so they must not come from the request.
    private func text(attempt: String, secret: String) -> ByteBuffer {
        var text = ByteBuffer()
        text.reserveCapacity(byteCount)
        for (index, pieces) in parts.enumerated() {
            if index > 0 { text.writeString(attempt) }
            for (index, piece) in pieces.enumerated() {
                if index > 0 { text.writeString(secret) }
                text.writeImmutableBuffer(piece)
            }
        }
        return text
    }
}

/// A rendering that one request makes, and for which concurrent ones wait.
final class PendingRendering: Sendable {
    private enum State {
        case waiting([CheckedContinuation<SharedRendering?, Never>])
        case ended(SharedRendering?)
    }

    /// The first request's obligation to provide the rendering. If it is released unfulfilled, each waiting request
    /// renders its own page.
    final class Duty: Sendable {
        private let pending: PendingRendering

        init(_ pending: PendingRendering) { self.pending = pending }
        deinit { pending.end(with: nil) }

        func fulfil(_ rendering: SharedRendering) { pending.end(with: rendering) }
    }

    private let state = Mutex(State.waiting([]))

    func value() async -> SharedRendering? {
        await withCheckedContinuation { waiter in
            state.withLock { state in
                switch state {
                case .waiting(let others): state = .waiting(others + [waiter])
                case .ended(let rendering): waiter.resume(returning: rendering)
                }
            }
        }
    }

    private func end(with rendering: SharedRendering?) {
        state.withLock { state in
            guard case .waiting(let waiters) = state else { return }
            state = .ended(rendering)
            for waiter in waiters { waiter.resume(returning: rendering) }
        }
    }
}
