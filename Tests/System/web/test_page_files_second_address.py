"""Behind a proxy, files work at a name that is not the workspace's public URL."""

import pytest
from roostkit.archives import OPTIONS
from roostkit.bringing import paste, png, uploaded
from roostkit.browser import AnyCertificate
from roostkit.nodes import Cluster
from roostkit.proxies import Proxy, documented_options
from roostkit.rest import register
from roostkit.rights import ok


@pytest.mark.usefixtures("chromium")
@pytest.mark.parametrize("kind", ["nginx", pytest.param("nginx-path", marks=pytest.mark.long)])
def test_an_image_is_uploaded_and_shown(kind, tmp_path):
    with Cluster(1, [*OPTIONS, *documented_options()]) as cluster:
        ada = register(cluster.start().nodes[0], "ada")
        ok(ada.put("/v1/admin/settings", {"public_url": "https://127.0.0.1:1/team"}))
        with Proxy(kind, ada.node, tmp_path) as proxy, AnyCertificate(f"{proxy.url}/#/c/{ada.channel()['id']}") as page:
            page.sign_in("ada")
            page.find(".channel .composer textarea")
            paste(page, ("image.png", "image/png", png(640, 480)))
            uploaded(page, 1)
            page.write("Look")
            page.until(lambda: not page.all(".letter") and page.all(".message .picture"))
            page.driver.refresh()
            page.until(lambda: page.find(".message .picture img").get_property("naturalWidth") > 0, "the image")
