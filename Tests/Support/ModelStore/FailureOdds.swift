/// The rates of injected failures, per thousand calls.
public struct FailureOdds: Hashable, Sendable {
    /// A commit fails with a conflict.
    public var conflict = 0
    public var noLeader = 0
    public var overloaded = 0
    /// A commit takes effect, and its response is lost.
    public var unknownWithEffect = 0
    /// A commit is lost, and gets no response.
    public var unknownWithoutEffect = 0
    /// A commit gets no response, and takes effect during a later call if it is still valid.
    public var unknownWithLateEffect = 0

    public static let none = FailureOdds()

    /// Every kind of failure at the same rate.
    public static func each(perMille: Int) -> FailureOdds {
        FailureOdds(
            conflict: perMille,
            noLeader: perMille,
            overloaded: perMille,
            unknownWithEffect: perMille,
            unknownWithoutEffect: perMille,
            unknownWithLateEffect: perMille
        )
    }

    public init(
        conflict: Int = 0,
        noLeader: Int = 0,
        overloaded: Int = 0,
        unknownWithEffect: Int = 0,
        unknownWithoutEffect: Int = 0,
        unknownWithLateEffect: Int = 0
    ) {
        self.conflict = conflict
        self.noLeader = noLeader
        self.overloaded = overloaded
        self.unknownWithEffect = unknownWithEffect
        self.unknownWithoutEffect = unknownWithoutEffect
        self.unknownWithLateEffect = unknownWithLateEffect
    }
}
