package import APIRequestHandling
import DomainNotifications

/// A phone number with its country code.
package struct PhoneNumber: ReadFromText {
    package let number: String

    package init?(_ text: String) {
        guard let number = PreferencesChange.phoneNumber(text) else { return nil }
        self.number = number
    }

    package static let formDescription = "a phone number with a country code, such as +49 30 901820"
    package static let formSchema = Schema.string(length: 7...40)
    package static let formExample = "+49 30 901820"
    package static let formBytes = 1...40
}

extension Rule where Self == FormRule<PhoneNumber> { package static var phone: Self { Self() } }
