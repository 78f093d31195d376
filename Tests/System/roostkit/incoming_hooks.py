"""Posts to an incoming webhook."""

from roostkit import cleartext

OK = (200, "ok", "text/plain")


def post(node, hook, suffix="", **request):
    return cleartext.post(f"{node.http}/api/v1/hooks.incoming/{hook['token']}{suffix}", timeout=20, **request)


def told(answer):
    return answer.status_code, answer.text, answer.headers["content-type"]
