import Domain
import Testing

@Suite struct MailAttachmentNameTests {
    @Test func aNameIsNeverAPath() {
        #expect(MailAttachment(name: "../a\\b.pdf", mediaType: "application/pdf", bytes: []).name == ".._a_b.pdf")
    }
}
