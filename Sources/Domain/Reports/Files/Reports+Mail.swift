import DomainAccounts
import DomainCore
package import DomainNotifications
import DomainQueries
import KVStore

extension ReportsCapability {
    /// Adds the file and its warnings to the email about a report, or says why the file is missing.
    ///
    /// An email can wait for days, so the recipient's right to the report is checked at each attempt.
    package static func mailContent(for mail: MailContext) async throws -> MailContent? {
        if mail.subject.type == ScheduleHandover.subjectType { return ScheduleHandover.mailContent(for: mail) }
        let snapshot = mail.snapshot
        let key = ReportKeys.report(ReportID(mail.subject.id))
        // Returning nil drops the email.
        guard let id = mail.user, let user = try await snapshot.user(id),
            let report = try await snapshot.record(Report.self, at: key)?.record, report.status != .expired,
            let role = try await snapshot.effectiveRole(of: id, in: report.organization),
            role >= .manager || report.isShared(with: id)
        else { return nil }
        var content = MailContent()
        content.organization = report.organization
        guard report.status == .ready else { return content }
        let fate = AttachmentFate(report, to: user, at: mail.address)
        content.paragraphs = [fate.text(in: mail.language)] + report.warnings.map(\.text)
        if fate == .attached { content.attachments = [try await report.attachment(in: snapshot)] }
        return content
    }
}

extension Report {
    fileprivate func attachment(in snapshot: Snapshot) async throws -> MailAttachment {
        var bytes: [UInt8] = []
        for number in 0..<progress.parts {
            guard let part = try await snapshot.record(ReportPart.self, at: ReportKeys.part(number, of: id)) else {
                throw DomainError.notFound
            }
            bytes += part.record.bytes
        }
        return MailAttachment(name: fileName, mediaType: mediaType, bytes: bytes)
    }
}

private enum AttachmentFate {
    case attached
    case tooLarge
    /// The recipient's address is not confirmed. It may be mistyped, and the file names donors.
    case unconfirmed

    init(_ report: Report, to user: User, at address: String) {
        if report.progress.bytes > ReportLimits.mailedBytes {
            self = .tooLarge
        } else {
            self = user.isEmailConfirmed && user.address == FoldedAddress(address) ? .attached : .unconfirmed
        }
    }

    func text(in language: Language) -> String {
        switch (self, language) {
        case (.attached, .german): "Die Datei ist auch angehängt."
        case (.attached, .spanish): "El archivo también va adjunto."
        case (.attached, .french): "Le fichier est également joint."
        case (.attached, _): "The file is also attached."
        case (.tooLarge, .german): "Die Datei ist zu groß für einen Anhang."
        case (.tooLarge, .spanish): "El archivo es demasiado grande para adjuntarlo."
        case (.tooLarge, .french): "Le fichier est trop volumineux pour être joint."
        case (.tooLarge, _): "The file is too large to attach."
        case (.unconfirmed, .german): "Bestätigen Sie Ihre E-Mail-Adresse, um Berichte als Anhang zu erhalten."
        case (.unconfirmed, .spanish): "Confirme su dirección de correo para recibir los informes como adjuntos."
        case (.unconfirmed, .french): "Confirmez votre adresse e-mail pour recevoir les rapports en pièce jointe."
        case (.unconfirmed, _): "Confirm your email address to receive reports as attachments."
        }
    }
}
