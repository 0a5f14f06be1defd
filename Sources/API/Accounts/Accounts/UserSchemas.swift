package import APIRequestHandling
package import APISiteServices

/// Request and response schemas for users, as seen by themselves and by admins.
package enum UserSchemas {
    package static let user = ResponseSchema<User>(
        "User",
        [
            .id("id") { $0.id },
            .text("username") { $0.username.description },
            .text("name") { $0.profile.name },
            .text("email") { $0.profile.email },
            .flag("emailConfirmed") { $0.isEmailConfirmed },
            .date("dateOfBirth", .orNull) { $0.profile.dateOfBirth },
            .text("location", .orNull) { $0.profile.location },
            .member("roles", .list(of: .choice(Roles.names.map(\.name)))) { $0.roles.names },
            .time("createdAt") { $0.createdAt },
            .time("updatedAt") { $0.updatedAt },
        ]
    )

    /// A byte limit applied before the domain's rules. No valid name is longer.
    package static let textBytes = 0...4_096

    /// The body of a sign-up request.
    package struct Applicant: Sendable {
        package let username: Username
        package let password: String
        package let profile: Profile

        package init(username: Username, password: String, profile: Profile) {
            self.username = username
            self.password = password
            self.profile = profile
        }

        @Sendable package static func read(_ body: inout Body) -> Self {
            Self(
                username: body.required("username", .newUsername, "The login name. Case-insensitive."),
                password: body.required("password", .password(PasswordRule.newBytes)),
                profile: Profile(
                    name: body.required("name", .text(1...200, bytes: textBytes)),
                    email: body.required("email", .email),
                    dateOfBirth: body.optional("dateOfBirth", .date),
                    location: body.optional("location", .text(1...200, bytes: textBytes))
                )
            )
        }
    }

    struct ProfileChange: Sendable {
        let name: String?
        let email: String?
        let dateOfBirth: Change<CalendarDate>
        let location: Change<String>
        let currentPassword: String?

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                name: body.change("name", .text(1...200, bytes: textBytes)),
                email: body.change("email", .possiblyStoredEmail),
                dateOfBirth: body.removableChange("dateOfBirth", .date),
                location: body.removableChange("location", .text(1...200, bytes: textBytes)),
                currentPassword: body.alternative(
                    "currentPassword",
                    .password(PasswordRule.anyBytes),
                    "If `email` changes without it, password resets go to the old address for seven days."
                )
            )
        }

        func apply(to profile: inout Profile) {
            if let name { profile.name = name }
            if let email { profile.email = email }
            dateOfBirth.apply(to: &profile.dateOfBirth)
            location.apply(to: &profile.location)
        }
    }

    struct PasswordChange: Sendable {
        let old: String
        let new: String

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                old: body.required("currentPassword", .password(PasswordRule.anyBytes)),
                new: body.required("newPassword", .password(PasswordRule.newBytes))
            )
        }
    }

    @Sendable package static func roles(_ body: inout Body) -> Roles {
        body.required("roles", .roles, "The user's complete set of roles.")
    }
}

// MARK: Rules

package struct NewUsernameRule: Rule {
    package var schema: Schema { .string(length: 1...64, pattern: "^(?![0-9]*$)[A-Za-z0-9._+@-]+$") }
    package var example: JSONInput { .string("ada") }

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> Username? {
        guard let text = input.plainText(&errors, bytes: UserSchemas.textBytes) else { return nil }
        guard let username = Username(new: text.trimmed) else {
            errors.add("must be 1 to 64 of a-z, A-Z, 0-9 and . _ - + @, and not digits only")
            return nil
        }
        return username
    }
}

struct RolesRule: Rule {
    var schema: Schema { .list(of: .choice(Roles.names.map(\.name)), 1...Int.max) }
    var example: JSONInput { .array([.string("donor"), .string("organizer")]) }

    func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> Roles? {
        guard case .array(let elements) = input else {
            errors.add("must be an array, not \(input.kind)")
            return nil
        }
        var roles = Roles()
        for (position, element) in elements.enumerated() {
            guard case .string(let name) = element, let role = Roles(named: name) else {
                let names = Roles.names.map(\.name).joined(separator: ", ")
                errors.add("must be one of \(names)", at: "/\(position)")
                continue
            }
            roles.formUnion(role)
        }
        if elements.isEmpty { errors.add("must have at least one") }
        return roles.isEmpty ? nil : roles
    }
}

extension Rule where Self == NewUsernameRule { package static var newUsername: Self { Self() } }
extension Rule where Self == RolesRule { static var roles: Self { Self() } }
