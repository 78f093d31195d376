"""The refresh token of the page: its end lies in a cookie that no script can read."""
import re

import pytest
from roostkit import cleartext
from roostkit.browser import Browser
from roostkit.nodes import Cluster
from roostkit.rest import PASSWORD, register, unique


def ask(node, way, body, cookie=None, **headers):
    headers = {"Origin": node.http, **headers, **({"Cookie": cookie} if cookie else {})}
    return cleartext.post(f"{node.http}/auth/{way}?cookie=true", json=body, headers=headers, timeout=20)


def kept(answer):
    """`name=value` of the cookie that an answer sets."""
    return answer.headers["Set-Cookie"].split(";")[0]


@pytest.fixture(scope="module")
def name(cluster):
    return register(cluster.nodes[0], unique("ada")).name


@pytest.fixture
def signed_in(cluster, name):
    answer = ask(cluster.nodes[0], "login", {"username": name, "password": PASSWORD})
    assert answer.status_code == 200, answer.text
    return answer


def test_neither_part_is_good_alone(cluster, signed_in):
    node, rest, cookie = cluster.nodes[0], signed_in.json()["refresh_token"], kept(signed_in)
    assert set(signed_in.headers["Set-Cookie"].split("; ")[1:]) == {"Path=/auth", "Max-Age=2592000", "HttpOnly", "SameSite=Strict"}
    assert ask(node, "refresh", {"refresh_token": rest}).status_code == 401
    assert ask(node, "refresh", {"refresh_token": ""}, cookie).status_code == 401
    assert ask(node, "refresh", {"refresh_token": rest}, cookie[:-1] + ("A" if cookie[-1] != "A" else "B")).status_code == 401
    fresh = ask(node, "refresh", {"refresh_token": rest}, f"a=b; {cookie}; c")
    assert fresh.status_code == 200 and kept(fresh) != cookie and fresh.json()["refresh_token"] != rest


def test_a_page_that_got_the_cookies_of_a_refresh_but_not_its_body_can_retry(cluster, signed_in):
    node, rest = cluster.nodes[0], signed_in.json()["refresh_token"]
    lost = ask(node, "refresh", {"refresh_token": rest}, kept(signed_in))
    current, previous = (field.split(";")[0] for field in lost.headers.get_list("Set-Cookie"))
    retried = ask(node, "refresh", {"refresh_token": rest}, f"{current}; {previous}")
    assert retried.status_code == 200, retried.text
    assert retried.json()["refresh_token"] == lost.json()["refresh_token"]
    assert retried.headers.get_list("Set-Cookie") == lost.headers.get_list("Set-Cookie")
    assert ask(node, "refresh", {"refresh_token": lost.json()["refresh_token"]}, previous).status_code == 401


@pytest.mark.parametrize("origin", ["https://evil.example", "null", "", "http://127.0.0.1:1"])
def test_other_pages_can_not_use_the_cookie(cluster, name, signed_in, origin):
    node = cluster.nodes[0]
    answer = ask(node, "refresh", {"refresh_token": signed_in.json()["refresh_token"]}, kept(signed_in), Origin=origin)
    assert answer.status_code == 401 and "Set-Cookie" not in answer.headers
    answer = ask(node, "login", {"username": name, "password": PASSWORD}, Origin=origin)
    assert answer.status_code == 200 and "Set-Cookie" not in answer.headers     # The whole token is in the answer.
    assert cleartext.post(node.http + "/auth/refresh", json={"refresh_token": answer.json()["refresh_token"]}).status_code == 200


def test_over_https_the_cookie_stays_there(cluster, name):
    node = cluster.nodes[0]
    answer = ask(node, "login", {"username": name, "password": PASSWORD}, Origin=node.http.replace("http:", "https:"))
    assert answer.headers["Set-Cookie"].endswith("; Secure")


def test_signing_out_ends_the_session_and_deletes_the_cookie(cluster, signed_in):
    node, grant, cookie = cluster.nodes[0], signed_in.json(), kept(signed_in)
    answer = ask(node, "logout", {}, cookie, Authorization=f"Bearer {grant['access_token']}")
    assert answer.status_code == 204 and re.match(r"roost-\d+=; .*Max-Age=0; ", answer.headers["Set-Cookie"])
    assert ask(node, "refresh", {"refresh_token": grant["refresh_token"]}, cookie).status_code == 401


def test_a_wrong_wish_makes_no_session(cluster, name):
    answer = cleartext.post(cluster.nodes[0].http + "/auth/login?cookie=1", json={"username": name, "password": PASSWORD})
    assert answer.status_code == 422


# The page's token is about to end.
END = "const s = JSON.parse(localStorage['roost.session']); s.until = 0; localStorage['roost.session'] = JSON.stringify(s)"


@pytest.mark.long
@pytest.mark.usefixtures("chromium")
@pytest.mark.parametrize("public", [False, True], ids=["one address", "an address for each node"])
def test_the_page_stays_signed_in(public):
    with Cluster(3) as running:
        for node in running.nodes if public else []:
            node.options = [*node.options, "--public-url", node.http]
        first = running.start().nodes[0]
        register(first, "ada")
        with Browser(first.http) as page:
            page.sign_in("ada")
            assert len(page.driver.execute_script("return JSON.parse(localStorage['roost.session']).refresh_token")) < 99
            for _ in range(2):
                page.driver.execute_script(END)
                page.driver.refresh()
                page.find(".perch[data-state=live]")
                page.until(lambda: page.driver.execute_script(
                    "return JSON.parse(localStorage['roost.session']).until > Date.now()"))
            assert "roost-" not in page.driver.execute_script("return document.cookie")
            if public:      # The nodes are one host, which has one cookie for both.
                # Without the Inbox's module, the client would move to another origin, which has its own storage.
                page.go("#/inbox")
                page.find("main h1", "Inbox")
                page.go("#/browse")
                page.find("main h1", "All channels")
                first.kill()
                page.driver.execute_script(END)
                page.go("#/inbox")
                page.until(lambda: page.driver.execute_script(
                    "return JSON.parse(localStorage['roost.session']).until > Date.now()"))
