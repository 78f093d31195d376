import ChatModel
import ClusterModel
import Foundation
import JSON

extension ProfileDetailsPatch {
    /// Reads `{title?, time_zone?}`. Null clears a field.
    package init(_ object: JSONObject) throws(Problem) {
        var fields = FieldReader(object)
        let title = object["title"] == .null ? "" : fields.optionalString("title", .topic)
        if let title, title.utf8.count > FormLimits.titleBytesMax || title.count > Self.titleCharactersMax {
            fields.refuse("title", .tooLong(max: Self.titleCharactersMax, .characters))
        }
        let zone = fields.optionalString("time_zone")
        if let zone, !zone.fits(1...FormLimits.tokenBytesMax) || TimeZone(identifier: zone) == nil {
            fields.refuse("time_zone", .invalidTimeZone)
        }
        if let problem = fields.problem { throw problem }
        self.init(title: title, timeZone: object["time_zone"] == .null ? .clear : zone.map { .set($0) } ?? .keep)
    }

    package static let titleCharactersMax = 100
}
