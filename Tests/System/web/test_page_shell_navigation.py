"""What Back closes and where it returns, and the names of keys."""

import pytest
from roostkit.desk import IS_ON_TOP, PHONE, reload
from roostkit.rest import unique

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("chromium")]


@pytest.mark.parametrize("size", [PHONE, (1440, 900)])
def test_back_closes_a_menu(scene, size):
    page, _, _, room = scene
    page.resize(*size)
    page.go(f"#/c/{room}")
    page.find(".channel .head > :last-child").click()
    page.find(".popover")
    page.driver.back()
    page.until(lambda: not page.all(".popover"))
    if size == PHONE:
        assert room in page.driver.current_url
        page.driver.back()
    page.until(lambda: page.driver.current_url.endswith("#/browse"))


def test_back_returns_to_the_same_place_in_a_list(scene):
    page, ada, ben, room = scene
    word = unique("release")
    for number in range(60):
        ada.put(f"/v1/saved/{ben.say(room, f'{word} {number}')['id']}")
    for address in (f"#/search?q={word}", "#/saved"):
        page.go(address)
        page.click("Show more")
        page.until(lambda: len(page.all(".list-scroller li > a")) == 60)
        page.all(".list-scroller li > a")[-1].click()
        page.find(".detail .sought")
        page.all(".list-scroller li > a")[-1].send_keys("o")
        page.until(lambda: not page.all(".list-scroller"))
        page.find(".channel .sought")
        page.driver.back()
        page.until(lambda: len(page.all(".list-scroller li > a")) == 60)
        page.until(lambda: page.execute_script(IS_ON_TOP, page.all(".list-scroller li > a")[-1]))


def test_a_choice_in_a_sheet_adds_no_step_for_back(scene):
    page, _, _, _ = scene
    page.resize(*PHONE)
    page.go("#/search?q=budget")
    page.click("Sort results")
    page.click("Most relevant first", ".menu button")
    page.until(lambda: "sort=relevance" in page.driver.current_url)
    page.execute_script("history.back()")
    page.until(lambda: page.driver.current_url.endswith("#/browse"))


def test_keys_have_their_german_names(scene):
    page = scene[0]
    page.execute_script("localStorage.setItem('roost.language', 'de')")
    reload(page)
    shown = page.find(".jump-to kbd").text
    page.execute_script("localStorage.removeItem('roost.language')")
    assert shown == "Strg K"
