// A channel's name and topic, and for those who manage it its rules.

import { get, patch, post } from "../log/rest.js"
import { phrases } from "../phrases.js"
import { attempt } from "./actions.js"
import { select } from "./admin/select.js"
import { element } from "./element.js"
import { labelled, openForm } from "./form-dialog.js"
import { say } from "./notice.js"

export function openChannelSettings(channel) {
  const path = `/v1/channels/${channel.id}`
  const shown = { ...channel }
  const close = () => dialog.close()

  async function save(values) {
    const retention_days = Number(values.retention_days) || null
    const fields = { ...values, retention_days, mention_right: values.mention_right || null }
    // Members may change the topic and nothing else, so only what differs is sent.
    const changes = Object.entries(fields).filter(([name, value]) => value !== (shown[name] ?? null))
    if (changes.length) await patch(path, Object.fromEntries(changes))
    say(phrases.saved)
  }

  const [action, text] = channel.archived_at ? ["unarchive", phrases.unarchive] : ["archive", phrases.archive]
  const archive = async () => (await attempt(post(`${path}/${action}`))) !== undefined && close()
  const managed = element(
    "div.fields",
    { hidden: true },
    rules(channel),
    element("a", { href: `#/webhooks/${channel.id}`, onclick: close }, phrases.webhooks),
  )
  // The server lists webhooks only for those who manage the channel.
  get("/v1/webhooks/incoming", { channel_id: channel.id }).then(() => (managed.hidden = false), () => {})
  const topic = element("input", { name: "topic", value: channel.topic, maxlength: 250, autofocus: true, dir: "auto" })
  const fields = [
    labelled(phrases.name, element("input", { name: "name", value: channel.name, required: true, maxlength: 64 })),
    labelled(phrases.topic, topic),
    managed,
  ]
  const aside = element("button.secondary", { type: "button", onclick: archive }, text)
  const dialog = openForm(phrases.channelSettings, fields, phrases.save, save, aside)
}

function rules({ type, mention_right, retention_days }) {
  const types = { public: phrases.allButGuests, private: phrases.onlyMembers }
  const rights = {
    "": phrases.asWorkspace,
    everyone: phrases.allButGuests,
    owners: phrases.channelOwners,
    nobody: phrases.nobody,
  }
  const days = { name: "retention_days", type: "number", min: 1, placeholder: phrases.asWorkspace }
  return [
    labelled(phrases.whoReads, select(types, type, { name: "type" })),
    labelled(phrases.whoMentionsAll, select(rights, mention_right, { name: "mention_right" })),
    labelled(phrases.retention, element("input", { ...days, value: retention_days })),
  ]
}
