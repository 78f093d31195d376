import Testing

@testable import HookPayloads

/// A message says everything that its payload says, and says it once.
@Suite struct RepeatedTextTests {
    @Test(
        arguments: ["merge_request", "issue"],
        [
            ("{}", false), (#"{"updated_at":{"previous":"1","current":"2"}}"#, false),
            (#"{"labels":{"previous":[],"current":[]}}"#, false),
            (#"{"title":{"previous":"a","current":"Row"}}"#, true),
        ])
    func `an update on GitLab is posted only if it changes something`(kind: String, update: (String, Bool)) throws {
        let item = #""object_attributes":{"iid":7,"title":"Row","action":"update"}"#
        let text = try hookText(
            #"{"object_kind":"\#(kind)",\#(item),"changes":\#(update.0),"project":{"name":"boat"}}"#)
        #expect((text != nil) == update.1)
    }

    @Test func `a picture keeps its fallback`() throws {
        let text = try hookText(#"{"attachments":[{"fallback":"Load is 9","image_url":"https://a.example/a.png"}]}"#)
        #expect(text?.hasPrefix("Load is 9\n") == true && text?.contains("https://a.example/a.png") == true)
    }

    @Test(arguments: [("db1 is down", 1), (#"Alert\ndb1 is down"#, 1), ("Again: db1 is down", 2)])
    func `a text that an attachment's blocks repeat is left out`(own: String, count: Int) throws {
        let header = #"{"type":"header","text":{"type":"plain_text","text":"Alert"}}"#
        let section = #"{"type":"section","fields":[{"type":"mrkdwn","text":"*Message*\ndb1 is down"}]}"#
        let text = try hookText(#"{"text":"\#(own)","attachments":[{"blocks":[\#(header),\#(section)]}]}"#)
        #expect(text?.ranges(of: "db1 is down").count == count)
    }
}
