public import DomainCore
import DomainNotifications
import KVStore

/// Polls the gateway until a payment's outcome and fee are known. The job is written in the same commit as the payment,
/// so it runs even if the request fails. It also makes the charge if no request has done so, and cancels the charge of
/// an abandoned payment.
struct PaymentJob: Job {
    static let kind = JobKind(24, "payment")
    /// The maximum number of payments that a node polls concurrently.
    private static let maxConcurrency = 16
    /// A missing fee is polled every 5 seconds until the payment is this old, then every 10 minutes.
    private static let fastFeePollPeriod = Duration.seconds(30)
    /// At this age, the job stops polling for a missing fee, and releases the money that the recipients keep for it.
    /// ``Reconciliation`` can still book the fee.
    private static let feeTimeout = Duration.days(1)
    /// The pause between polls of an open checkout page, unless an early poll is admitted.
    static let relaxedPollDelay = Duration.seconds(60)

    let payment: PaymentID
    let payer: UserID
    /// The sequence number of the poll, starting at 1, or 0 for an extra poll that schedules no successor.
    let revision: UInt64
    var unknownFields = UnknownFields()

    var subject: UInt64 { payment.rawValue }

    init(_ payment: Payment, poll: UInt64 = 1) {
        self.payment = payment.id
        payer = payment.payer
        revision = poll
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        payment = try reader.id(1)
        payer = try reader.id(2)
        revision = try reader.number(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, payment)
        writer.id(2, payer)
        writer.number(3, revision)
    }

    /// Returns the time until the next poll: a sixth of the age, limited to 5 to 30 seconds. After a day, the delay is
    /// 10 minutes.
    private static func pollDelay(at age: Duration) -> Duration {
        age > .days(1) ? .minutes(10) : .seconds(min(max(age.components.seconds / 6, 5), 30))
    }

    static func handler(_ payments: Payments) -> JobHandler {
        // The circuit breaker has only one destination, the gateway, whose number is 0.
        let gateway = CircuitBreaker(pause: .seconds(10))
        return JobHandler.call(
            PaymentJob.self,
            limit: maxConcurrency,
            isPutOff: { job, now in
                if let until = await gateway.postpone(0, now) { return until }
                // The first run may have to make the charge, so only later runs count against the budget for polls.
                if job.revision <= 1 { return nil }
                if await payments.monitor.admitPoll(by: .job, at: now) { return nil }
                return now.advanced(by: .seconds(1 + job.subject % 7))
            },
            { job, run in
                let key = PaymentKeys.payment(job.payment, of: job.payer)
                guard let payment = try await run.snapshot.record(Payment.self, at: key)?.record, payment.isOpen else {
                    return .done
                }
                if job.revision == 1, run.now < payment.begun.advanced(by: relaxedPollDelay),
                    await payments.expectsCallback(for: payment)
                {
                    return .done
                }
                let isPoll = job.revision > 0 && (payment.awaitsPayer || payment.status == .succeeded)
                let report = await GatewayPriority.$current.withValue(isPoll ? .poll : .settlement) {
                    await payments.advanceCharge(of: payment, timeout: .seconds(10))
                }
                var result = CallResult.done
                if case .unknown(let reason) = report.state { result = .refusedForNow(reason: reason) }
                await gateway.recordResult(0, result, run.now, party: report.party)
                if !report.state.isInconclusive { _ = try await payments.settle(payment, report) { _, _ in } }
                return result
            },
            conclude: { job, result, run, txn in
                guard case .done = result else {
                    return .again(after: pollDelay(at: run.now.duration(since: run.firstTry)))
                }
                let key = PaymentKeys.payment(job.payment, of: job.payer)
                guard let payment = try await txn.record(Payment.self, at: key)?.record, payment.isOpen,
                    job.revision > 0
                else { return .over }
                let now = payments.services.now
                let age = now.duration(since: payment.begun)
                if payment.status == .succeeded, age > feeTimeout {
                    var released = payment
                    try await released.updateFees(in: txn) { $0.isAwaited = false }
                    if released != payment { try await txn.save(released, replacing: payment) }
                    return .over
                }
                var pause: Duration =
                    if payment.status == .processing { pollDelay(at: age) } else {
                        .seconds(age < fastFeePollPeriod ? 5 : 600)
                    }
                if payment.awaitsPayer, await !payments.admitEarlyPoll() { pause = max(pause, relaxedPollDelay) }
                let next = PaymentJob(payment, poll: job.revision + 1)
                try txn.schedule(next, at: run.home, due: now.advanced(by: pause))
                return .over
            }
        )
    }
}

extension Payments {
    private func receivesCallbacks() async -> Bool {
        await monitor.hasCallback(within: .hours(1), of: services.now)
    }

    /// Whether the payment waits for its payer, and a callback can be expected to report the outcome.
    func expectsCallback(for payment: Payment) async -> Bool { payment.awaitsPayer ? await receivesCallbacks() : false }

    /// Decides whether an open checkout page is next polled within seconds. Only a few such polls are admitted, because
    /// a crowd opens hundreds of pages before the first callback arrives, and all callbacks may go to another node.
    func admitEarlyPoll() async -> Bool {
        if await receivesCallbacks() { return false }
        return await monitor.admitPoll(by: .earlyJob, at: services.now)
    }

    /// The handlers for this capability's jobs.
    public var handlers: [JobHandler] {
        [PaymentJob.handler(self), DeclineJob.handler(self), FeeDeduction.handler(services)]
    }
}
