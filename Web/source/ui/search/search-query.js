// Translates the filters that name people, conversations and single days into those of the API.

import { fold } from "../../state/name-match.js"
import { me, people } from "../../state/people.js"
import { phrases } from "../../all-phrases.js"
import { conversationWith } from "../channels/conversations.js"
import { dayOf } from "../widgets/times.js"

const nameWordsMax = 4
const tokens = /(?:"[^"]*"|“[^”]*”|\S)+/g

/** The filter for one channel or conversation, as the user would type it. */
export function filterFor({ isDirect, others, name }) {
  if (!isDirect) return /\s/.test(name) ? `in:"${name}"` : `in:#${name}`
  return `in:${others.map((id) => `@${people.get(id).username || id}`).join(",") || "@me"}`
}

/** Rejects with a text for the user if a filter is unfinished or names nobody. */
export async function apiQuery(typed) {
  const words = typed.match(tokens) ?? []
  const translated = []
  while (words.length) {
    const word = words.shift()
    const [, name, value] = word.match(/^(in|from|on|before|after):(.*)$/is) ?? []
    if (name && /^[@#]?$/.test(value) && (value || !words.length)) throw new Error(phrases.unfinishedFilter(word))
    const filter = value && name.toLowerCase()
    if (filter === "from") translated.push(`from:${await personId(value, words)}`)
    else if (filter === "in" && value.startsWith("@")) translated.push(`in:${await conversationId(value, words)}`)
    else translated.push((filter === "on" && oneDay(value)) || word)
  }
  return translated.join(" ")
}

async function conversationId(value, following) {
  const names = value.split(",").filter(Boolean)
  const ids = await Promise.all(names.map((name) => personId(name, names.length === 1 ? following : [])))
  const conversation = conversationWith([...new Set(ids)])
  if (!conversation) throw new Error(phrases.noConversationWith(value))
  return conversation.id
}

/** A display name may go on in the `following` words, which are then removed. */
async function personId(value, following) {
  const name = value.replace(/^@/, "").replace(/["“”]/g, "")
  if (fold(name) === "me") return me.id
  if (name.startsWith("usr_")) return name
  const byUsername = () => people.accounts.find(({ username }) => username === name.toLowerCase())
  if (value.startsWith("@") && byUsername()) return byUsername().id
  const found = await people.search(name)
  for (let count = Math.min(following.length, nameWordsMax - 1); count >= 0; count -= 1) {
    if (count === 0 && byUsername()) return byUsername().id
    const whole = fold([name, ...following.slice(0, count)].join(" "))
    const named = found.filter(({ display_name }) => fold(display_name) === whole)
    if (named.length !== 1) continue
    following.splice(0, count)
    return named[0].id
  }
  if (found.length === 1) return found[0].id
  if (found.length) throw new Error(phrases.severalPeople(name))
  return `@${name}` // The directory leaves out deactivated people, but the search knows them.
}

function oneDay(value) {
  const daysAgo = ["today", "yesterday"].indexOf(value.toLowerCase())
  const day = daysAgo < 0 ? new Date(`${value}T12:00`) : new Date()
  if (Number.isNaN(day.getTime())) return null
  const shifted = (days) => dayOf(new Date(day).setDate(day.getDate() - Math.max(daysAgo, 0) + days))
  return `after:${shifted(-1)} before:${shifted(1)}`
}
