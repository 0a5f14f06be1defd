/// Identifies this build. The `GenerateBuildInfo` plugin adds `version` and `commit`.
package enum BuildInfo {
    /// Equal to `FeatureLevel.newest`, which a test checks. Repeated here so that `galactl` does not link the store.
    package static let featureLevel: UInt32 = 9

    /// The output of `--version`.
    package static func summary(of program: String) -> String {
        "\(program) \(version) (commit \(commit), feature level \(featureLevel))"
    }
}
