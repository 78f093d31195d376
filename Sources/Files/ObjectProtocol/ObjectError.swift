/// What S3 says when it says no. Its clients decide by `code` and status whether they try again.
package struct ObjectError: Error, Sendable, Hashable {
    package enum Code: String, Sendable, Hashable, CaseIterable {
        case accessDenied = "AccessDenied"
        case badDigest = "BadDigest"
        case clockSkewed = "RequestTimeTooSkewed"
        case contentMismatch = "XAmzContentSHA256Mismatch"
        case entityTooLarge = "EntityTooLarge"
        case incompleteBody = "IncompleteBody"
        case internalError = "InternalError"
        case invalidAccessKey = "InvalidAccessKeyId"
        case invalidArgument = "InvalidArgument"
        case invalidPart = "InvalidPart"
        case invalidPartOrder = "InvalidPartOrder"
        case invalidRange = "InvalidRange"
        case invalidRequest = "InvalidRequest"
        case invalidState = "InvalidObjectState"
        case malformedAuthorization = "AuthorizationHeaderMalformed"
        case malformedQuery = "AuthorizationQueryParametersError"
        case malformedXML = "MalformedXML"
        case methodNotAllowed = "MethodNotAllowed"
        case noSuchKey = "NoSuchKey"
        case noSuchUpload = "NoSuchUpload"
        case notImplemented = "NotImplemented"
        case operationAborted = "OperationAborted"
        case preconditionFailed = "PreconditionFailed"
        case signatureMismatch = "SignatureDoesNotMatch"
        case slowDown = "SlowDown"
        case storageFull = "InsufficientCapacity"
        case unavailable = "ServiceUnavailable"

        package var status: Int {
            switch self {
            case .badDigest, .contentMismatch, .entityTooLarge, .incompleteBody, .invalidArgument, .invalidPart,
                .invalidPartOrder, .invalidRequest, .malformedAuthorization, .malformedQuery, .malformedXML:
                400
            case .accessDenied, .clockSkewed, .invalidAccessKey, .invalidState, .signatureMismatch: 403
            case .noSuchKey, .noSuchUpload: 404
            case .methodNotAllowed: 405
            case .operationAborted: 409
            case .preconditionFailed: 412
            case .invalidRange: 416
            case .internalError: 500
            case .notImplemented: 501
            case .slowDown, .unavailable: 503
            case .storageFull: 507
            }
        }

        package var message: String {
            switch self {
            case .accessDenied: "Access denied."
            case .badDigest: "The checksum does not match the received bytes."
            case .clockSkewed: "The request time is over 15 minutes off. Check the client's clock."
            case .contentMismatch: "The signed SHA-256 does not match the received bytes."
            case .entityTooLarge: "The upload is larger than the declared file size."
            case .incompleteBody: "The body is shorter than its declared length."
            case .internalError: "Internal server error."
            case .invalidAccessKey: "Unknown access key."
            case .invalidArgument: "An argument is not valid."
            case .invalidPart: "A listed part was not uploaded or has a different ETag."
            case .invalidPartOrder: "The parts must be listed in ascending order."
            case .invalidRange: "The range is not satisfiable."
            case .invalidRequest: "The request is not valid."
            case .invalidState: "The file's current state does not allow this operation."
            case .malformedAuthorization: "The Authorization header is malformed."
            case .malformedQuery: "The signature in the URL is malformed."
            case .malformedXML: "The XML document is malformed or has an unexpected structure."
            case .methodNotAllowed: "The method is not allowed here."
            case .noSuchKey: "File not found."
            case .noSuchUpload: "Upload not found."
            case .notImplemented: "This operation is not supported."
            case .operationAborted: "Another operation is in progress."
            case .preconditionFailed: "A request precondition failed."
            case .signatureMismatch: "The signature does not match."
            case .slowDown: "Too many concurrent transfers. Try again shortly."
            case .storageFull: "The disk is full."
            case .unavailable: "The service is temporarily unavailable."
            }
        }
    }

    package let code: Code
    package let message: String

    package init(_ code: Code, _ message: String? = nil) {
        self.code = code
        self.message = message ?? code.message
    }

    /// The document that S3's clients read.
    package func document(resource: String, requestID: String) -> String {
        var writer = XMLWriter()
        writer.element("Error") { writer in
            writer.element("Code", self.code.rawValue)
            writer.element("Message", self.message)
            writer.element("Resource", resource)
            writer.element("RequestId", requestID)
        }
        return writer.text
    }
}
