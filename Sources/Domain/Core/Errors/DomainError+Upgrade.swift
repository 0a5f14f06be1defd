extension DomainError {
    /// The operation requires a higher `FeatureLevel` than the cluster has.
    package static let upgradeNotFinished = DomainError(
        .conflict,
        "upgrade-not-finished",
        "The cluster's upgrade is not finished: an operator has to run galactl upgrade finalize."
    )
}
