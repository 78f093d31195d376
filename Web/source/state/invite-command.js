// `/invite @name …` adds people and bots to the channel.

import { phrases } from "../all-phrases.js"
import { locale } from "../phrases.js"
import { channels } from "./channel.js"
import { me, people } from "./people.js"
import { put } from "./rest.js"

const texts = phrases.inviteCommand
const namesMax = 20

/** Resolves with what the command's note says: `{ remark, refusal }`. */
export async function invite(channelId, text) {
  const words = [...new Set(text.toLowerCase().split(/[\s,]+/).slice(1).filter(Boolean))]
  if (channels.get(channelId)?.isDirect) return { refusal: texts.onlyInChannels }
  if (!words.length || words.length > namesMax || !words.every((word) => /^@[\w.-]+$/.test(word))) {
    return { refusal: texts.usage }
  }
  const added = []
  const refusals = []
  for (const word of words) {
    try {
      const person = await personNamed(word.slice(1))
      if (!person) throw new Error(texts.unknown)
      if (person.deactivated_at) throw new Error(phrases.refusals.user_deactivated)
      await put(`/v1/channels/${channelId}/members/${person.id}`, {})
      added.push(people.distinctName(person))
    } catch (problem) {
      refusals.push(texts.notAdded(word, problem.message))
    }
  }
  const remark = added.length ? texts.added(new Intl.ListFormat(locale).format(added)) : ""
  return { remark, refusal: refusals.join(" ") }
}

/** The person with this username, or undefined. One who is known as deactivated may be back, so the server is asked. */
export async function personNamed(name) {
  const isNamed = ({ username }) => username === name
  const known = people.accounts.find(isNamed)
  if (known && !known.deactivated_at) return known
  const withDeactivated = me.role === "admin" // Others may not list them.
  return (await people.search(name, { withDeactivated })).find(isNamed) ?? known
}
