import Testing

@testable import Import

@Suite struct PeopleMapTests {
    private func pairs(_ bytes: [UInt8]) throws -> [String] {
        try PeopleMapFile.mappings(in: bytes, path: "map.csv").map { "\($0.person)=\($0.account)" }
    }

    @Test(arguments: [
        "U1,ada\nU2,ben", "U1=ada\nU2=ben\n", "key,username\r\nU1,ada\r\nU2,ben\r\n", "U1\tada\rU2\tben\r",
        "\u{FEFF}sep=;\nPeople\n\nName;Username;Slack ID\n\"Lovelace; Ada\";@ada;U1\nBen; ben ;\"U2\"\nCy;;U3\n;;\n",
        "# From HR, in March\n,U1,ada,\n,U2,ben,\n",
    ])
    func `a table is read as people save it`(text: String) throws {
        #expect(try self.pairs(Array(text.utf8)) == ["U1=ada", "U2=ben"])
        #expect(try self.pairs(text.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }) == ["U1=ada", "U2=ben"])
    }

    @Test(arguments: [
        ("U1,ada,Ada\n", "two columns"), ("key,username\nU1,\n", "no row"),
        ("key,username\nU1,ada\nU2\n", "line 3: the username"),
        ("key,username\n,ada\n", "line 2: the key"), ("U1,ada\n\"U2,ben\nU3,cy\n", "line 2"),
        ("PK\u{3}\u{4}", "workbook"),
    ])
    func `an unclear table is refused with its cause`(text: String, cause: String) {
        let failure = #expect(throws: ImportFailure.self) { try self.pairs(Array(text.utf8)) }
        #expect(failure?.description.contains(cause) == true)
    }

    @Test(arguments: [
        ("bo", "Robert Birch", "bo · Robert Birch"), ("Zoe", "Zoë Muller", "Zoë Muller"),
        ("rbirch", "Robert Birch", "Robert Birch"), ("Ann Alder (away)", "Ann Alder", "Ann Alder (away)"),
        ("bo", "", "bo"), ("Kimmy", "Kim", "Kimmy"), ("🦉", "Ann", "🦉 · Ann"),
    ])
    func `a display name has the words of both names`(chosen: String, real: String, shown: String) {
        #expect(PersonName.joined(chosen: chosen, real: real, username: "rbirch") == shown)
    }
}
