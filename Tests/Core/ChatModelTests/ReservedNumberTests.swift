import ChatMachine
import Testing

@Suite struct ReservedNumberTests {
    @Test(arguments: [2, 3, 4, 6, 9, 18, 34, 37, 53, 64, 65] as [UInt16])
    func `no command takes a reserved number`(number: UInt16) {
        #expect(CommandKind(rawValue: number) == nil)
    }
}
