import ChatModel
import ClusterModel
import JSON

// The bodies of requests about accounts and sessions.

package struct RegisterRequest: Sendable, Hashable {
    /// Folded to lower case.
    package let username: String
    package let password: String
    package let email: String?
    package let displayName: String
    package let invite: String?
    package let setupCode: String?

    package init(_ object: JSONObject) throws(Problem) {
        var fields = FieldReader(object)
        let username = fields.string("username", .username)
        let password = fields.string("password", .password)
        let email = fields.optionalString("email", .emailAddress)
        let displayName = fields.optionalString("display_name", .displayName)
        let invite = fields.optionalString("invite")
        let setupCode = fields.optionalString("setup_code")
        if let complaint = username.flatMap({ ReservedUsername.complaint(about: $0) }) {
            fields.refuse("username", complaint)
        }
        if let problem = fields.problem { throw problem }
        guard let username, let password else { throw Problem(.invalid) }
        self.username = FoldedName.username(username)
        self.password = password
        self.email = email
        self.displayName = displayName ?? username
        self.invite = invite
        self.setupCode = setupCode
    }
}

/// Names and passwords are not held against the rules of new ones here: what breaks them is simply wrong.
package struct LoginRequest: Sendable, Hashable {
    /// What is longer can be neither a name nor a password that somebody has.
    package static let bytesMax = 1_024

    package let username: String
    package let password: String
    /// From an authenticator app, or a recovery code.
    package let code: String?

    package init(_ object: JSONObject) throws(Problem) {
        var fields = FieldReader(object)
        let username = fields.string("username")
        let password = fields.string("password")
        let code = fields.optionalString("totp")
        for (name, text) in [("password", password), ("username", username), ("totp", code)] {
            guard let text, text.utf8.count > Self.bytesMax else { continue }
            fields.refuse(name, .tooLong(max: Self.bytesMax, .bytes))
        }
        if let problem = fields.problem { throw problem }
        guard let username, let password else { throw Problem(.invalid) }
        self.username = FoldedName.typedUsername(username)
        self.code = code?.isEmpty == true ? nil : code
        self.password = password
    }
}

package struct RefreshRequest: Sendable, Hashable {
    package let refreshToken: String

    package init(_ object: JSONObject) throws(Problem) {
        var fields = FieldReader(object)
        let token = fields.string("refresh_token")
        if let problem = fields.problem { throw problem }
        guard let token else { throw Problem(.invalid) }
        self.refreshToken = token
    }
}

/// `PUT /v1/users/me/password`
package struct PasswordRequest: Sendable, Hashable {
    /// Not held against the rules of new ones: an old password may break them.
    package let currentPassword: String
    package let newPassword: String

    package init(_ object: JSONObject) throws(Problem) {
        var fields = FieldReader(object)
        let current = fields.string("current_password")
        let new = fields.string("new_password", .password)
        if let current, current.utf8.count > LoginRequest.bytesMax {
            fields.refuse("current_password", .tooLong(max: LoginRequest.bytesMax, .bytes))
        }
        if let problem = fields.problem { throw problem }
        guard let current, let new else { throw Problem(.invalid) }
        self.currentPassword = current
        self.newPassword = new
    }
}

/// `PUT /v1/admin/users/{id}/password`
package struct PasswordResetRequest: Sendable, Hashable {
    package let newPassword: String

    package init(_ object: JSONObject) throws(Problem) {
        var fields = FieldReader(object)
        let new = fields.string("new_password", .password)
        if let problem = fields.problem { throw problem }
        guard let new else { throw Problem(.invalid) }
        self.newPassword = new
    }
}
