import ClientProtocol

/// The words of all mails. Each phrase has its English, German and Japanese form side by side.
struct MailPhrases {
    let language: MailLanguage
    let workspace: String

    private func say(_ english: String, _ german: String, _ japanese: String) -> String {
        switch self.language {
        case .english: english
        case .german: german
        case .japanese: japanese
        }
    }

    func subject(_ heading: String) -> String { "[\(self.workspace)] \(heading)" }

    // MARK: Verification

    var verifyHeading: String {
        self.say("Verify your email address", "Bestätige deine E-Mail-Adresse", "メールアドレスの確認")
    }
    func verifyText(_ username: String) -> String {
        self.say(
            "Confirm that this address belongs to the account @\(username). You can then reset your password and get emails about unread messages.",
            "Bestätige, dass diese Adresse zum Konto @\(username) gehört. Danach kannst du dein Passwort zurücksetzen und E-Mails über ungelesene Nachrichten erhalten.",
            "このアドレスがアカウント @\(username) のものであることを確認してください。確認すると、パスワードの再設定や未読メッセージのメール通知を利用できます。")
    }
    var verifyButton: String { self.say("Verify address", "Adresse bestätigen", "アドレスを確認する") }
    var verifyNote: String {
        self.say(
            "The link works once, for 24 hours. If this is not your account, ignore this email.",
            "Der Link gilt einmal und 24 Stunden lang. Wenn das nicht dein Konto ist, ignoriere diese E-Mail.",
            "このリンクは24時間以内に1回だけ使えます。お心当たりがない場合は、このメールを無視してください。")
    }

    // MARK: Password reset

    var resetHeading: String { self.say("Reset your password", "Setze dein Passwort zurück", "パスワードの再設定") }
    func resetText(_ username: String) -> String {
        self.say(
            "Someone asked to reset the password of your account @\(username). A new password signs you out on all devices.",
            "Jemand möchte das Passwort deines Kontos @\(username) zurücksetzen. Ein neues Passwort meldet dich auf allen Geräten ab.",
            "アカウント @\(username) のパスワード再設定がリクエストされました。新しいパスワードを設定すると、すべてのデバイスからサインアウトされます。")
    }
    var resetButton: String { self.say("Choose a new password", "Neues Passwort wählen", "新しいパスワードを設定する") }
    var resetNote: String {
        self.say(
            "The link works once, for one hour. If you did not ask for it, ignore this email. Your password stays the same.",
            "Der Link gilt einmal und eine Stunde lang. Wenn du ihn nicht angefordert hast, ignoriere diese E-Mail. Dein Passwort bleibt dann unverändert.",
            "このリンクは1時間以内に1回だけ使えます。お心当たりがない場合は、このメールを無視してください。パスワードは変更されません。")
    }

    // MARK: Invite

    var inviteHeading: String {
        self.say("Join \(self.workspace)", "Einladung zu \(self.workspace)", "\(self.workspace) への招待")
    }
    func inviteText(_ inviter: String) -> String {
        self.say(
            "\(inviter) has invited you to \(self.workspace), your team's chat.",
            "\(inviter) hat dich zum Team-Chat \(self.workspace) eingeladen.",
            "\(inviter) さんがあなたをチームチャット「\(self.workspace)」に招待しました。")
    }
    var inviteButton: String { self.say("Create your account", "Konto erstellen", "アカウントを作成する") }
    func inviteNote(until time: String) -> String {
        self.say(
            "The invite works once, until \(time). Do not forward this email.",
            "Die Einladung gilt einmal und bis \(time). Leite diese E-Mail nicht weiter.",
            "この招待は \(time) まで1回だけ使えます。このメールは転送しないでください。")
    }

    // MARK: Digest

    func digestHeading(_ count: Int) -> String {
        self.say(
            count == 1 ? "1 unread notification" : "\(count) unread notifications",
            count == 1 ? "1 ungelesene Benachrichtigung" : "\(count) ungelesene Benachrichtigungen",
            "未読の通知が\(count)件あります")
    }
    var directMessages: String { self.say("Direct messages", "Direktnachrichten", "ダイレクトメッセージ") }
    var groupMessages: String { self.say("Group conversation", "Gruppenunterhaltung", "グループの会話") }
    var otherNotifications: String { self.say("For you", "Für dich", "あなたへの通知") }
    var newMessage: String { self.say("New message", "Neue Nachricht", "新しいメッセージ") }
    var reminder: String { self.say("Reminder", "Erinnerung", "リマインダー") }
    var scheduledFailed: String {
        self.say(
            "A scheduled message was not sent", "Eine geplante Nachricht wurde nicht gesendet",
            "予約メッセージを送信できませんでした")
    }
    var provisioningStopped: String {
        self.say(
            "The SCIM token has ended, so people who leave are not deactivated. Create a new token.",
            "Das SCIM-Token ist erloschen, ausgeschiedene Personen werden nicht deaktiviert. Erstelle ein neues Token.",
            "SCIM トークンが失効したため、退職者が無効化されません。新しいトークンを作成してください。")
    }
    var report: String { self.say("A message was reported", "Eine Nachricht wurde gemeldet", "メッセージが報告されました") }
    var approval: String {
        self.say("An integration is waiting for approval", "Eine Integration wartet auf Freigabe", "連携が承認を待っています")
    }
    var guest: String { self.say("Guest", "Gast", "ゲスト") }
    var deletedUser: String { self.say("Deleted user", "Gelöschtes Konto", "削除されたユーザー") }
    var digestButton: String { self.say("Open your inbox", "Posteingang öffnen", "受信トレイを開く") }
    func digestNote(zone: String) -> String {
        self.say(
            "You get this email when notifications stay unread. Replies to it do not reach the chat. Time zone: \(zone).",
            "Du erhältst diese E-Mail, wenn Benachrichtigungen ungelesen bleiben. Antworten darauf erreichen den Chat nicht. Zeitzone: \(zone).",
            "このメールは、通知が未読のままの場合に送信されます。返信してもチャットには届きません。タイムゾーン: \(zone)")
    }
    var settings: String { self.say("Notification settings", "Einstellungen", "通知設定") }
    var unsubscribe: String { self.say("Unsubscribe", "Abbestellen", "配信を停止する") }

    // MARK: Test

    var testHeading: String { self.say("Test email", "Test-E-Mail", "テストメール") }
    var testText: String {
        self.say(
            "Email works. Check that this email is not in the spam folder, and that the link opens your workspace.",
            "Der Versand funktioniert. Prüfe, dass diese E-Mail nicht im Spam-Ordner liegt und der Link deinen Workspace öffnet.",
            "メールは正常に送信されました。このメールが迷惑メールに振り分けられていないこと、リンクからワークスペースが開くことを確認してください。")
    }
    var testButton: String { self.say("Open the workspace", "Workspace öffnen", "ワークスペースを開く") }
}
