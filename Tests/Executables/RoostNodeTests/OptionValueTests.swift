import Testing

@testable import RoostNode

@Suite struct OptionValueTests {
    @Test func shardListsAreSortedAndHaveNoDuplicates() {
        #expect(ShardList("all") == ShardList.all)
        #expect(ShardList("17-19,3,0,18") == ShardList.some([0, 3, 17, 18, 19]))
    }

    @Test(arguments: ["", "1,", "-1", "1-", "3-2", "1-2-3", "65536", "all,1", "1, 2"])
    func aMalformedShardListIsRefused(text: String) {
        #expect(ShardList(text) == nil)
    }

    @Test func byteSizesAreBinaryAndPrintInTheLargestExactUnit() {
        #expect(ByteSize("500M")?.bytes == 524_288_000)
        #expect(ByteSize("2g")?.bytes == 2_147_483_648)
        let printed = ["0", "1000", "1024", "1536K", "2048M"].map { ByteSize($0)?.description }
        #expect(printed == ["0", "1000", "1K", "1536K", "2G"])
    }

    @Test(arguments: ["", "M", "-1", "1.5G", "1MB", "17179869184G"])
    func aMalformedOrOverflowingByteSizeIsRefused(text: String) {
        #expect(ByteSize(text) == nil)
    }

    @Test func timeSpansPrintInTheLargestExactUnit() throws {
        let spans = try ["90", "120s", "15m", "48h", "36500d"].map { try TimeSpan($0, option: "max-age") }
        #expect(spans.map(\.seconds) == [90, 120, 900, 172_800, 3_153_600_000])
        #expect(spans.map(\.description) == ["90s", "2m", "15m", "2d", "36500d"])
    }

    @Test(arguments: ["", "d", "+5s", "1.5h", "1w"])
    func aMalformedTimeSpanNamesTheOption(text: String) {
        let error = #expect(throws: UsageError.self) { try TimeSpan(text, option: "max-age") }
        #expect(error?.description == "--max-age: '\(text)' is not a duration such as 30s, 15m, 12h or 7d")
    }

    @Test(arguments: ["0", "36501d", "99999999999999999999"])
    func aTimeSpanOutOfRangeNamesTheRange(text: String) {
        let error = #expect(throws: UsageError.self) { try TimeSpan(text, option: "max-age") }
        #expect(error?.description == "--max-age: '\(text)' is not between 1s and 36500d")
    }

    @Test func usageErrorsMaskPasswordsAndKeys() {
        #expect(UsageError("'smtp://ann:p@ss@mail.test:25'").description == "'smtp://***@mail.test:25'")
        #expect(UsageError("'roost-key-v1:0123456789abcdef_-'").description == "'roost-key-v1:***'")
    }
}
