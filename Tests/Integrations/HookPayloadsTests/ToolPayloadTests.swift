import Testing

@testable import HookPayloads
@testable import SlackFormat

/// Payloads of tools, made for these tests with the fields that the tools send.
@Suite struct ToolPayloadTests {
    private static let common = #""repository":{"name":"boat","full_name":"sea/boat"},"sender":{"login":"lin"}"#
    private static let request = #""number":7,"title":"Fix <stdin> & `-v`","html_url":"https://git.example/7""#

    @Test(arguments: [
        ("ping", #""zen":"z","hook":{}"#, "Webhook for sea/boat is connected."),
        (
            "push",
            #""ref":"refs/heads/main","commits":[{"message":"Row *faster*\n\nwhy","url":"https://git.example/c"}]"#,
            "**lin** pushed to boat:main: [Row \\*faster\\*](https://git.example/c)"
        ),
        (
            "push",
            #""ref":"refs/heads/v/2","forced":true,"compare":"https://git.example/d","commits":[{"message":"a"},{"message":"b"},{"message":"c"},{"message":"d"},{"message":"e"},{"message":"f"},{"message":"g"}]"#,
            "**lin** force-pushed 7 commits to [boat:v/2](https://git.example/d)\n- g\n- f\n- e\n- d\n- c\nand 2 more"
        ),
        ("push", #""ref":"refs/heads/old","deleted":true,"commits":[]"#, "**lin** deleted branch boat:old"),
        ("create", #""ref":"v1","ref_type":"tag""#, "**lin** created tag boat:v1"),
        (
            "pull_request",
            #""action":"opened","pull_request":{\#(Self.request),"body":"<!-- x -->\r\nReads *it*.","additions":3,"deletions":1,"base":{"ref":"main"},"head":{"ref":"fix"}}"#,
            "**lin** opened [#7 Fix <stdin> & `-v`](https://git.example/7)\nmain ← fix · +3 −1\n> Reads *it*."
        ),
        (
            "pull_request", #""action":"closed","pull_request":{\#(Self.request),"merged":true}"#,
            "**lin** merged [#7 Fix <stdin> & `-v`](https://git.example/7)"
        ),
        (
            "pull_request", #""action":"ready_for_review","pull_request":{\#(Self.request)}"#,
            "**lin** marked ready for review [#7 Fix <stdin> & `-v`](https://git.example/7)"
        ),
        (
            "issues", #""action":"opened","issue":{"number":8,"title":"@everyone *look*","body":null}"#,
            "**lin** opened issue #8 @everyone \\*look\\*"
        ),
        (
            "issue_comment",
            #""action":"created","issue":{\#(Self.request)},"comment":{"body":"Yes.\n\n```\ncode\n```","html_url":"https://git.example/7#1"}"#,
            "**lin** commented on [#7 Fix <stdin> & `-v`](https://git.example/7#1)\n> Yes."
        ),
        (
            "pull_request_review",
            #""action":"submitted","pull_request":{\#(Self.request)},"review":{"state":"approved","body":null}"#,
            "**lin** approved [#7 Fix <stdin> & `-v`](https://git.example/7)"
        ),
        (
            "workflow_run",
            #""action":"completed","workflow_run":{"name":"CI","conclusion":"failure","head_branch":"fix","display_title":"Fix it","run_number":4,"run_attempt":2}"#,
            "❌ **CI** failed on fix: Fix it\nrun 4, attempt 2"
        ),
        ("status", #""state":"error","context":"lint","description":"2 faults""#, "❌ **lint** failed: 2 faults"),
        (
            "dependabot_alert",
            #""action":"created","alert":{"dependency":{"package":{"name":"rope"}},"security_advisory":{"summary":"rope tears","severity":"high"},"security_vulnerability":{"first_patched_version":{"identifier":"2.1"}}}"#,
            "⚠️ sea/boat: **rope** tears (high)\nfixed in 2.1"
        ),
        ("merge_queue_of_2031", #""action":"sorted_out""#, "**lin**: merge queue of 2031 sorted out in sea/boat"),
        ("gollum", #""pages":[]"#, "**lin** edited the wiki in sea/boat"),
    ])
    func `GitHub's events are sentences`(event: String, fields: String, expected: String) throws {
        let body = "{\(fields),\(Self.common)}"
        #expect(try hookText(body, .github, event: event) == expected)
        // As a form, and at the address without a suffix.
        #expect(try hookText("payload=" + body, event: event) == expected)
    }

    @Test(arguments: [
        ("workflow_run", #"{"workflow_run":{"conclusion":null,"status":"queued"}}"#),
        ("status", #"{"state":"pending"}"#), ("release", #"{"action":"edited","release":{"name":"1"}}"#),
    ])
    func `steps on the way are no messages`(event: String, body: String) throws {
        #expect(try hookText(body, .github, event: event) == nil)
    }

    private static func alert(_ status: String, _ instance: String, _ more: String = "") -> String {
        #"{"status":"\#(status)","labels":{"alertname":"Full","instance":"\#(instance)","severity":"page"},"annotations":{"summary":"Disk of \#(instance)"},"startsAt":"2030-01-02T03:00:00Z","endsAt":"2030-01-02T05:30:00+01:00","generatorURL":"https://p.example/g"\#(more)}"#
    }

    @Test(arguments: [
        (
            Self.alert("firing", "db1:9100"), "",
            "🔴 **Full**: [Disk of db1:9100](https://p.example/g)\ninstance: db1:9100 · severity: page"
        ),
        (Self.alert("resolved", "db1"), "", "🟢 **Full** resolved after 1 h 30 min: [Disk of db1](https://p.example/g)"),
        (
            [Self.alert("firing", "a:1"), Self.alert("firing", "b:1"), Self.alert("firing", "c:1")].joined(
                separator: ","),
            #","status":"firing","truncatedAlerts":14,"commonLabels":{"alertname":"Full"}"#,
            "🔴 **Full**: 17 firing: a, b and 15 more"
        ),
        (
            [Self.alert("resolved", "a"), Self.alert("firing", "b")].joined(separator: ","), #","status":"firing""#,
            "🔴 **Alerts**: 1 firing, 1 resolved\nseverity: page\n🔴 [b](https://p.example/g): Disk of b\n🟢 [a](https://p.example/g) resolved after 1 h 30 min: Disk of a"
        ),
        (
            #"{"labels":{"alertname":"Full"},"annotations":{"summary":"Disk","runbook_url":"https://w.example/full"}}"#,
            "",
            "🔴 **Full**: Disk\n[runbook](https://w.example/full)"
        ),
        (
            [Self.alert("firing", "a"), Self.alert("firing", "b")].joined(separator: ","),
            #","commonAnnotations":{"runbook_url":"RUNBOOK.md#full"}"#,
            "🔴 **Alerts**: 2 firing\nseverity: page\n🔴 [a](https://p.example/g): Disk of a\n🔴 [b](https://p.example/g): Disk of b\nrunbook: RUNBOOK.md#full"
        ),
        (
            Self.alert("firing", "a", #","values":{"A":97.3142,"C":1},"dashboardURL":"https://g.example/d""#), "",
            "🔴 **Full**: [Disk of a](https://p.example/g)\ninstance: a · severity: page · A = 97.3\n[dashboard](https://g.example/d)"
        ),
    ])
    func `alerts say what is wrong and where`(alerts: String, more: String, expected: String) throws {
        let body = #"{"version":"4","alerts":[\#(alerts)]\#(more)}"#
        for format in [HookFormat.alertmanager, .grafana, .slack] { #expect(try hookText(body, format) == expected) }
    }

    @Test func `an alert without alerts has its title`() throws {
        let body = #"{"title":"[OK] CPU","state":"ok","message":"fine","ruleUrl":"https://g.example/r"}"#
        #expect(try hookText(body, .grafana) == "🟢 **[[OK] CPU](https://g.example/r)**\nfine")
        #expect(throws: HookRefusal.self) { try hookText(#"{"a":1}"#, .alertmanager) }
    }

    @Test(arguments: [
        (
            #"{"object_kind":"push","ref":"refs/heads/main","after":"1a","user_username":"lin","total_commits_count":30,"project":{"path_with_namespace":"sea/boat","web_url":"https://lab.example/boat"},"commits":[{"message":"a\n"},{"message":"b"}]}"#,
            "**lin** pushed 30 commits to [boat:main](https://lab.example/boat/-/commits/main)\n- b\n- a\nand 28 more"
        ),
        (
            #"{"object_kind":"pipeline","object_attributes":{"id":3,"status":"failed","ref":"main","duration":181},"builds":[{"name":"unit","status":"failed"},{"name":"lint","status":"failed","allow_failure":true}]}"#,
            "❌ Pipeline #3 failed on main after 3 min\nfailed: unit (lint may fail)"
        ),
        (
            #"{"event":{"event_type":"incident.acknowledged","agent":{"summary":"Lin"},"data":{"number":5,"title":"Leak","service":{"summary":"Hull"}}}}"#,
            "🟡 **#5 Leak** acknowledged by Lin\nservice Hull"
        ),
        (
            #"{"installation":{},"action":"created","data":{"issue":{"shortId":"B-1","title":"Oops","culprit":"row"}}}"#,
            "🔴 **B-1 Oops**\nrow"
        ),
        (
            #"{"msg":"x","monitor":{"name":"Shop"},"heartbeat":{"status":1,"time":"2030-01-02 03:10:00","lastDownTime":"2030-01-02 03:04:59.5","ping":12}}"#,
            "🟢 **Shop** up again after 5 min\n12 ms"
        ),
        (#"{"msg":"Test","monitor":null,"heartbeat":null}"#, "Test"),
    ])
    func `other tools are known by their fields`(body: String, expected: String) throws {
        #expect(try hookText(body) == expected)
    }
}
