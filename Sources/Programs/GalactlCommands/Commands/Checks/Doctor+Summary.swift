extension Doctor {
    /// Replaces the findings about partitions that have a leader by one line. Every problem keeps its own.
    static func summarized(_ findings: [Finding]) -> [Finding] {
        let all = Set(findings.compactMap(\.partition))
        let healthy = all.subtracting(findings.filter { !$0.isGood }.compactMap(\.partition))
        let last = findings.lastIndex { $0.partition != nil }
        var lines: [Finding] = []
        for (index, finding) in findings.enumerated() {
            if finding.partition == nil || !finding.isGood { lines.append(finding) }
            if index == last, !healthy.isEmpty {
                let text = "\(healthy.count) of \(all.count) have a leader that every checked node knows"
                lines.append(Finding(subject: "partitions", isGood: true, text: text))
            }
        }
        return lines
    }
}

extension Doctor.Finding {
    /// The partition whose leader this is about: in the cluster, or in a node's check `partition-1-leader`.
    fileprivate var partition: Substring? {
        if subject.hasPrefix("partition ") { return subject.split(separator: " ").last }
        let words = text.prefix { $0 != ":" }.split(separator: "-")
        return words.count == 3 && words[0] == "partition" && words[2] == "leader" ? words[1] : nil
    }
}
