/// The few words of a push notification that are not the sender's, in the languages of the web client.
struct PushPhrases: Sendable {
    let newMessage: String
    let guest: String
    let reminder: String
    let scheduledFailed: String
    let provisioningStopped: String
    let report: String
    let approval: String
    let test: String
    let testBody: String

    /// - Parameter language: a tag such as `de` or `ja-JP`. Any other gets English.
    static func of(_ language: String) -> PushPhrases {
        switch language.prefix(while: \.isLetter).lowercased() {
        case "de":
            PushPhrases(
                newMessage: "Neue Nachricht", guest: "Gast", reminder: "Erinnerung",
                scheduledFailed: "Geplante Nachricht nicht gesendet",
                provisioningStopped: "SCIM-Bereitstellung angehalten", report: "Eine Nachricht wurde gemeldet",
                approval: "Eine Integration wartet auf Freigabe",
                test: "Testbenachrichtigung",
                testBody: "Push-Benachrichtigungen funktionieren auf diesem Gerät.")
        case "ja":
            PushPhrases(
                newMessage: "新しいメッセージ", guest: "ゲスト", reminder: "リマインダー", scheduledFailed: "予約メッセージを送信できませんでした",
                provisioningStopped: "SCIM プロビジョニングが停止しました", report: "メッセージが報告されました",
                approval: "連携が承認を待っています", test: "テスト通知",
                testBody: "このデバイスでプッシュ通知を受信できます。")
        default:
            PushPhrases(
                newMessage: "New message", guest: "Guest", reminder: "Reminder",
                scheduledFailed: "Scheduled message not sent",
                provisioningStopped: "SCIM provisioning has stopped", report: "A message was reported",
                approval: "An integration is waiting for approval",
                test: "Test notification",
                testBody: "Push notifications work on this device.")
        }
    }
}
