"""What long words must not break."""
import pytest
from roostkit.team import furnished
from roostkit.views import Tour

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("chromium")]


def test_the_filters_of_the_inbox_share_one_line_in_german():
    with furnished() as (address, places), Tour(address, places, "de", size=(1280, 720)) as page:
        page.enter("ada")
        page.visit("inbox")
        tops = [pill.rect["y"] for pill in page.all(".list-top .filter")]
        assert tops == [tops[0]] * 5
