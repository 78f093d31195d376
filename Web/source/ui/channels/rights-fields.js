// @ts-check
// Who may post, reply and add people: the fields of a channel's settings.

import { channels } from "../../state/channel.js"
import { people } from "../../state/people.js"
import { put } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { select } from "../admin/select.js"
import { PeoplePicker } from "../people/people-picker.js"
import { element } from "../widgets/element.js"
import { field } from "../widgets/form.js"

const texts = phrases.channelRights
const postersMax = 100

/**
 * The choices are named like the API's fields. `posterChanges` resolves with the rest of the request.
 * @param {any} channel
 */
export function rightsFields(channel) {
  /** @type {string[]} */
  let saved = channel.poster_ids
  const onchange = () => (posters.hidden = post.value !== "owners" && reply.value !== "owners")
  /** @type {(name: string, owners: string) => HTMLSelectElement} */
  const choice = (name, owners) => select({ everyone: texts.everyone, owners }, channel[name], { name, onchange })
  const [post, reply] = [choice("post_right", texts.ownersAndPosters), choice("reply_right", texts.ownersAndPosters)]
  const posters = element("div.field.posters")
  /** @type {PeoplePicker | null} */
  let picker = null
  people.know(saved).then(() => {
    /** @type {any} */
    const options = { label: texts.posters, max: postersMax, chosen: saved }
    picker = new PeoplePicker(options)
    posters.append(
      element("strong", { "aria-hidden": "true" }, texts.posters),
      picker.element,
      element("p.field-hint", {}, texts.postersHint),
    )
  })
  onchange()

  /** Only what the user has changed counts, because a poster may have left since the form opened. */
  async function posterChanges() {
    /** @type {string[]} */
    const chosen = await picker?.values() ?? saved
    const [added, removed] = [chosen.filter((id) => !saved.includes(id)), saved.filter((id) => !chosen.includes(id))]
    if (!added.length && !removed.length) return {}
    for (const id of added) await addMember(channel, id)
    /** @type {string[]} */
    const present = channel.poster_ids
    return { poster_ids: [...present.filter((id) => !removed.includes(id)), ...added] }
  }

  const noteSaved = () => void (saved = picker?.chosen ?? saved)

  const fields = [
    field(texts.post_right, post, texts.postHint),
    field(texts.reply_right, reply),
    posters,
    field(texts.add_right, choice("add_right", phrases.channelOwners)),
  ]
  return { fields, posterChanges, noteSaved }
}

/**
 * A moderator who has not joined may name members, but adds nobody.
 * @param {{ id: string }} channel
 * @param {string} userId
 */
const addMember = ({ id }, userId) => channels.has(id) && put(`/v1/channels/${id}/members/${userId}`, {})
