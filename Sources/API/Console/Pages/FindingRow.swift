import APIPageFramework
import APISiteServices

/// A check's result or an incident, for the partial `console-finding`.
struct FindingRow: Sendable {
    let heading: String
    let detail: String
    let state: String
    let tone: String

    /// Returns failures first, then warnings.
    static func rows(_ checks: [SetupCheck]) -> [FindingRow] {
        [SetupCheck.Status.failed, .warning, .ok].flatMap { status in
            checks.filter { $0.status == status }.map { FindingRow($0.name.consoleLabel, $0.detail, status) }
        }
    }

    init(_ incident: Incident) {
        let deadline = incident.deadline.map { " Deadline: \($0)." } ?? ""
        let status: SetupCheck.Status = incident.severity == .failure ? .failed : .warning
        self.init(incident.title, "\(incident.detail) \(incident.remedy)\(deadline)", status)
    }

    private init(_ heading: String, _ detail: String, _ status: SetupCheck.Status) {
        self.heading = heading
        let text = detail.split(separator: " ").map(Self.readable).joined(separator: " ")
        // A setting's name keeps its case.
        self.detail = text.prefix { $0 != " " }.contains(".") ? text : CountText.capital(text)
        (state, tone) =
            switch status {
            case .ok: ("OK", "good")
            case .warning: ("Warning", "warn")
            case .failed: ("Failed", "bad")
            }
    }

    /// Adapts one word of a finding to the page. Findings are written for a terminal, with UTC times and paths with
    /// ids.
    private static func readable(_ word: Substring) -> String {
        if word.hasPrefix("/organizations/"), let page = word.split(separator: "/").last {
            return "the organization's \(page)"
        }
        return String(word).withLocalTimes
    }
}

extension String {
    /// The text with each RFC 3339 time in the page's time zone.
    var withLocalTimes: String {
        let words = split(separator: " ").map { word in
            guard let end = word.lastIndex(of: "Z"), let time = Instant(rfc3339: String(word[...end])) else {
                return String(word)
            }
            return time.consoleText + word[end...].dropFirst()
        }
        return words.joined(separator: " ")
    }
}
