import ChatModel
import ClientProtocol
import ClusterModel
import Foundation

/// One mail, ready to be written as a MIME message.
struct OutgoingMail: Sendable {
    /// The left part of the `Message-ID`: hexadecimal, and the same for each attempt.
    let id: String
    let date: Timestamp
    let to: Mailbox
    let content: MailContent
    /// Set for digests: the URL for one-click unsubscribing.
    var unsubscribeURL: String?

    func bytes(from sender: Mailbox) -> [UInt8] {
        // Quoted-printable never writes `=_`, so no text can contain the boundary.
        let boundary = "=_\(self.id)"
        var head = MIME.header("From", mailbox: sender) + MIME.header("To", mailbox: self.to)
        head += MIME.header("Subject", text: self.content.subject)
        head += "Date: \(LocalTime(self.date, in: .gmt).headerText)\r\n"
        head += "Message-ID: <\(self.id)@\(sender.address.asciiDomain)>\r\n"
        // These two keep out-of-office replies away.
        head += "Auto-Submitted: auto-generated\r\nX-Auto-Response-Suppress: All\r\n"
        if let url = self.unsubscribeURL {
            head += "List-Unsubscribe: <\(url)>\r\nList-Unsubscribe-Post: List-Unsubscribe=One-Click\r\n"
        }
        head += "Content-Language: \(self.content.language.rawValue)\r\nMIME-Version: 1.0\r\n"
        head += MIME.folded("Content-Type", ["multipart/alternative;", "boundary=\"\(boundary)\""])
        var bytes = Array((head + "\r\n").utf8)
        for (type, text) in [("plain", self.content.text), ("html", self.content.html)] {
            bytes += "--\(boundary)\r\nContent-Type: text/\(type); charset=utf-8\r\n".utf8
            bytes += "Content-Transfer-Encoding: quoted-printable\r\n\r\n".utf8
            bytes += MIME.quotedPrintable(text)
        }
        return bytes + "--\(boundary)--\r\n".utf8
    }
}
