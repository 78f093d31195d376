// A channel's topic, and for those who manage it its name, its rules and archiving.

import { patch, post } from "../../state/rest.js"
import { channelPermissions } from "../../state/rights.js"
import { phrases } from "../../all-phrases.js"
import { attempt } from "../messages/actions.js"
import { allowsRetention, retentionField } from "../admin/retention.js"
import { select } from "../admin/select.js"
import { settingChoices } from "../admin/setting-names.js"
import { confirm } from "../widgets/confirm.js"
import { element } from "../widgets/element.js"
import { openForm } from "../widgets/form-dialog.js"
import { field } from "../widgets/form.js"
import { say } from "../widgets/notice.js"

export async function openChannelSettings(channel) {
  const path = `/v1/channels/${channel.id}`
  const permissions = await attempt(channelPermissions(channel))
  if (!permissions) return
  const { can_manage, can_set_topic } = permissions
  const isActive = !channel.archived_at
  if (!can_manage && !(can_set_topic && isActive)) return say(phrases.onlyOwnersChange)
  const shown = { ...channel }
  const close = () => dialog.close()

  async function save(values) {
    const clean = {
      name: (text) => text.trim(),
      retention_days: (text) => Number(text) || null,
      mention_right: (text) => text || null,
    }
    const changes = Object.fromEntries(
      Object.entries(values)
        .map(([name, value]) => [name, name in clean ? clean[name](value) : value])
        .filter(([name, value]) => value !== (shown[name] ?? null)),
    )
    if (!(await allowsRetention(changes.retention_days, shown.retention_days))) return false
    if (changes.type === "public" && !(await confirmPublic(channel))) return false
    if (Object.keys(changes).length) await patch(path, changes)
    say(phrases.saved)
  }

  const text = (properties) => element("input", { dir: "auto", autocomplete: "off", ...properties })
  const fields = [
    can_manage && field(phrases.name, text({ name: "name", value: channel.name, required: true, maxlength: 64 })),
    isActive && field(phrases.topic, text({ name: "topic", value: channel.topic, maxlength: 250, autofocus: true })),
    can_manage && isActive && rules(channel),
    can_manage
      ? element("a", { href: `#/webhooks/${channel.id}`, onclick: close }, phrases.webhooks)
      : element("p.field-hint", {}, phrases.onlyOwnersChangeMore),
  ]
  const onclick = async () => (await (isActive ? archive : unarchive)(channel)) && close()
  const aside = can_manage &&
    element("button.secondary", { type: "button", onclick }, isActive ? phrases.askToArchive : phrases.unarchive)
  const dialog = openForm(phrases.channelSettings, fields, phrases.save, save, aside)
}

const archive = ({ id, sign }) =>
  confirm({
    title: phrases.archiveNamed(sign),
    text: phrases.archiveAbout,
    verb: phrases.archive,
    act: () => post(`/v1/channels/${id}/archive`),
  })

const unarchive = async ({ id }) => (await attempt(post(`/v1/channels/${id}/unarchive`))) !== undefined

const confirmPublic = ({ sign }) =>
  confirm({ title: phrases.makeNamedPublic(sign), text: phrases.makePublicAbout, verb: phrases.makePublic })

function rules({ type, mention_right, retention_days }) {
  const types = { public: phrases.allButGuests, private: phrases.onlyMembers }
  const rights = { "": phrases.asWorkspace, ...settingChoices.mention_right }
  return [
    field(phrases.whoReads, select(types, type, { name: "type" })),
    field(phrases.whoMentionsAll, select(rights, mention_right, { name: "mention_right" })),
    retentionField(retention_days, phrases.asWorkspace),
  ]
}
