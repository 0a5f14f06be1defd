import Domain
import TestAssertions
import Testing

@Suite struct MailAttachmentNameTests {
    @Test func aNameIsNeverAPath() {
        expectEqual(MailAttachment(name: "../a\\b.pdf", mediaType: "application/pdf", bytes: []).name, ".._a_b.pdf")
    }
}
