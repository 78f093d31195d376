import ClusterModel
import Foundation
import SignOn

/// Verifies a response with xmlsec1 and returns the XML that xmlsec1 digested. Only that XML is trusted, so moving
/// signed elements around in a response (signature wrapping) cannot change who signs in.
struct SignatureVerifier: Sendable {
    private static let canonicalizations: Set = [
        "http://www.w3.org/2001/10/xml-exc-c14n#", "http://www.w3.org/2001/10/xml-exc-c14n#WithComments",
        "http://www.w3.org/TR/2001/REC-xml-c14n-20010315",
    ]
    /// No XPath or XSLT: they are programs, and would run before the signature is checked.
    private static let transforms = canonicalizations.union(["http://www.w3.org/2000/09/xmldsig#enveloped-signature"])
    private static let signatureMethods = Set(
        ["rsa-sha256", "rsa-sha384", "rsa-sha512", "ecdsa-sha256", "ecdsa-sha384", "ecdsa-sha512"].map {
            "http://www.w3.org/2001/04/xmldsig-more#" + $0
        })
    private static let digestMethods: Set = [
        "http://www.w3.org/2001/04/xmlenc#sha256", "http://www.w3.org/2001/04/xmldsig-more#sha384",
        "http://www.w3.org/2001/04/xmlenc#sha512",
    ]

    private let program: XMLSecProgram
    private let reader: XMLReader

    init(program: XMLSecProgram, reader: XMLReader) {
        self.program = program
        self.reader = reader
    }

    private func versionOptions() async throws(SignOnError) -> [String] {
        // From 1.3 on, a key that the signature does not name is used, and the report printed, only on request.
        try await self.program.version().starts(with: "xmlsec1 1.2.") ? [] : ["--lax-key-search", "--verbose"]
    }

    /// Returns the signed element: the whole response if it has a signature, else its assertion.
    /// nil if none of the certificates (in DER) verifies it.
    func signedElement(
        of response: XMLElement, source: XMLSource, certificates: [[UInt8]]
    ) async throws(SignOnError) -> XMLElement? {
        let isResponseSigned = try response.optional(.signature, "Signature") != nil
        let target = isResponseSigned ? response : try response.one(.assertion, "Assertion")
        guard let signature = try target.optional(.signature, "Signature") else {
            throw .invalid("neither the response nor its assertion is signed")
        }
        let id = try Self.uniqueID(of: target, in: response)
        try Self.checkShape(of: signature, covering: id)

        let path = "/*" + (isResponseSigned ? "" : Self.step(to: target)) + Self.step(to: signature)
        let options = try await self.versionOptions()
        // Keys and certificates inside the response are ignored, and nothing outside it is read.
        let arguments =
            ["--verify"] + options + [
                "--enabled-key-data", "raw-x509-cert", "--enabled-reference-uris", "same-doc", "--ignore-manifests",
                "--pubkey-cert-der", XMLSecProgram.extraPath, "--id-attr:ID", "\(target.namespace):\(target.name)",
                "--node-xpath", path, "--store-references", XMLSecProgram.inputPath,
            ]
        // xmlsec1 tries only its first key.
        for certificate in certificates {
            guard let report = try await self.program.run(arguments, input: source.bytes, extra: certificate) else {
                continue
            }
            let signed = try self.reader.parse(XMLSource(Self.digestedXML(in: report)))
            guard signed.namespace == target.namespace, signed.name == target.name, signed["ID"] == id else {
                throw .invalid("the signature covers another element")
            }
            return signed
        }
        return nil
    }

    /// The report also quotes unsigned parts of the response. A second start marker is therefore a forgery.
    static func digestedXML(in report: [UInt8]) throws(SignOnError) -> Data {
        let report = Data(report)
        let start = Data("== PreDigest data - start buffer:\n".utf8)
        guard let first = report.range(of: start), report.range(of: start, options: .backwards) == first,
            let end = report.range(of: Data("\n== PreDigest data - end buffer".utf8), options: .backwards),
            first.upperBound <= end.lowerBound
        else { throw .invalid("xmlsec1 did not report exactly one signed element") }
        let buffer = report[first.upperBound..<end.lowerBound]
        return buffer.first == UInt8(ascii: "<") ? buffer : try self.hexDecoded(buffer)
    }

    /// Newer versions of xmlsec1 print the buffer as lines of hexadecimal digits.
    private static func hexDecoded(_ text: Data) throws(SignOnError) -> Data {
        guard let bytes = Hexadecimal.bytes(text.filter { $0 != UInt8(ascii: "\n") }) else {
            throw .unavailable("this version of xmlsec1 reports in an unknown format")
        }
        return Data(bytes)
    }

    private static func step(to element: XMLElement) -> String {
        "/*[local-name()='\(element.name)' and namespace-uri()='\(element.namespace)']"
    }

    private static func uniqueID(of target: XMLElement, in response: XMLElement) throws(SignOnError) -> String {
        // xmlsec1 puts the ID into an XPointer expression.
        guard let id = target["ID"], id.utf8.count <= 256, id.wholeMatch(of: /[A-Za-z0-9_.:-]+/) != nil else {
            throw .invalid("the ID of \(target.name) is \(quoted(target["ID"])), which is not valid")
        }
        let holders = response.search { element in
            element.attributes.contains { $0.value == id && ($0.key.lowercased() == "id" || $0.key.hasSuffix(":id")) }
        }
        guard holders.count == 1 else { throw .invalid("several elements have the signed ID") }
        return id
    }

    private static func checkShape(of signature: XMLElement, covering id: String) throws(SignOnError) {
        let allowed = ["SignedInfo", "SignatureValue", "KeyInfo"]
        guard signature.children.allSatisfy({ child in allowed.contains { child.isNamed(.signature, $0) } }) else {
            throw .invalid("the signature contains other elements than \(allowed.joined(separator: ", "))")
        }
        let info = try signature.one(.signature, "SignedInfo")
        let reference = try info.one(.signature, "Reference")
        guard reference["URI"] == "#" + id else {
            throw .invalid("the signature refers to \(quoted(reference["URI"])), not to the element that contains it")
        }
        let transforms = try reference.optional(.signature, "Transforms")?.children ?? []
        guard transforms.count <= 2 else { throw .invalid("the signature has too many transforms") }
        for transform in transforms { try self.check(transform, isIn: self.transforms) }
        try self.check(info.one(.signature, "CanonicalizationMethod"), isIn: self.canonicalizations)
        let advice = "; the provider must sign with RSA or ECDSA, and SHA-256 or stronger"
        try self.check(info.one(.signature, "SignatureMethod"), isIn: self.signatureMethods, advice: advice)
        try self.check(reference.one(.signature, "DigestMethod"), isIn: self.digestMethods, advice: advice)
    }

    private static func check(_ method: XMLElement, isIn allowed: Set<String>, advice: String = "") throws(SignOnError)
    {
        guard allowed.contains(method["Algorithm"] ?? "") else {
            throw .invalid("the algorithm \(quoted(method["Algorithm"])) is not supported\(advice)")
        }
    }
}
