import APIKit
package import DomainNotifications

extension Language: NamedCase { package var name: String { rawValue } }
