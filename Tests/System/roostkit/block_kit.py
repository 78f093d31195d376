"""Block Kit for the browser tests: builders, and an app that shows every kind of block and control."""

import contextlib

from roostkit.slack_app import SlackApp

SHORTCUTS = [
    {"callback_id": "book", "type": "global", "name": "Book a berth", "description": "Opens the form"},
    {"callback_id": "log", "type": "message", "name": "Add to the logbook", "description": "Quotes the message"},
]
PORTS = ["Bergen", "Bremen", "Brest", "Oslo"]


def plain(text):
    return {"type": "plain_text", "text": text}


def mrkdwn(text):
    return {"type": "mrkdwn", "text": text}


def section(text, **more):
    return {"type": "section", "text": mrkdwn(text), **more}


def option(text, **more):
    return {"text": plain(text), "value": text.lower(), **more}


def button(text, **more):
    return {"type": "button", "action_id": text.lower(), "text": plain(text), **more}


def actions(*elements):
    return {"type": "actions", "elements": list(elements)}


def ask(label, kind, block=None, **element):
    """An input block. Its ID and its action's are the label in lower case."""
    name = label.lower()
    return {
        "type": "input",
        "block_id": name,
        "label": plain(label),
        **(block or {}),
        "element": {"type": kind, "action_id": name, **element},
    }


def modal(title, blocks, submit="Send", **more):
    return {
        "type": "modal",
        "callback_id": title.lower(),
        "title": plain(title),
        "blocks": blocks,
        **({"submit": plain(submit)} if submit else {}),
        **more,
    }


QUESTION = {
    "title": plain("Deny the request?"),
    "text": mrkdwn("The skipper is told *at once*."),
    "confirm": plain("Deny it"),
    "deny": plain("Not yet"),
    "style": "danger",
}
MESSAGE = [
    {"type": "header", "text": plain("Berth request :anchor:")},
    section(
        "*Kingfisher* asks for a berth from Tuesday. See <https://example.com/rules|the rules>.",
        accessory={"type": "overflow", "action_id": "more", "options": [option("Postpone"), option("Forward")]},
    ),
    {"type": "section", "fields": [mrkdwn("*Length*\n11 m"), mrkdwn("*Draught*\n1.8 m")]},
    {"type": "divider"},
    section(
        "Where should it go?",
        accessory={
            "type": "static_select",
            "action_id": "quay",
            "placeholder": plain("Choose a quay"),
            "options": [option("North"), option("South", description=plain("Dry at low water"))],
        },
    ),
    actions(
        button("Approve", style="primary", value="7"),
        button("Deny", style="danger", confirm=QUESTION),
        button("Chart", url="https://example.com/chart"),
        {"type": "datepicker", "action_id": "from", "initial_date": "2027-05-04", "placeholder": plain("First day")},
    ),
    {"type": "context", "elements": [mrkdwn("Asked by radio"), plain("Channel 12")]},
]
OPTIONAL = {"optional": True}
FORM = [
    ask("Boat", "plain_text_input", {"hint": plain("As it is painted on the stern")}, min_length=3),
    ask("Remarks", "plain_text_input", OPTIONAL, multiline=True),
    ask("Length", "number_input", is_decimal_allowed=True, min_value="2", max_value="30", initial_value="11"),
    ask("Email", "email_text_input", OPTIONAL),
    ask("Website", "url_text_input", OPTIONAL),
    ask("Arrival", "datepicker", initial_date="2027-05-04"),
    ask("Time", "timepicker", OPTIONAL, initial_time="09:30"),
    ask("Departure", "datetimepicker", OPTIONAL, initial_date_time=1_809_950_400),
    ask(
        "Quay",
        "static_select",
        option_groups=[{"label": plain("Inner"), "options": [option("North"), option("South")]}],
    ),
    ask(
        "Services",
        "multi_static_select",
        OPTIONAL,
        options=[option("Water"), option("Power"), option("Fuel")],
        initial_options=[option("Water")],
    ),
    ask("Port", "external_select", OPTIONAL, min_query_length=2),
    ask("Skipper", "users_select", OPTIONAL),
    ask("Notify", "multi_conversations_select", OPTIONAL),
    ask("Rig", "radio_buttons", options=[option("Sail"), option("Motor")], initial_option=option("Sail")),
    ask(
        "Extras", "checkboxes", OPTIONAL, options=[option("Shower", description=plain("Two coins")), option("Laundry")]
    ),
]


@contextlib.contextmanager
def harbour_app(owner, channel_id, server=None):
    """An app that has posted `MESSAGE`, has a home tab, and opens `FORM` for its global shortcut."""
    with SlackApp(
        owner, server, events=["app_home_opened"], commands=["harbour"], shortcuts=SHORTCUTS, home=True
    ) as app:

        @app.bolt.shortcut("book")
        def book(ack, body):
            ack()
            app.client.views_open(trigger_id=body["trigger_id"], view=modal("Booking", FORM))

        @app.bolt.options("port")
        def ports(ack, payload):
            ack(options=[option(port) for port in PORTS if port.lower().startswith(payload["value"].lower())])

        @app.bolt.event("app_home_opened")
        def home(event):
            blocks = [section(f"Welcome, <@{event['user']}>."), *MESSAGE]
            app.client.views_publish(user_id=event["user"], view={"type": "home", "blocks": blocks})

        app.join(owner, channel_id)
        app.client.chat_postMessage(channel=channel_id, text="A berth request", blocks=MESSAGE)
        yield app
