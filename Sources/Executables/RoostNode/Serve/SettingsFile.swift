import ClientProtocol
import Foundation
import JSON

/// The configuration file: a JSON object with options as keys. Values are taken as people write them: `64` or `"64"`,
/// `false` or `"off"`, a list or its items with commas.
struct SettingsFile {
    private var values: [SettingName: String] = [:]

    subscript(_ name: SettingName) -> String? { self.values[name] }

    /// - Throws: `UsageError` with the file's name and what is wrong in it.
    init(path: String) throws {
        let data: Data
        do {
            data = try Data(contentsOf: URL(fileURLWithPath: path))
        } catch CocoaError.fileReadNoSuchFile {
            throw UsageError("--config: \(path): no such file; check the path")
        } catch CocoaError.fileReadNoPermission {
            throw UsageError("--config: \(path): permission denied; make the file readable by this user")
        } catch {
            throw UsageError("--config: \(path): \(error.localizedDescription)")
        }
        do {
            try self.init([UInt8](data))
        } catch {
            throw UsageError("--config: \(path): \(error.description)")
        }
    }

    private init(_ bytes: [UInt8]) throws(UsageError) {
        // Some editors begin every file with a byte order mark.
        let text = bytes.starts(with: [0xEF, 0xBB, 0xBF]) ? Array(bytes.dropFirst(3)) : bytes
        let parsed: JSONValue
        do throws(JSONError) {
            parsed = try JSONValue(parsing: text)
        } catch {
            let line = text.prefix(error.offset).count { $0 == UInt8(ascii: "\n") } + 1
            throw UsageError("line \(line): \(error.reason.explanation)")
        }
        guard case .object(let object) = parsed else {
            throw UsageError("line 1: the file must be a JSON object, { … }")
        }
        for member in object.members {
            guard let name = SettingName(rawValue: member.name) else { throw Self.unknown(member.name) }
            self.values[name] = try Self.text(member.value, name)
        }
    }

    private static func unknown(_ key: String) -> UsageError {
        if let name = SettingName.meant(by: key) {
            return UsageError("'\(key)' is not an option; did you mean '\(name.rawValue)'?")
        }
        let names = SettingName.allCases.filter { $0 != .featureVersions }.map(\.rawValue)
        return UsageError("'\(key)' is not an option; valid options are \(names.joined(separator: ", "))")
    }

    /// The value as it would stand on the command line; `null` is an option that is not given.
    private static func text(_ value: JSONValue, _ name: SettingName) throws(UsageError) -> String? {
        switch value {
        case .null: return nil
        case .bool(let bool): return bool ? "true" : "false"
        case .integer(let integer): return "\(integer)"
        case .number(let number): return value.asInteger.map { "\($0)" } ?? "\(number)"
        case .string(let text): return text
        case .array(let items):
            var texts: [String] = []
            for item in items {
                guard item.asArray == nil, let text = try Self.text(item, name) else {
                    throw UsageError("'\(name.rawValue)' must be a list of strings")
                }
                texts.append(text)
            }
            return texts.isEmpty ? nil : texts.joined(separator: ",")
        case .object: throw UsageError("'\(name.rawValue)' must be a string, a number, true, false or a list")
        }
    }
}
