import Foundation

/// Passwords are compared by the letters that somebody typed, not by the bytes that the keyboard made of them: `ä` comes as
/// one scalar or as two, digits and blanks come wide.
package enum PasswordForm {
    /// NFKC.
    package static func folded(_ password: String) -> String {
        password.utf8.allSatisfy { $0 < 0x80 } ? password : password.precomposedStringWithCompatibilityMapping
    }
}
