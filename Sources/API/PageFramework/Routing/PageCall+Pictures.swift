import APIRequestHandling
import APISiteServices

extension PageCall {
    /// Returns the form's file as a small PNG file, or nil if none was chosen. A refusal appears at the field.
    package func convertedLogo(_ field: String = "logo", _ label: String = "Logo") async throws -> [UInt8]? {
        guard let upload = uploads.first(where: { !$0.content.isEmpty }) else { return nil }
        do {
            return try await PictureConverter.shared.logo(bytes: upload.content).content
        } catch let refusal as PictureRefusal {
            var form = form
            form.refuse(field, label, refusal.sentence)
            throw FormRejection(form: form)
        }
    }
}
