import ClusterModel
import JSON
import Testing

@testable import ClientProtocol

/// Days begin and end on the clock of who asks.
@Suite struct SearchTimeTests {
    private func time(_ text: String) throws -> Timestamp { try #require(CalendarTime(text)).timestamp }

    @Test(
        arguments: [
            ("UTC", "2026-12-22", "2026-12-22T00:00:00Z", "2026-12-22T23:59:59.999Z"),
            ("Europe/Berlin", "2026-12-22", "2026-12-21T23:00:00Z", "2026-12-22T22:59:59.999Z"),
            ("Europe/Berlin", "2026-07-01", "2026-06-30T22:00:00Z", "2026-07-01T21:59:59.999Z"),
            // The days on which clocks change have 23 and 25 hours.
            ("Europe/Berlin", "2026-03-29", "2026-03-28T23:00:00Z", "2026-03-29T21:59:59.999Z"),
            ("Europe/Berlin", "2026-10-25", "2026-10-24T22:00:00Z", "2026-10-25T22:59:59.999Z"),
            ("Asia/Kolkata", "2026-12-22", "2026-12-21T18:30:00Z", "2026-12-22T18:29:59.999Z"),
            ("America/Los_Angeles", "2026-12-22", "2026-12-22T08:00:00Z", "2026-12-23T07:59:59.999Z"),
        ] as [(String, String, String, String)])
    func `a day is a day of the zone`(zone: String, day: String, begin: String, end: String) throws {
        let zone = try #require(SearchZone(named: zone))
        let bound = try #require(SearchTime(day))
        #expect(try bound.begin(in: zone) == self.time(begin) && bound.end(in: zone) == self.time(end))
    }

    @Test func `a moment is the same everywhere`() throws {
        let bound = try #require(SearchTime("2026-12-22T10:00:00+01:00"))
        let zone = SearchZone(offsetMinutes: 540)
        #expect(
            try bound.begin(in: zone) == self.time("2026-12-22T09:00:00Z")
                && bound.end(in: zone) == bound.begin(in: .utc))
    }

    @Test(arguments: ["", "noon", "2026-13-01", "2026-02-30", "2026-1-1", "22.12.2026"])
    func `anything else is no bound`(text: String) { #expect(SearchTime(text) == nil) }

    @Test(arguments: ["", "Nowhere/Land", "../etc/passwd", String(repeating: "x", count: 65)])
    func `a zone that nobody knows is none`(name: String) { #expect(SearchZone(named: name) == nil) }
}
