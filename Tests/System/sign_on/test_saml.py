"""Sign-on with SAML: through SimpleSAMLphp, and with responses that the tests alter, replay and wrap."""
import base64
import re
import secrets
import subprocess
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace
from xml.etree import ElementTree

import pytest
from roostkit import cleartext
from roostkit.archives import roost
from roostkit.load import until
from roostkit.nodes import Cluster, free_ports
from roostkit.oidc import Visitor, providers_option
from roostkit.rest import Person, register, unique
from roostkit.saml import DSIG, SAML, Provider, Request, SigningKey, SimpleSAMLphp, moment

# As behind a proxy that ends TLS: no request has this scheme or host.
PUBLIC_URL = "https://chat.example.org"
ADA = {"uid": ["ada"], "displayName": ["Ada Løvelace"], "mail": ["ada@example.org"], "groups": ["staff", "ops"]}
SIGNATURE = re.compile(r"<ds:Signature .*</ds:Signature>", re.S)


def set_public_url(admin):
    assert admin.put("/v1/admin/settings", {"public_url": PUBLIC_URL}).status_code == 200


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("saml")
    idp, rotating, empty = Provider(folder), Provider(folder, "rotating"), Provider(folder, "empty")
    empty.publish()
    with SimpleSAMLphp(folder, {"ada": ADA}) as real:
        providers = {
            "real": real.settings(claims={"id": "uid"}, roles={"ops": "moderator"}), "transient": real.settings(),
            "own": idp.settings(), "staff": idp.settings(required_claims={"groups": ["staff"]}),
            "rotating": rotating.settings(), "empty": empty.settings(),
            "absent": idp.settings(metadata=f"http://127.0.0.1:{free_ports(1)[0]}/metadata")}
        options = ["--registration", "open", "--rate-limits", "off", "--shards", "16"]
        options += providers_option(folder, providers)
        with Cluster(1, options) as cluster:
            node = cluster.start().nodes[0]
            set_public_url(register(node, "admin"))
            real.trust(*(cleartext.get(f"{node.http}/auth/saml/{name}/metadata").text
                         for name in ("real", "transient")))
            yield SimpleNamespace(node=node, real=real, idp=idp, rotating=rotating, folder=folder,
                                  stranger=SigningKey(folder))
            assert node.is_running(), node.tail()


class Flow:
    """One browser's sign-in, from the redirect to the provider on."""

    def __init__(self, node, provider="own", query=""):
        self.node, self.provider, self.visitor = node, provider, Visitor()
        start = self.visitor.get(node, f"/auth/saml/{provider}/start?{query}")
        assert start.status_code == 302, start.text
        self.url = start.headers["location"]
        self.request = Request(self.url)

    def post(self, response, node=None, **options):
        """`response` is XML or a form. A browser sends no cookie with this request from another site."""
        form = response if isinstance(response, dict) else self.request.form(response)
        form = {"RelayState": self.request.query["RelayState"], **form}
        return cleartext.post(f"{(node or self.node).http}/auth/saml/{self.provider}/acs", data=form, timeout=40,
                              headers={"Origin": "https://idp.example.org", **options.pop("headers", {})}, **options)

    def finish(self, response):
        grant = self.visitor.redeem(self.node, self.post(response))
        assert grant.status_code == 200, grant.text
        return Person(self.node, grant.json())

    def fails(self, response, cause, status=400, code="sign_on_invalid"):
        """The response gets no ticket, and the log names the cause."""
        log = self.node.folder / "log"
        before = log.stat().st_size
        result = self.post(response)
        assert result.status_code == status, f"{result.status_code} {result.text}"
        assert result.json()["code"] == code
        until(lambda: cause.encode() in log.read_bytes()[before:], 10, f"{cause!r} in the log:\n{self.node.tail(3)}\n")


def test_simplesamlphp_signs_in_a_person_with_profile_and_role(site):
    flow = Flow(site.node, "real", "next=/%23/saved")
    response = flow.post(site.real.respond(flow.url, "ada"))
    assert response.headers["location"].startswith(PUBLIC_URL + "/#/sign-on/")
    grant = flow.visitor.redeem(site.node, response).json()
    assert grant["next"] == "/#/saved"
    me = Person(site.node, grant).get("/v1/users/me").json()
    assert (me["username"], me["display_name"], me["role"]) == ("ada", "Ada Løvelace", "moderator")
    # The NameID is another one now.
    again = Flow(site.node, "real")
    assert again.finish(site.real.respond(again.url, "ada")).id == me["id"]


def test_a_transient_name_id_is_refused_with_advice(site):
    flow = Flow(site.node, "transient")
    flow.fails(site.real.respond(flow.url, "ada"), "claims.id", 403, "sign_on_refused")


def test_an_altered_response_of_simplesamlphp_is_invalid(site):
    flow = Flow(site.node, "real")
    xml = base64.b64decode(site.real.respond(flow.url, "ada")["SAMLResponse"]).decode()
    altered = xml.replace(">ada<", ">eve<")
    flow.fails(altered, "signature")
    # Without the response's signature, the assertion's counts.
    outer = re.compile(r"<ds:Signature .*?</ds:Signature>", re.S)
    flow.fails(outer.sub("", altered, 1), "signature")
    assert flow.finish(outer.sub("", xml, 1)).name == "ada"


def test_metadata_and_requests_follow_the_public_url(site):
    base = PUBLIC_URL + "/auth/saml/own"
    response = cleartext.get(site.node.http + "/auth/saml/own/metadata", headers={"X-Forwarded-Host": "evil.example"})
    assert response.headers["content-type"].startswith("application/samlmetadata+xml")
    metadata = ElementTree.fromstring(response.content)
    assert metadata.get("entityID") == base + "/metadata"
    assert metadata.find(".//{*}AssertionConsumerService").get("Location") == base + "/acs"
    flow = Flow(site.node, query="next=/" + "a" * 200)
    assert flow.url.startswith(site.idp.sign_on_url + "&SAMLRequest=")
    assert (flow.request.issuer, flow.request.consumer) == (base + "/metadata", base + "/acs")
    assert flow.request.xml.get("Destination") == site.idp.sign_on_url
    assert re.fullmatch(r"[A-Za-z_][\w.-]*", flow.request.id)
    assert len(flow.request.query["RelayState"]) <= 80, "the binding's limit"
    assert cleartext.get(site.node.http + "/auth/saml/nobody/metadata").status_code == 404


def test_a_signature_on_the_response_alone_is_enough(site):
    flow, name = Flow(site.node), unique("ben")
    response = site.idp.response(flow.request, site.idp.assertion(flow.request, name))
    assert flow.finish(site.idp.key.sign(response)).name == name


def test_a_response_signs_in_once_and_only_the_browser_that_asked(site):
    flow = Flow(site.node)
    xml = site.idp.signed(flow.request, unique("cy"))
    accepted = flow.post(xml)
    assert Visitor().redeem(site.node, accepted).status_code in (400, 401)
    assert Flow(site.node).visitor.redeem(site.node, accepted).status_code in (400, 401)
    assert flow.post(xml).status_code == 400
    assert flow.visitor.redeem(site.node, accepted).status_code == 200
    assert flow.post(xml).status_code == 400
    # The signed assertion in a fresh response to the attacker's own request.
    thief = Flow(site.node)
    thief.fails(xml.replace(flow.request.id, thief.request.id, 1), "InResponseTo")


def test_a_response_is_good_only_for_its_provider(site):
    flow = Flow(site.node, "staff")
    flow.request.consumer, flow.request.issuer = (PUBLIC_URL + "/auth/saml/own/" + end for end in ("acs", "metadata"))
    flow.provider = "own"
    assert flow.post(site.idp.signed(flow.request, unique("di"))).status_code == 400


def test_an_unsolicited_response_is_invalid(site):
    flow = Flow(site.node)
    response = site.idp.response(flow.request, site.idp.assertion(flow.request, "eve"))
    unsolicited = re.sub(r' InResponseTo="[^"]*"', "", response)
    flow.fails(site.idp.key.sign(unsolicited), "unsolicited")
    without_state = cleartext.post(site.node.http + "/auth/saml/own/acs", data={
        "SAMLResponse": flow.request.form(site.idp.signed(flow.request, "eve"))["SAMLResponse"]})
    assert (without_state.status_code, without_state.json()["code"]) == (400, "sign_on_invalid")
    flow.request.id = "_" + secrets.token_hex(16)
    assert flow.post(site.idp.signed(flow.request, "eve")).status_code == 400


def changed(pattern, replacement):
    return lambda assertion: re.sub(pattern, replacement, assertion, count=1)


SIGNED_BUT_WRONG = {
    "other issuer": (changed("urn:example:idp", "urn:example:other"), "Issuer"),
    "other audience": (changed("/own/metadata", "/staff/metadata"), "Audience"),
    "no audience": (changed("<saml:AudienceRestriction>.*</saml:AudienceRestriction>", ""), "AudienceRestriction"),
    "second restriction": (changed("</saml:Conditions>", r"<saml:AudienceRestriction><saml:Audience>urn:x"
                                   r"</saml:Audience></saml:AudienceRestriction>\g<0>"), "Audience"),
    "unknown condition": (changed("</saml:Conditions>", r"<saml:Condition/>\g<0>"), "unknown condition"),
    "recipient without TLS": (changed('Recipient="https', 'Recipient="http'), "Recipient"),
    "no request": (changed('InResponseTo="[^"]*"', ""), "InResponseTo"),
    "not a bearer": (changed("cm:bearer", "cm:holder-of-key"), "bearer"),
    "no expiry": (changed('NotOnOrAfter="[^"]*"', ""), "NotOnOrAfter"),
    "confirmation expired": (changed('NotOnOrAfter="[^"]*"', f'NotOnOrAfter="{moment(-90)}"'), "expired"),
    "conditions expired": (changed('NotOnOrAfter="[^"]*">', f'NotOnOrAfter="{moment(-90)}">'), "expired"),
    "not yet valid": (changed('NotBefore="[^"]*"', f'NotBefore="{moment(86_400)}"'), "not valid before"),
    "not a time": (changed('NotBefore="[^"]*"', 'NotBefore="soon"'), "not a time"),
    "no authentication": (changed("<saml:AuthnStatement [^>]*>", ""), "AuthnStatement"),
    "two subjects": (changed("<saml:Subject>.*</saml:Subject>", r"\g<0>\g<0>"), "more than one Subject"),
}


@pytest.mark.parametrize("case", SIGNED_BUT_WRONG)
def test_a_signed_assertion_must_be_for_this_request_here_and_now(site, case):
    change, cause = SIGNED_BUT_WRONG[case]
    flow = Flow(site.node)
    assertion = site.idp.key.sign(change(site.idp.assertion(flow.request, "eve")))
    flow.fails(site.idp.response(flow.request, assertion), cause)


def test_clocks_may_differ_a_little(site):
    for times in ({"not_before": 50}, {"not_before": -300, "expires": -5}):
        flow, name = Flow(site.node), unique("flo")
        assert flow.finish(site.idp.signed(flow.request, name, **times)).name == name


def test_wrapped_responses_are_invalid(site):
    flow, idp, name = Flow(site.node), site.idp, unique("mallory")
    good, forged = idp.key.sign(idp.assertion(flow.request, name)), idp.assertion(flow.request, "victim")
    signature, bare = SIGNATURE.search(good)[0], SIGNATURE.sub("", good)
    twin = bare.replace(name, "victim")

    def insert(xml, content):
        return xml.replace("</saml:Issuer>", "</saml:Issuer>" + content, 1)

    def holding(signed, content):
        return signed.replace("</ds:Signature>", f"<ds:Object>{content}</ds:Object></ds:Signature>")

    for content in (forged + good, good + forged, twin + good, insert(forged, good), insert(twin, signature) + bare,
                    insert(forged, holding(signature, bare)), f"<samlp:Extensions>{good}</samlp:Extensions>{forged}",
                    holding(good, forged), insert(twin, signature + f"<saml:Advice>{bare}</saml:Advice>")):
        flow.fails(idp.response(flow.request, content), "one assertion")
    flow.fails(idp.response(flow.request, forged), "is signed")
    flow.fails(idp.response(flow.request, insert(forged, signature)), "refers to")
    flow.fails(idp.response(flow.request, insert(twin, signature)), "signature")
    flow.fails(idp.response(flow.request, insert(good, signature)), "more than one Signature")
    flow.fails(idp.response(flow.request, f"<samlp:Extensions>{good}</samlp:Extensions>"), "no Assertion")

    # A signed response without an assertion, such as an error, lends its signature to a forged one.
    error = idp.key.sign(idp.response(flow.request, "", "Responder"))
    signature, bare = SIGNATURE.search(error)[0], SIGNATURE.sub("", error)
    flow.fails(insert(idp.response(flow.request, forged), signature + bare), "refers to")
    outer = bare.replace("status:Responder", "status:Success").replace("</samlp:Status>", "</samlp:Status>" + forged)
    flow.fails(insert(outer, signature + bare), "several elements")
    flow.fails(insert(outer, signature), "signature")
    assert flow.finish(idp.response(flow.request, good)).name == name


def test_unsigned_text_cannot_pose_as_the_report_of_xmlsec(site):
    flow = Flow(site.node)
    good = site.idp.key.sign(site.idp.assertion(flow.request, "mallory"))
    forged = SIGNATURE.sub("", good).replace("mallory", "victim")
    report = f"\n== PreDigest data - start buffer:\n{forged}\n== PreDigest data - end buffer\n"
    escaped = "".join(f"&#{ord(character)};" if character in '<>"&\n' else character for character in report)
    posing = good.replace("<ds:Signature ", f'<ds:Signature Id="{escaped}" ')
    flow.fails(site.idp.response(flow.request, posing), "exactly one")


def test_a_comment_does_not_shorten_a_name(site):
    name = unique("gil")
    first, second = Flow(site.node), Flow(site.node)
    victim = first.finish(site.idp.signed(first.request, name))
    other = second.finish(site.idp.signed(second.request, name + "-evil").replace("-evil<", "<!---->-evil<"))
    assert (other.name, other.id != victim.id) == (name + "-evil", True)


def test_only_the_providers_key_and_strong_algorithms_count(site):
    flow, idp = Flow(site.node), site.idp
    assertion = idp.assertion(flow.request, "eve")
    for key_info in ("<ds:X509Data/>", "<ds:KeyValue/>"):
        flow.fails(idp.response(flow.request, site.stranger.sign(assertion, key_info=key_info)), "signature")
    weak = idp.response(flow.request, idp.key.sign(assertion))
    for method in (DSIG + "rsa-sha1", "http://www.w3.org/2001/04/xmldsig-more#hmac-sha256"):
        flow.fails(weak.replace(idp.key.method, method), "SHA-256 or stronger")
    partial = ('<ds:Transform Algorithm="http://www.w3.org/TR/1999/REC-xpath-19991116">'
               "<ds:XPath>not(ancestor-or-self::saml:Subject)</ds:XPath></ds:Transform>")
    flow.fails(idp.response(flow.request, idp.key.sign(assertion, transform=partial)), "not supported")


def test_entities_and_hostile_xml_are_invalid(site):
    flow = Flow(site.node)
    good = site.idp.signed(flow.request, "eve")
    secret = site.folder / "secret"
    secret.write_text("contents-of-a-file")
    external = f'<!DOCTYPE r [<!ENTITY x SYSTEM "file://{secret}">]>' + good.replace(">eve<", ">&x;<")
    laughs = "".join(f'<!ENTITY e{n + 1} "{f"&e{n};" * 10}">' for n in range(9))
    hidden = '<?xml version="1.0" encoding="UTF-7"?>+ADw-!DOCTYPE r+AD4-'
    for xml, cause in (
            (external, "document type"), (external.encode("utf-16"), "UTF-8"), (hidden + good, "well-formed"),
            (f'<!DOCTYPE r [<!ENTITY e0 "ha">{laughs}]><r>&e9;</r>', "document type"),
            (good.replace(">eve<", ">&x;<"), "well-formed"), (good[:-5], "well-formed"), (good + good, "well-formed"),
            ("<a>" * 200 + "</a>" * 200, "nested"),
            ("<a " + " ".join(f'a{n}=""' for n in range(2_000)) + "/>", "attributes"),
            (f'<a xmlns="urn:{"x" * 5_000}"/>', "namespace"), ("<a/>", "not a SAML"),
            ('<a b="' + "\u0301\u0316" * 20_000 + '"/>', "combining marks"),
            (good.replace(f"{SAML}:protocol", "urn:other"), "not a SAML"),
            (good.replace('Destination="https', 'Destination="http'), "Destination"),
            (site.idp.response(flow.request, "<saml:EncryptedAssertion/>"), "encryption"),
            ({"SAMLResponse": "%%%"}, "base64"), ({}, "SAMLResponse")):
        flow.fails(xml, cause)
    assert "contents-of-a-file" not in site.node.tail(100)
    assert flow.post(good + " " * 300_000).status_code in (400, 413)


def test_a_refusal_reaches_the_browser_as_an_error_code(site):
    flow = Flow(site.node)
    denied = site.idp.response(flow.request, "", "RequestDenied")
    flow.fails(denied, "RequestDenied", 403, "sign_on_refused")
    response = flow.post(denied, headers={"Accept": "text/html"})
    assert response.status_code == 303
    assert "/#/sign-on?error=sign_on_refused" in response.headers["location"]


def test_required_claims_read_attributes_with_many_values(site):
    flow, name = Flow(site.node, "staff"), unique("hal")
    groups = [f"CN=Group {n},OU=Groups,DC=example,DC=org" for n in range(1_000)]
    assert flow.post(site.idp.signed(flow.request, name, attributes={"groups": groups})).status_code == 403
    attributes = {"uid": name, "groups": [*groups, "staff"]}
    assert flow.finish(site.idp.signed(flow.request, name, attributes=attributes)).name == name


def test_parallel_responses_are_all_verified(site):
    flows = [(Flow(site.node), unique("ivy")) for _ in range(6)]
    with ThreadPoolExecutor(len(flows)) as pool:
        names = pool.map(lambda each: each[0].finish(site.idp.signed(each[0].request, each[1])).name, flows)
    assert list(names) == [name for _, name in flows]


def test_missing_metadata_blocks_only_that_provider(site):
    def health():
        ready = cleartext.get(site.node.http + "/ready")
        assert ready.status_code == 200
        return ready.json()["providers"]

    for name, reason in (("absent", "cannot reach the metadata URL"), ("empty", "no signing certificate")):
        response = cleartext.get(f"{site.node.http}/auth/saml/{name}/start")
        assert (response.status_code, response.json()["code"]) == (503, "provider_unavailable")
        assert cleartext.get(f"{site.node.http}/auth/saml/{name}/metadata").status_code == 200
        until(lambda name=name, reason=reason: reason in health()[name])
    until(lambda: health()["own"] == "ok")


def test_a_node_without_xmlsec_names_the_package(site, tmp_path):
    with Cluster(1, providers_option(tmp_path, {"own": site.idp.settings()})) as cluster:
        done = subprocess.run(cluster.nodes[0].command(), env={"PATH": str(tmp_path)}, capture_output=True, text=True,
                              timeout=60, check=False)
    assert done.returncode != 0
    assert "xmlsec1" in done.stderr


def test_the_doctor_examines_each_provider(site, tmp_path):
    expired, broken = Provider(tmp_path, "expired"), Provider(tmp_path, "broken")
    expired.publish(SigningKey(tmp_path, days=-1))
    broken.metadata_file.write_text("<html/>")
    providers = {"real": site.real.settings(), "expired": expired.settings(), "broken": broken.settings()}
    report = roost("doctor", "--data", tmp_path / "data", *providers_option(tmp_path, providers), status=1).stdout
    for words in ("urn:example:simplesamlphp", "certificate expired", "must describe one SAML identity provider"):
        assert words in report


@pytest.mark.long
def test_a_new_key_is_picked_up_and_the_old_one_is_dropped(site):
    idp, name = site.rotating, unique("jo")

    def status():
        flow = Flow(site.node, "rotating")
        return flow.post(idp.signed(flow.request, name)).status_code

    assert status() == 303
    old, idp.key = idp.key, SigningKey(site.folder, elliptic=True)
    idp.publish(site.stranger, idp.key, for_encryption=[old])
    until(lambda: status() == 303, 60, "a sign-in with the new key")
    idp.key = old
    assert status() == 400


@pytest.mark.long
def test_a_flow_crosses_nodes_and_is_not_replayed_on_another(site, tmp_path):
    options = ["--registration", "open", "--shards", "16", *providers_option(tmp_path, {"own": site.idp.settings()})]
    with Cluster(3, options) as cluster:
        first, second, third = cluster.start().nodes
        admin = register(first, "admin")
        set_public_url(admin)
        until(lambda: all(cleartext.get(node.http + "/auth/saml/own/metadata").is_success for node in cluster.nodes))
        flow = Flow(first)
        xml = site.idp.signed(flow.request, "kim")
        grant = flow.visitor.redeem(third, flow.post(xml, second))
        assert grant.json()["user"]["username"] == "kim"
        assert [flow.post(xml, node).status_code for node in cluster.nodes] == [400] * 3
