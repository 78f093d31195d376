"""What the web client sends when it connects. A test compares this with a browser."""

AUTH = {"summarize_members_above": 200}
# How many people's presence a client watches: those in its direct channels and in the open channel.
WATCHED = 30
# After each `ready`.
AFTER_READY = (
    "/v1/notifications?limit=100&unread=true",
    "/v1/users/me/settings",
    "/v1/users/me/sidebar",
    "/v1/groups?limit=200",
    "/v1/apps",
    "/v1/saved-ids",
    "/auth/options",
    "/v1/users/me/drafts",
)
# When the page opens, beside the messages of the open channel.
FIRST_VIEW = (*AFTER_READY, "/v1/users?limit=200", "/v1/emoji?limit=200&custom_only=true")
