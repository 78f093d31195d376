import ChatModel
import ClientProtocol
import ClusterModel
import JSON
import Testing

@testable import SlackAPI

@Suite struct SlackNamingTests {
    @Test func `ids are read in both forms`() throws {
        let user = try #require(UserID("usr_01jd0m6z5v9k3q8w7x2y4t6r1p"))
        #expect(SlackIDs.slack.user(user) == "U01JD0M6Z5V9K3Q8W7X2Y4T6R1P")
        for text in [SlackIDs.slack.user(user), SlackIDs.slack.bot(user), SlackIDs.native.user(user)] {
            #expect(UserID(slack: text) == user)
        }
    }

    @Test(arguments: [
        "", "C", "U01JD0M6Z5V9K3Q8W7X2Y4T6R1P", "C01jd0m6z5v9k3q8w7x2y4t6r1p", "C01JD0M6Z5V9K3Q8W7X2Y4T6R1",
    ])
    func `other texts are not channel ids`(text: String) {
        #expect(ChannelID(slack: text) == nil)
    }

    @Test func `an older ts has the second and the end of the seq`() {
        let stamp = SlackTimestamp(Timestamp(milliseconds: 1_700_000_000_999), seq: 3_000_120)
        #expect(stamp.description == "1700000000.000120")
        #expect(SlackTimestamp("1700000000.00012") == stamp)
        #expect(SlackTimestamp("1700000000.0001204") == stamp)
        #expect(SlackTimestamp("1700000000")?.description == "1700000000.000000")
    }

    @Test func `a ts has the millisecond and a tag that differs between channels`() throws {
        let time = Timestamp(milliseconds: 1_700_000_000_042)
        let messages = (1...4).map { MessageID(channel: ChannelID(high: 7, low: $0), seq: 12_003) }
        let stamps = messages.map { SlackTimestamp(time, of: $0) }
        #expect(Set(stamps).count == 4)
        for (message, stamp) in zip(messages, stamps) {
            #expect(stamp.description.hasPrefix("1700000000.042") && stamp.millisecond == time)
            #expect(stamp.seqRemainder(in: message.channel) == 3)
            #expect(stamp > (try #require(SlackTimestamp("1700000000.041999"))))
        }
    }

    @Test(arguments: ["", ".", ".5", "-1", "+1", "1e9", "1.2.3", "now", "9223372036854775807", "１"])
    func `other texts are not times`(text: String) {
        #expect(SlackTimestamp(text) == nil)
    }

    @Test(arguments: [("", ""), ("db1", ""), ("", "Incidents"), ("db1 is down", "Incidents ⓘ here")])
    func `topic and purpose share one text`(topic: String, purpose: String) {
        var written = SlackTopic("")
        (written.topic, written.purpose) = (topic, purpose)
        #expect(SlackTopic(written.text) == written)
    }

    @Test func `a form and a query give the same arguments as JSON`() throws {
        let form = try SlackArguments(
            body: Array("users=U1%2CU2&force=1&cursor=&view=%7B%22a%22%3A1%7D".utf8),
            contentType: "application/x-www-form-urlencoded", query: "limit=5&force=0")
        let json = try SlackArguments(
            body: Array(#"{"users":["U1","U2"],"force":true,"cursor":null,"view":{"a":1},"limit":5}"#.utf8),
            contentType: "application/json", query: nil)
        for arguments in [form, json] {
            #expect(arguments.list("users") == ["U1", "U2"])
            #expect(arguments.flag("force"))
            #expect(arguments.text("cursor") == nil)
            #expect(try arguments.integer("limit") == 5)
            #expect(try arguments.json("view") == JSONObject(fields: ["a": 1]).json)
        }
    }
}
