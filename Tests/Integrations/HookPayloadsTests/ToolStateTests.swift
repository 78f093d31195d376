import Testing

@testable import HookPayloads
@testable import SlackFormat

/// Counts, states and names that a reader acts on.
@Suite struct ToolStateTests {
    private static func group(_ alerts: [(status: String, labels: String)]) throws -> String? {
        let items = alerts.map { #"{"status":"\#($0.status)","labels":{\#($0.labels)}}"# }.joined(separator: ",")
        return try hookText(#"{"alerts":[\#(items)]}"#, .alertmanager)
    }

    @Test(arguments: [
        (#""instance":"ksm:80","pod":"web-1""#, #""instance":"ksm:80","pod":"web-2""#, "web-1", "web-2"),
        (#""instance":"db1:9100","mount":"/""#, #""instance":"db1:9100","mount":"/var""#, "db1 /", "db1 /var"),
        (#""instance":"db1:80""#, #""instance":"db1:81""#, "db1:80", "db1:81"),
        (#""alertname":"Hot","instance":"db1""#, #""alertname":"Full","instance":"db1""#, "Hot db1", "Full db1"),
    ])
    func `alerts are named by what tells them apart`(one: String, two: String, first: String, second: String) throws {
        #expect(
            try Self.group([("resolved", one), ("firing", two)])
                == "🔴 **Alerts**: 1 firing, 1 resolved\n🔴 \(second)\n🟢 \(first) resolved")
    }

    @Test(
        arguments: [
            (
                [#""instance":"a","job":"node","env":"prod","severity":"page","__id__":"7""#], "firing",
                "🔴 **Alert**\ninstance: a · severity: page · env: prod · job: node"
            ),
            (
                [#""instance":"a","env":"prod","severity":"page""#], "resolved",
                "🟢 **Alert** resolved\ninstance: a · env: prod"
            ),
            (
                ["a", "b"].map { #""instance":"\#($0)","env":"staging","severity":"warning""# }, "firing",
                "🔴 **Alerts**: 2 firing\nseverity: warning · env: staging\n🔴 a\n🔴 b"
            ),
            (
                [#""instance":"a","severity":"page""#, #""instance":"b","severity":"info""#], "firing",
                "🔴 **Alerts**: 2 firing\n🔴 a: severity: page\n🔴 b: severity: info"
            ),
            (
                (1...11).map { #""instance":"n\#($0)","env":"prod","severity":"\#($0 == 9 ? "page" : "info")""# },
                "firing",
                "🔴 **Alerts**: 11 firing: n1, n2 and 9 more\nseverity: info, page · env: prod"
            ),
        ] as [([String], String, String)])
    func `alerts show their labels`(labels: [String], status: String, expected: String) throws {
        #expect(try Self.group(labels.map { (status, $0) }) == expected)
    }

    @Test func `a large group names hosts under their own state`() throws {
        let alerts = (1...12).map { (status: $0 == 1 ? "resolved" : "firing", labels: #""instance":"db\#($0):9100""#) }
        #expect(try Self.group(alerts) == "🔴 **Alerts**: 11 firing: db2, db3 and 9 more\n🟢 1 resolved: db1")
    }

    @Test func `a resolved alert names its host`() throws {
        #expect(
            try Self.group([("resolved", #""alertname":"Full","instance":"db1""#)])
                == "🟢 **Full** resolved\ninstance: db1")
    }

    @Test(arguments: [
        (
            "push",
            #""ref":"refs/heads/main","after":"8","compare_url":"https://git.example/d","total_commits":8,"commits":[{"id":"8","message":"new"},{"id":"7","message":"old"}]"#,
            "**lin** pushed 8 commits to [boat:main](https://git.example/d)\n- new\n- old\nand 6 more"
        ),
        ("push", #""ref":"refs/tags/v1","before":"000","after":"1","commits":[]"#, "**lin** created tag boat:v1"),
        ("push", #""ref":"refs/heads/old","before":"1","after":"000""#, "**lin** deleted branch boat:old"),
        (
            "pull_request_rejected",
            #""action":"reviewed","pull_request":{"number":7,"title":"Row"},"review":{"type":"pull_request_review_rejected","content":"No."}"#,
            "**lin** requested changes on #7 Row\n> No."
        ),
        (
            "issues", #""action":"closed","issue":{"number":8,"title":"Sail","state_reason":"not_planned"}"#,
            "**lin** closed issue #8 Sail (not planned)"
        ),
    ])
    func `Gitea and GitHub`(event: String, fields: String, expected: String) throws {
        #expect(
            try hookText(#"{\#(fields),"repository":{"name":"boat"},"sender":{"login":"lin"}}"#, event: event)
                == expected)
    }

    @Test(arguments: [
        (
            #""object_kind":"tag_push","ref":"refs/tags/v1","before":"00","after":"1","total_commits_count":1,"commits":[{"message":"a"}]"#,
            "**lin** created tag boat:v1"
        ),
        (#""object_kind":"push","ref":"refs/heads/main","before":"2","after":"1""#, "**lin** pushed to boat:main"),
        (
            #""object_kind":"merge_request","object_attributes":{"iid":7,"title":"Row","state":"merged"}"#,
            "**lin** merged !7 Row"
        ),
        (
            #""object_kind":"merge_request","object_attributes":{"iid":7,"title":"Row","action":"update","oldrev":"1"}"#,
            "**lin** pushed to !7 Row"
        ),
    ])
    func `GitLab's events`(fields: String, expected: String) throws {
        #expect(try hookText(#"{\#(fields),"user_username":"lin","project":{"name":"boat"}}"#) == expected)
    }

    @Test(arguments: [
        (
            #""action":"created","data":{"issue":{"title":"Oops","count":"3","userCount":2}}"#,
            "🔴 **Oops**\n3 events, 2 users"
        ),
        (#""action":"archived","data":{"issue":{"title":"Oops"}}"#, "⚪ **Oops**\narchived"),
        (#""action":"unresolved","data":{"issue":{"title":"Oops","substatus":"regressed"}}"#, "🔴 **Oops**\nregressed"),
        (#""action":"warning","data":{"metric_alert":{"title":"Slow"}}"#, "🟡 **Slow**"),
        (#""project_name":"boat","level":"warning","culprit":"row","event":{"title":"Oops"}"#, "🟡 **Oops**\nrow"),
    ])
    func `Sentry's states`(fields: String, expected: String) throws {
        #expect(try hookText(#"{"installation":{},\#(fields)}"#) == expected)
    }
}
