/// What a bucket's versioning and lifecycle rules do to the backups under a prefix.
///
/// A bucket with versions only hides what is deleted, and so keeps the data of erased donors. A rule that expires or
/// archives current files breaks a history, whose first file is as old as the history.
struct S3Retention {
    /// A rule's elements that have text, by name. Where its filter has the prefix does not matter. The elements of
    /// an action have its name before theirs, as in `Expiration.Days`.
    private typealias Rule = [String: [String]]

    static let bytesLimit = 1 << 20

    let prefix: String
    let versioning: S3Storage.Response
    let lifecycle: S3Storage.Response

    /// What the operator must change, or look up because the key may not read it.
    var warnings: [String] {
        let files = prefix.isEmpty ? "the whole bucket" : "the prefix \(prefix)"
        let remedy = "a lifecycle rule that deletes noncurrent versions and expired delete markers, for \(files)"
        var warnings: [String] = []
        let isKnown = [200, 501].contains(versioning.status)
        // Suspended versioning keeps the versions that exist.
        let hasVersions = versioning.status == 200 && versioning.element("Status")?.isEmpty == false
        if !isKnown, !rules.contains(where: removesVersions) {
            warnings.append(
                "The bucket's versioning cannot be read (s3:GetBucketVersioning, \(versioning.summary)). "
                    + "If it is on, erased donors stay in removed backups, unless the bucket has \(remedy)."
            )
        }
        if ![200, 404, 501].contains(lifecycle.status) {
            warnings.append(
                "The bucket's lifecycle rules cannot be read (s3:GetLifecycleConfiguration, \(lifecycle.summary)). "
                    + "Make sure that none expires or archives the current files of \(files)."
                    + (hasVersions ? " The bucket keeps versions, so it needs \(remedy)." : "")
            )
        } else if hasVersions, !rules.contains(where: removesVersions) {
            warnings.append("The bucket keeps versions, so erased donors stay in removed backups. Add \(remedy).")
        }
        if rules.contains(where: endangersHistories) {
            warnings.append(
                "A lifecycle rule expires or archives the current files of \(files), which breaks a continuous backup. "
                    + "Remove it: the follower deletes old backups itself."
            )
        }
        return warnings
    }

    /// The enabled rules that need no tag, since backups have none.
    private var rules: [Rule] {
        guard lifecycle.status == 200 else { return [] }
        var rules: [Rule] = []
        var rule = Rule()
        for element in S3Document(lifecycle.body[...]).elements {
            if element.name == "Rule" {
                rules.append(rule)
                rule = Rule()
            } else if !element.text.isEmpty {
                let isInAction = element.parent.hasSuffix("Expiration") || element.parent.hasSuffix("Transition")
                rule[isInAction ? "\(element.parent).\(element.name)" : element.name, default: []].append(element.text)
            }
        }
        return rules.filter { $0["Status"] == ["Enabled"] && $0["Key"] == nil }
    }

    private func removesVersions(_ rule: Rule) -> Bool {
        let limits = [
            "NoncurrentVersionExpiration.NewerNoncurrentVersions", "ObjectSizeGreaterThan", "ObjectSizeLessThan",
        ]
        return prefix.hasPrefix(rule["Prefix"]?.first ?? "") && limits.allSatisfy { rule[$0] == nil }
            && rule["NoncurrentVersionExpiration.NoncurrentDays"] != nil
    }

    private func endangersHistories(_ rule: Rule) -> Bool {
        let histories = prefix + "history-"
        let covered = rule["Prefix"]?.first ?? ""
        guard histories.hasPrefix(covered) || covered.hasPrefix(histories) else { return false }
        return rule["Expiration.Days"] != nil || rule["Expiration.Date"] != nil
            || rule["Transition.StorageClass", default: []].contains { $0 == "GLACIER" || $0 == "DEEP_ARCHIVE" }
    }
}
