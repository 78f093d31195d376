import ClusterModel
import Testing

@testable import ChatModel

@Suite struct WorkspaceSettingTests {
    /// Valid values of a setting, its bounds included.
    private static func values(of setting: WorkspaceSetting) -> [WorkspaceOption.Value] {
        switch setting.kind {
        case .flag: [.flag(false), .flag(true)]
        case .choice(_, let allowed): allowed.map { .choice($0) }
        case .number(let range): [nil, range.lowerBound, range.upperBound].map { .number($0) }
        case .sessionAge: [nil, SessionLimits.seconds.lowerBound, SessionLimits.seconds.upperBound].map { .number($0) }
        case .channels: [.channels([]), .channels([ChannelID(high: 1, low: 2)])]
        case .icon: [.file(nil), .file(FileID(high: 1, low: 2))]
        case .meetingURL: [.text(nil), .text("https://a")]
        }
    }

    @Test func `no two settings share a tag or a name`() {
        let all = WorkspaceSetting.all
        #expect(Set(all.map(\.tag)).count == all.count)
        #expect(Set(all.map(\.name)).count == all.count)
        #expect(WorkspaceSetting.inResponseOrder.map(\.tag).sorted() == all.map(\.tag).sorted())
    }

    @Test func `each value survives encoding and changes only its own setting`() throws {
        let defaults = WorkspaceSettings.initial.options
        for setting in WorkspaceSetting.all {
            for value in Self.values(of: setting) {
                let option = WorkspaceOption(setting, value)
                #expect(option.isWellFormed, "\(setting.name)")
                #expect(try WorkspaceOption(encoded: option.encoded) == option, "\(setting.name)")
                let changed = WorkspaceSettings.initial.setting([option]).changedOptions
                #expect(changed == (defaults.contains(option) ? [] : [option]), "\(setting.name)")
            }
        }
    }

    @Test func `a value outside its bounds or of another kind is not well formed`() {
        let options: [WorkspaceOption] = [
            .set(\.defaultRole, .admin), .set(\.channelPolicy.retentionDaysMin, 0),
            .set(\.sessionLimits.maxAgeSeconds, 1), .set(\.calls.meetingURL, ""),
            WorkspaceOption(WorkspaceSetting.all[0], .flag(true)),
        ]
        for option in options { #expect(!option.isWellFormed, "\(option.name)") }
    }

    @Test func `a choice can be newer than its setting`() {
        #expect(WorkspaceOption.set(\.passwordLogin, .admins).introducedIn == .fourth)
        #expect(WorkspaceOption.set(\.passwordLogin, .adminsAndGuests).introducedIn == .fifth)
    }

    /// Replicas of different releases must write the same record and the same audit entries.
    @Test func `released settings keep their order and data versions`() {
        let released = WorkspaceSetting.all.prefix(19)
        #expect(released.map(\.tag) == [1, 2, 3, 240, 127, 128, 129, 4, 5, 6, 7, 8, 12, 9, 10, 11, 13, 14, 15])
        #expect(released.prefix(4).allSatisfy { $0.introducedIn == .fourth })
        #expect(released.dropFirst(4).allSatisfy { $0.introducedIn == .fifth })
    }
}
