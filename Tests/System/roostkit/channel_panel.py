"""The panel of the open channel in the web client."""


def open_panel(page, part="about"):
    """`part` is about, members, pins, files, integrations or settings."""
    page.until(lambda: page.find(".channel .channel-title").click() or True, "the channel's name can be pressed")
    page.until(lambda: page.find(f"dialog [data-part={part}]").click() or True, f"the panel has {part}")
    page.find(f"dialog .part-{part}")
