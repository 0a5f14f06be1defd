import CCurl
public import DomainCore
package import DomainNotifications
package import KVStore
import NIOConcurrencyHelpers
import NIOPosix

/// Sends outbound mail and HTTP requests with libcurl.
///
/// Calls block dedicated threads, in one bounded pool for mail, one for Web Push and Twilio, and one for other HTTP
/// requests. So slow webhook receivers never delay the others, and Swift's cooperative threads are never blocked. A call
/// that gets no thread in time is not started.
///
/// libcurl could multiplex many calls on one thread, but a slow name resolution or the teardown of one connection could
/// then stall all the others.
public final class CurlTransport: OutboundTransport {
    /// How long fully sent calls may wait for their response at shutdown.
    static let gracePeriod = Duration.seconds(5)

    let options: OutboundOptions
    private let shutdown = ShutdownSignal()
    private let mails: MailCalls?
    private let mailThreads: NIOThreadPool
    private let postThreads: NIOThreadPool
    let messageThreads: NIOThreadPool
    let vapidTokens = VAPIDTokens()
    private let isCleanupScheduled = NIOLockedValueBox(false)

    /// Starts the threads. Call ``shutDown()`` before releasing the instance.
    public convenience init(_ options: OutboundOptions) { self.init(options, database: nil) }

    /// - Parameter database: Keeps the mail server's latest OAuth refresh token.
    package init(_ options: OutboundOptions, database: Database?) {
        self.options = options
        mails = options.mail.map { MailCalls($0, options, database) }
        mailThreads = NIOThreadPool(numberOfThreads: options.mailsAtOnce)
        postThreads = NIOThreadPool(numberOfThreads: options.postsAtOnce)
        messageThreads = NIOThreadPool(numberOfThreads: options.messagesAtOnce)
        messageThreads.start()
        mailThreads.start()
        postThreads.start()
    }

    /// Submits one mail to the mail server.
    public func send(_ mail: OutgoingMail) async -> CallResult {
        guard let mails else { return .refusedForNow(reason: "there is no mail server in the configuration") }
        let result = await run(mailThreads) { mails.send(mail, $0) }
        scheduleIdleCleanup(mails)
        return result
    }

    package func sendTracing(_ mail: OutgoingMail) async -> MailTrace {
        let dialogue = NIOLockedValueBox<[String]>([])
        guard let mails else { return MailTrace(result: await send(mail), dialogue: []) }
        let result = await run(mailThreads) { time in
            let trace = mails.sendTracing(mail, time)
            dialogue.withLockedValue { $0 = trace.dialogue }
            return trace.result
        }
        return MailTrace(result: result, dialogue: dialogue.withLockedValue { $0 })
    }

    /// Sends one HTTP `POST`.
    public func post(_ request: OutgoingPost) async -> CallResult {
        await run(postThreads) { [options] time in
            PostCall(request, options, time).run()
        }
    }

    /// Stops all calls and closes all connections. Fully sent calls get 5 s to receive their response; all others are
    /// aborted at once and can be retried.
    public func shutDown() async { await shutDown(gracePeriod: Self.gracePeriod) }

    func shutDown(gracePeriod: Duration) async {
        shutdown.begin(gracePeriod: gracePeriod)
        // Each pool stops once its calls have returned. These throw only if it was already shut down.
        try? await mailThreads.shutdownGracefully()
        try? await postThreads.shutdownGracefully()
        try? await messageThreads.shutdownGracefully()
        mails?.closeIdle(all: true)
    }

    func run(
        _ threads: NIOThreadPool,
        timeout: Duration? = nil,
        _ call: @escaping @Sendable (CallDeadline) -> CallResult
    ) async -> CallResult {
        let time = CallDeadline(shutdown, timeout: timeout)
        do {
            return try await threads.runIfActive {
                if time.isTooLateToBegin { return .refusedForNow(reason: MailDeferral.congestion) }
                gala_prepare_thread()
                return call(time)
            }
        } catch {
            return .refusedForNow(reason: "the call did not begin: it was cancelled, or the node is ending")
        }
    }

    /// Starts the task that closes idle mail connections, unless it is running.
    private func scheduleIdleCleanup(_ mails: MailCalls) {
        let isFirst = isCleanupScheduled.withLockedValue { isCleanupScheduled in
            defer { isCleanupScheduled = true }
            return !isCleanupScheduled
        }
        guard isFirst else { return }
        Task { [weak self] in
            while mails.hasIdle {
                try? await Task.sleep(for: MailCalls.idleTimeout)
                guard let self, self.shutdown.begun == nil else { return }
                try? await self.mailThreads.runIfActive { mails.closeIdle() }
            }
            self?.isCleanupScheduled.withLockedValue { $0 = false }
            // A connection may have become idle just before the flag was cleared.
            if mails.hasIdle { self?.scheduleIdleCleanup(mails) }
        }
    }
}

extension CurlTransport: TracingMailTransport {}
