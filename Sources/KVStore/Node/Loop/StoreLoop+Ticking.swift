import Raft

/// The timer for a loop's next ticks.
struct TickTimer {
    /// Tells the current timer from those that it has replaced.
    var number = 0
    /// The ticks from `start` until the timer fires.
    var owedTicks = 1
    var start = MonotonicTime.zero
    /// Until this tick, each one runs on time.
    var alertUntil = 0
}

/// Schedules ticks. Waking the thread costs more than an idle tick, so an idle loop sleeps from heartbeat to heartbeat.
///
///     busy   │ │ │ │ │ │ │ │ │ │ │
///     idle   │         5     3   2      a message first runs the ticks that are due
///                            ▲
///
/// No tick is lost or runs early, and the loop never sleeps through an election timeout or the detection of a silent
/// node. Other timeouts can be off by less than a heartbeat interval.
extension StoreLoop {
    /// Whether idle groups send fewer heartbeats, and the loop then batches its ticks and scans its replicas less often.
    var relaxesWhenIdle: Bool { options.store.raft.idleHeartbeatTicks != nil }

    private var batchTicks: Int { options.store.raft.heartbeatTicks }

    func scheduleTicks(_ count: Int) {
        if count > 1 { tickTimer.start = environment.clock.now }
        setTickTimer(count, after: options.tick * count)
    }

    private func setTickTimer(_ count: Int, after delay: Duration) {
        tickTimer.owedTicks = count
        tickTimer.number += 1
        later(after: delay) { [number = tickTimer.number] loop in
            if loop.tickTimer.number == number { loop.tickTimerFired() }
        }
    }

    /// A paused node does not make up for further ticks, during which it received nothing.
    private func tickTimerFired() {
        runOwedTicks(tickTimer.owedTicks - 1)
        guard state != .over else { return }
        let isIdle = mayBatchTicks
        scheduleTicks(isIdle ? batchTicks - (ticks + 1) % batchTicks : 1)
        tick(keepaliveTicks: isIdle ? options.store.raft.idleHeartbeatTicks : batchTicks)
    }

    /// Runs the ticks whose time has passed, so that they do not count against the timeouts that the caller restarts.
    func catchUpTicks() {
        if tickTimer.owedTicks > 1 { runOwedTicks(min(elapsedTicks, tickTimer.owedTicks - 1)) }
    }

    /// Has the next ticks run on time, for long enough that a write is committed, applied and fed to its watchers.
    func stayAlert() {
        tickTimer.alertUntil = ticks + tickTimer.owedTicks + 2 * batchTicks
        guard tickTimer.owedTicks > 1 else { return }
        let count = elapsedTicks + 1
        guard count < tickTimer.owedTicks else { return }
        setTickTimer(count, after: max(.zero, options.tick * count - (environment.clock.now - tickTimer.start)))
    }

    private var elapsedTicks: Int {
        Int((environment.clock.now.nanoseconds - tickTimer.start.nanoseconds) / transactions.tickNanoseconds)
    }

    private func runOwedTicks(_ count: Int) {
        guard count > 0 else { return }
        tickTimer.owedTicks -= count
        tickTimer.start = tickTimer.start + options.tick * count
        for _ in 0..<count where state != .over { tick(keepaliveTicks: nil) }
    }

    private var mayBatchTicks: Bool {
        guard isPlacementSettled, ticks >= tickTimer.alertUntil, state != .busy, !isEnding,
            transactions.running.isEmpty, store.outgoing.active.isEmpty, store.scanning.isEmpty
        else { return false }
        let horizon = batchTicks + 1
        return !liveness.mayFallSilent(within: horizon)
            && store.awake.ids.allSatisfy { store.replicas[$0]?.core.mayBatch(ticks: horizon) ?? true }
    }
}
