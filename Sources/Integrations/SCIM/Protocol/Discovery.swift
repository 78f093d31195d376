import ChatModel
import JSON

/// The documents with which the API describes itself.
struct Discovery {
    private static let prefix = "urn:ietf:params:scim:schemas:core:2.0:"

    let baseURL: String

    var configuration: JSONObject {
        let no = JSONValue.of(["supported": .bool(false)])
        let scheme = JSONValue.of([
            "type": .string("oauthbearertoken"), "name": .string("Bearer token"),
            "description": .string("The SCIM token that an administrator created."), "primary": .bool(true),
        ])
        return .of([
            "schemas": .strings([Self.prefix + "ServiceProviderConfig"]), "patch": .of(["supported": .bool(true)]),
            "bulk": .of(["supported": .bool(false), "maxOperations": .integer(0), "maxPayloadSize": .integer(0)]),
            "filter": .of(["supported": .bool(true), "maxResults": .integer(Int64(SCIMPage.entriesMax))]),
            "changePassword": no, "sort": no, "etag": no, "authenticationSchemes": .array([scheme]),
            "meta": self.meta("ServiceProviderConfig", "ServiceProviderConfig"),
        ])
    }

    var resourceTypes: [JSONObject] {
        ResourceType.all.map { type in
            let extensions = type.extensions.map {
                JSONValue.of(["schema": .string($0.name), "required": .bool(false)])
            }
            return .of([
                "schemas": .strings([Self.prefix + "ResourceType"]), "id": .string(type.name),
                "name": .string(type.name), "endpoint": .string("/" + type.endpoint),
                "schema": .string(type.schema.name), "schemaExtensions": extensions.isEmpty ? nil : .array(extensions),
                "meta": self.meta("ResourceType", "ResourceTypes/" + type.name),
            ])
        }
    }

    var schemas: [JSONObject] {
        ResourceType.all.flatMap { type in
            [self.describe(type.schema, as: type.name)]
                + type.extensions.map { self.describe($0, as: "Enterprise" + type.name) }
        }
    }

    private func describe(_ schema: Attribute, as name: String) -> JSONObject {
        .of([
            "schemas": .strings([Self.prefix + "Schema"]), "id": .string(schema.name), "name": .string(name),
            "attributes": .array(schema.children.map(\.definition)),
            "meta": self.meta("Schema", "Schemas/" + schema.name),
        ])
    }

    private func meta(_ type: String, _ path: String) -> JSONValue {
        .of(["resourceType": .string(type), "location": .string("\(self.baseURL)/\(path)")])
    }
}
