// What holds for everybody.

import { get, put } from "../../log/rest.js"
import { phrases } from "../../phrases.js"
import { attempt } from "../actions.js"
import { element } from "../element.js"
import { select } from "./select.js"

const registrations = { open: phrases.everybody, invite: phrases.invited, closed: phrases.nobody }
const mentionRights = { everyone: phrases.allButGuests, owners: phrases.channelOwners, nobody: phrases.nobody }
const editWindows = {
  "": phrases.forEver,
  0: phrases.notAtAll,
  300: phrases.forMinutes(5),
  3600: phrases.forAnHour,
  86400: phrases.forADay,
}
const policies = {
  keep: phrases.stays,
  anonymise: phrases.staysAnonymous,
  redact: phrases.isDeleted,
}

export function workspacePart() {
  const place = element("div")
  attempt(get("/v1/admin/settings")).then((settings) => settings && place.append(form(settings)))
  return place
}

function form(settings) {
  const save = (event) => {
    event.preventDefault()
    const fields = Object.fromEntries(new FormData(event.target))
    attempt(
      put("/v1/admin/settings", {
        ...fields,
        name: fields.name || undefined, // A new workspace has no name, and the API refuses an empty one.
        edit_window_seconds: numberOrNull(fields.edit_window_seconds),
        retention_days: numberOrNull(fields.retention_days),
        public_url: fields.public_url || null,
        allowed_origins: fields.allowed_origins.split(/\s+/).filter(Boolean),
      }),
      phrases.saved,
    )
  }
  const window = settings.edit_window_seconds
  const windows = {
    ...editWindows,
    ...(!(String(window ?? "") in editWindows) && { [window]: phrases.forSeconds(window) }),
  }
  return element(
    "form.fields.settings",
    { onsubmit: save },
    field(
      phrases.workspaceName,
      element("input", {
        name: "name",
        value: settings.name,
        maxlength: 64,
        required: Boolean(settings.name),
        dir: "auto",
      }),
    ),
    field(phrases.whoSignsUp, select(registrations, settings.registration, { name: "registration" })),
    field(phrases.whoMentionsAll, select(mentionRights, settings.mention_right, { name: "mention_right" })),
    field(phrases.howLongEditable, select(windows, window, { name: "edit_window_seconds" })),
    field(
      phrases.retention,
      element("input", {
        name: "retention_days",
        type: "number",
        min: 1,
        value: settings.retention_days,
        placeholder: phrases.never,
      }),
    ),
    field(
      phrases.whatDeactivatedWrote,
      select(policies, settings.content_policy, { name: "content_policy" }),
    ),
    field(
      phrases.publicAddress,
      element("input", {
        name: "public_url",
        type: "url",
        value: settings.public_url,
        placeholder: "https://chat.example.org",
      }),
    ),
    field(
      phrases.otherPages,
      element("textarea", { name: "allowed_origins", rows: 2 }, settings.allowed_origins.join("\n")),
    ),
    element("button.primary", {}, phrases.save),
  )
}

const numberOrNull = (text) => (text === "" ? null : Number(text))
const field = (label, input) => element("label", {}, label, input)
