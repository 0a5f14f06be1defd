import APIRequestHandling
package import DomainNotifications

extension Language: NamedCase { package var name: String { rawValue } }
