/// How far a verification has come.
package struct VerificationProgress: Hashable, Sendable {
    /// 1, or 2 while the keys are scanned again to locate a broken link. The other figures are those of this pass.
    package var pass = 1
    /// The number of keys checked.
    package var keys = 0
    /// The share of the buckets that are checked. It estimates the share of the work, since buckets differ in size.
    package var percent = 0
    /// The number of violations found so far.
    package var breachCount = 0

    package init() {}

    init(of lanes: [VerificationProgress.Part], pass: Int) {
        self.pass = pass
        keys = lanes.reduce(0) { $0 + $1.keys }
        percent = lanes.reduce(0) { $0 + $1.buckets } * 100 / (Home.count * Home.bucketCount)
        breachCount = lanes.reduce(0) { $0 + $1.breachCount }
    }

    /// The progress of one lane, copied while no task is advancing it.
    struct Part {
        let keys: Int
        let buckets: Int
        let breachCount: Int

        init(of lane: VerificationLane) {
            keys = lane.keys
            buckets = lane.finishedBuckets
            breachCount = lane.report.breachCount
        }
    }
}
