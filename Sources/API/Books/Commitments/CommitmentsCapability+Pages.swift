import APIPageFramework
import APISiteServices
import DomainCommitments

extension CommitmentsCapability: PageProvider {
    static let menuEntries: [MenuEntry] = [
        MenuEntry("Paddle raise", "/organize/{event}/commitments", in: .eventGuests, rank: 30) { $0.hasTicketTypes }
    ]
}

extension CommitmentsCapability: NoticeLinkProvider {
    static func link(to subject: NoticeSubject, kind: String) -> String? {
        subject.type == "promiser" ? GuestObject(.promiser, subject.id).pagePath : nil
    }
}

extension CommitmentBalance {
    /// The label for staff, and its CSS class.
    var label: (state: String, tone: String) {
        if due > 0 { return (paid > 0 ? "Partly paid" : "Promised", "wait") }
        return writtenOff == 0 ? ("Paid", "good") : (paid > 0 ? "Rest written off" : "Written off", "")
    }
}
