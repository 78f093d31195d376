// Dates as people write them, in the languages of the web client.

extension SearchTime {
    /// Also `yesterday`, `last week`, `friday`, `december`, `5 dec 2026`, `2026-12`, `2026`, `5.12.2026` and `12月5日`.
    package init?(words text: String) {
        if let time = SearchTime(text) {
            self = time
            return
        }
        guard text.utf8.count <= 64 else { return nil }
        let text = text.lowercased()
        let words = text.split { " -_,./".contains($0) }.map(String.init)
        let time =
            Self.periods[words.joined(separator: " ")] ?? Self.weekday(words) ?? Self.numeric(text)
            ?? Self.withMonthName(words)
        guard let time, time.exists else { return nil }
        self = time
    }

    private static let periods: [String: SearchTime] = {
        let names: [(SearchTime, String)] = [
            (.ago(0, .day), "today|heute|今日"), (.ago(1, .day), "yesterday|gestern|昨日"),
            (.ago(2, .day), "vorgestern|一昨日"),
            (.ago(0, .week), "week|this week|diese woche|今週"), (.ago(1, .week), "last week|letzte woche|先週"),
            (.ago(0, .month), "month|this month|dieser monat|diesen monat|今月"),
            (.ago(1, .month), "last month|letzter monat|letzten monat|先月"),
            (.ago(0, .year), "year|this year|dieses jahr|今年"), (.ago(1, .year), "last year|letztes jahr|去年|昨年"),
        ]
        return Dictionary(
            uniqueKeysWithValues: names.flatMap { time, all in all.split(separator: "|").map { (String($0), time) } })
    }()

    private static let weekdays = Self.numbered([
        "monday mon montag 月曜 月曜日", "tuesday tue dienstag 火曜 火曜日", "wednesday wed mittwoch 水曜 水曜日",
        "thursday thu donnerstag 木曜 木曜日", "friday fri freitag 金曜 金曜日", "saturday sat samstag 土曜 土曜日",
        "sunday sun sonntag 日曜 日曜日",
    ])

    private static let months = Self.numbered([
        "january jan januar", "february feb februar", "march mar märz", "april apr", "may mai", "june jun juni",
        "july jul juli", "august aug", "september sep sept", "october oct oktober okt", "november nov",
        "december dec dezember dez",
    ])

    /// Each word of a line, with the line's number from 1.
    private static func numbered(_ lines: [String]) -> [String: Int64] {
        Dictionary(
            uniqueKeysWithValues: zip(lines, Int64(1)...).flatMap { line, number in
                line.split(separator: " ").map { (String($0), number) }
            })
    }

    private static func weekday(_ words: [String]) -> SearchTime? {
        let isLast = words.count == 2 && ["last", "letzten", "letzter"].contains(words[0])
        guard isLast || words.count == 1, let day = words.last.flatMap({ Self.weekdays[$0] }) else { return nil }
        return .weekday(day, excludesToday: isLast)
    }

    /// `12/5` is missing on purpose: it is another day in each half of the world.
    private static func numeric(_ text: String) -> SearchTime? {
        let numbers = text.split { !$0.isASCII || !$0.isNumber }
        let values = numbers.compactMap { $0.count <= 4 ? Int64($0) : nil }
        guard values.count == numbers.count else { return nil }
        var shape = ""
        var rest = text[...]
        for number in numbers {
            shape += rest[..<number.startIndex] + (number.count == 4 ? "Y" : "n")
            rest = rest[number.endIndex...]
        }
        switch shape + rest {
        case "Y", "Y年": return .date(year: values[0], month: nil, day: nil)
        case "Y-n", "Y/n", "Y年n月": return .date(year: values[0], month: values[1], day: nil)
        case "Y-n-n", "Y/n/n", "Y年n月n日": return .date(year: values[0], month: values[1], day: values[2])
        case "n.n.Y": return .date(year: values[2], month: values[1], day: values[0])
        case "n.n.": return .date(year: nil, month: values[1], day: values[0])
        case "n月": return .date(year: nil, month: values[0], day: nil)
        case "n月n日": return .date(year: nil, month: values[0], day: values[1])
        default: return nil
        }
    }

    /// A month's name, with a day and a year in any order. In `december 8080`, the number is a word and no year.
    private static func withMonthName(_ words: [String]) -> SearchTime? {
        var (year, month, day): (Int64?, Int64?, Int64?) = (nil, nil, nil)
        for word in words {
            let digits = word.prefix { $0.isASCII && $0.isNumber }
            let suffix = word[digits.endIndex...]
            if let named = Self.months[word], month == nil {
                month = named
            } else if digits.count == 4, ["19", "20"].contains(digits.prefix(2)), suffix.isEmpty, year == nil {
                year = Int64(digits)
            } else if (1...2).contains(digits.count), ["", "st", "nd", "rd", "th"].contains(suffix), day == nil {
                day = Int64(digits)
            } else {
                return nil
            }
        }
        return month == nil ? nil : .date(year: year, month: month, day: day)
    }
}
