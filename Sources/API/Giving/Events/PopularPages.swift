internal import APIFrame
internal import APIKit
internal import APIPlatform
internal import HTTPTypes
internal import Hummingbird
internal import NIOCore
internal import Synchronization

/// Shares the rendering of a public page among anonymous visitors while the page is in demand.
///
/// A page is read and rendered for each request, and is exact, until it gets ``threshold`` requests in a second, or
/// several in each of ``steadySeconds``. It is then rendered once a second, and its live feed corrects the figures.
/// Each copy gets its own attempt id and guest nonce.
final class PopularPages: Sendable {
    static let threshold = 20
    static let steadySeconds = 5
    private static let pagesLimit = 256

    /// A response, cut at each occurrence of the attempt id, and then of the guest nonce.
    struct Rendering: Sendable {
        let headers: HTTPFields
        let parts: [[ByteBuffer]]
        private let byteCount: Int

        init(_ text: ByteBuffer, _ headers: HTTPFields, attempt: String, nonce: String) {
            self.headers = headers
            byteCount = text.readableBytes
            parts = Self.split(text, at: Array(attempt.utf8)).map { Self.split($0, at: Array(nonce.utf8)) }
        }

        /// The standard library's search for a subsequence is not specialized, and costs more than rendering the page.
        private static func split(_ text: ByteBuffer, at separator: [UInt8]) -> [ByteBuffer] {
            text.withUnsafeReadableBytes { bytes in
                var parts: [ByteBuffer] = []
                var (start, index) = (0, 0)
                while !separator.isEmpty, index + separator.count <= bytes.count {
                    guard bytes[index] == separator[0],
                        bytes[index..<index + separator.count].elementsEqual(separator)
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

        func text(attempt: String, nonce: String) -> ByteBuffer {
            var text = ByteBuffer()
            text.reserveCapacity(byteCount)
            for (index, pieces) in parts.enumerated() {
                if index > 0 { text.writeString(attempt) }
                for (index, piece) in pieces.enumerated() {
                    if index > 0 { text.writeString(nonce) }
                    text.writeImmutableBuffer(piece)
                }
            }
            return text
        }
    }

    enum Decision {
        case render
        /// Render the page, and pass the result to ``keep(_:for:second:)``.
        case renderAndKeep
        case reuse(Rendering)
    }

    private struct Window {
        var second: Int64 = 0
        var requests: [String: Int] = [:]
        /// The pages that were in demand in the second before.
        var popular: Set<String> = []
        /// For how many seconds in a row each page has had several requests.
        var streaks: [String: Int] = [:]
        var renderings: [String: Rendering] = [:]
    }

    private let window = Mutex(Window())
    private let start = ContinuousClock.now

    /// Returns a handler that shares the results of `show`. A page that is kept must not depend on anything in the
    /// request but its path and its language.
    func sharing(_ show: @escaping PageRoute.Handler) -> PageRoute.Handler {
        { call in
            guard Self.isAnonymous(call) else { return try await show(call) }
            let key = PageLanguage.current.rawValue + call.request.uri.path
            let (second, attempt) = ((ContinuousClock.now - self.start).components.seconds, call.form.attempt)
            switch self.decide(key, second: second) {
            case .render: return try await show(call)
            case .reuse(let rendering):
                let body = ResponseBody(byteBuffer: rendering.text(attempt: attempt, nonce: call.form.guestNonce))
                return .other(Response(status: .ok, headers: rendering.headers, body: body))
            case .renderAndKeep:
                let nonce = call.form.guestNonce
                var form = call.form
                form.put(nonce, for: GuestAdmission.nonceField)
                var reply = try await show(call.replacing(form))
                guard case .content(var content) = reply.kind, content.status == .ok else { return reply }
                content.didRender = { text, headers in
                    self.keep(Rendering(text, headers, attempt: attempt, nonce: nonce), for: key, second: second)
                }
                reply.kind = .content(content)
                return reply
            }
        }
    }

    private static func isAnonymous(_ call: PageCall) -> Bool {
        guard call.request.isRead, !call.isSignedIn, call.request.uri.query == nil else { return false }
        return call.request.headers[values: .cookie].allSatisfy {
            $0.hasPrefix(PageLanguage.cookieName + "=") && !$0.contains(";")
        }
    }

    func decide(_ key: String, second: Int64) -> Decision {
        window.withLock { window in
            if second > window.second {
                var next = Window(second: second)
                for (page, count) in window.requests where count > 1 && second == window.second + 1 {
                    let streak = window.streaks[page, default: 0] + 1
                    next.streaks[page] = streak
                    if count >= Self.threshold || streak >= Self.steadySeconds { next.popular.insert(page) }
                }
                window = next
            }
            guard window.requests[key] != nil || window.requests.count < 16 * Self.pagesLimit else { return .render }
            window.requests[key, default: 0] += 1
            if let rendering = window.renderings[key] { return .reuse(rendering) }
            let isPopular = window.popular.contains(key) || window.requests[key, default: 0] >= Self.threshold
            return isPopular ? .renderAndKeep : .render
        }
    }

    /// - Parameter second: The second in which the page's reads began. A rendering is never used after it.
    func keep(_ rendering: Rendering, for key: String, second: Int64) {
        window.withLock { window in
            if window.second == second, window.renderings.count < Self.pagesLimit { window.renderings[key] = rendering }
        }
    }
}
