// @ts-check
// What the search field suggests for the filter or word at the caret.

/** @import { Token } from "../../state/search-query.js" */
/** @import { PublicChannels } from "../../state/public-channels.js" */

import { channels } from "../../state/channel.js"
import { fold, matchScore, personScore } from "../../state/name-match.js"
import { me, people } from "../../state/people.js"
import { dateFilters, fileTypes, filterNames, personFilters, placeValue } from "../../state/search-query.js"
import { standardEmoji } from "../../state/standard-emoji.js"
import { phrases } from "../../all-phrases.js"
import { channelSign } from "../channels/channel-sign.js"
import { recentEmoji } from "../emoji/emoji.js"
import { findEmoji } from "../emoji/emoji-search.js"
import { emojiSign } from "../emoji/emoji-sign.js"
import { avatar } from "../people/avatar.js"
import { channelLabel, signed } from "../people/signed.js"
import { element } from "../widgets/element.js"
import { icon } from "../widgets/icons.js"

/**
 * `text` replaces the token. A filter without a value, such as `in:` or `has::`, is completed further, and `asksDate` opens the calendar.
 * @typedef {{ key: string, picture: Node, title: any, note: string, text: string, asksDate?: boolean }} Option
 */

const shownMax = 8
const texts = phrases.searching

/** @type {Record<string, string>} */
const filterIcons = {
  in: "hash",
  has: "clip",
  is: "filter",
  type: "folder",
  on: "clock",
  after: "clock",
  before: "clock",
  during: "clock",
}

/** @param {string} name */
export const filterIcon = (name) => icon(filterIcons[name] ?? "person")

/** @type {Record<string, Record<string, string>>} */
const valueIcons = {
  has: { link: "link", file: "clip", image: "eye", reaction: "smile", pin: "pin" },
  is: { thread: "reply", dm: "people", saved: "bookmark", bot: "bolt" },
}

const periods = ["today", "yesterday", "this-week", "last-week", "this-month", "last-month", "this-year"]

/**
 * `isSure` says that Enter may take the first option.
 * @type {(token: Token, publicChannels: PublicChannels) => { options: Option[], isSure: boolean }}
 */
export function optionsFor(token, publicChannels) {
  const name = filterOf(token)
  const { value } = token
  const prefix = `${token.isExcluded ? "-" : ""}${name}:`
  if (!name) return { options: filterOptions(token), isSure: false }
  if (dateFilters.includes(name)) {
    const options = dateOptions(prefix, value)
    return { options, isSure: !options[0].asksDate }
  }
  // Any extension is a type, so `type:doc` must not become `type:document`.
  if (name === "type") return { options: typeOptions(prefix, value), isSure: !value }
  if (name === "has" && value.startsWith(":")) return { options: emojiOptions(prefix, value), isSure: true }
  if (name in valueIcons) {
    const title = texts.values.emoji
    const emoji = { key: "emoji", picture: icon("addReaction"), title, note: `${prefix}:+1:`, text: `${prefix}:` }
    const offersEmoji = name === "has" && fits(value, "emoji", title)
    return { options: [...valueOptions(name, prefix, value), ...offersEmoji ? [emoji] : []], isSure: true }
  }
  const options = name === "in" ? placeOptions(prefix, value, publicChannels) : personOptions(prefix, value)
  // A bare `@ben` or `#ops` may be meant as a word, and a display name as any of its bearers.
  return { options, isSure: Boolean(token.name) && (name === "in" || /^(@|$)/.test(value) || options.length === 1) }
}

/**
 * Loads the people, channels or emoji that may fit a filter.
 * @type {(token: Token, publicChannels: PublicChannels) => Promise<unknown> | null}
 */
export function askServer(token, publicChannels) {
  const name = filterOf(token)
  const wanted = token.value.replace(/^[@#]/, "")
  if (name === "has" && wanted.startsWith(":")) return standardEmoji.load()
  if (personFilters.includes(name)) return wanted ? people.search(wanted) : null
  return name === "in" && !token.value.startsWith("@") ? publicChannels.search(wanted) : null
}

/** @param {Token} token */
function filterOf({ name, value, isQuoted }) {
  if (name === "to" && value.startsWith("#")) return "in"
  return name || (!isQuoted && { "@": "from", "#": "in" }[value[0]]) || ""
}

/** @type {(token: Token) => Option[]} */
const filterOptions = ({ value, isExcluded, isQuoted }) =>
  filterNames.filter((name) => !isQuoted && value.length > 1 && name.startsWith(value.toLowerCase())).map((name) => ({
    key: name,
    picture: filterIcon(name),
    title: `${name}:`,
    note: texts.filters[name],
    text: `${isExcluded ? "-" : ""}${name}:`,
  }))

/** @type {(name: string, prefix: string, typed: string) => Option[]} */
const valueOptions = (name, prefix, typed) =>
  Object.entries(valueIcons[name]).filter(([value]) => fits(typed, value, texts.values[value])).map((
    [value, drawing],
  ) => ({
    key: value,
    picture: icon(drawing),
    title: texts.values[prefix + value === "-is:bot" ? "noBot" : value],
    note: prefix + value,
    text: prefix + value,
  }))

/** @type {(prefix: string, typed: string) => Option[]} */
const typeOptions = (prefix, typed) =>
  fileTypes.filter((type) => fits(typed, type, texts.types[type])).map((type) => ({
    key: type,
    picture: filterIcon("type"),
    title: texts.types[type],
    note: prefix + type,
    text: prefix + type,
  }))

/**
 * A name that has its closing colon is complete, and Enter searches for it.
 * @type {(prefix: string, typed: string) => Option[]}
 */
function emojiOptions(prefix, typed) {
  if (typed.includes(":", 1)) return []
  /** @type {(emoji: string) => { name: string, emoji: string }} */
  const withName = (emoji) => ({ name: standardEmoji.entry(emoji)?.names[0] ?? emoji, emoji })
  /** @type {Array<{ name: string, emoji: string }>} */
  const found = typed === ":" ? recentEmoji().map(withName) : findEmoji(typed, shownMax)
  // Recent ones may differ only in their tone, and have no names until the table has loaded.
  return [...new Map(found.map(({ name, emoji }) => [name, emoji]))].slice(0, shownMax).map(([name, emoji]) => {
    const value = /^[ -~]+$/.test(name) ? `:${name}:` : name
    const picture = element("span.icon.emoji", { "aria-hidden": "true" }, emojiSign(emoji))
    return { key: name, picture, title: value, note: "", text: prefix + value }
  })
}

/** @type {(prefix: string, typed: string) => Option[]} */
function dateOptions(prefix, typed) {
  const isPeriod = ["on:", "during:"].includes(prefix)
  // Nothing is after the present period.
  const useful = periods.filter((period) => isPeriod || prefix.endsWith("before:") || !/^(today|this)/.test(period))
  const named = useful.filter((period) => fits(typed, period, texts.periods[period])).map((period) => ({
    key: period,
    picture: icon("clock"),
    title: texts.periods[period],
    note: prefix + period,
    text: prefix + period,
  }))
  const calendar = { key: "date", picture: icon("more"), title: phrases.chooseDate, note: "", text: prefix }
  return [...named, { ...calendar, asksDate: true }]
}

/** @type {(typed: string, ...names: string[]) => boolean} */
const fits = (typed, ...names) => names.some((name) => fold(name).startsWith(fold(typed)))

/** @type {(prefix: string, typed: string) => Option[]} */
function personOptions(prefix, typed) {
  const wanted = typed.replace(/^@/, "")
  const partners = new Set([...channels.values()].flatMap(({ others }) => others))
  /** @type {(person: any) => number} */
  const scoreOf = (person) => {
    if (!wanted) return 4
    if (person.id === me.id && fold(wanted) === "me") return 10
    // Further words that are not the name's are words to search for.
    return wanted.includes(" ") ? Number(fits(wanted, person.display_name)) * 4 : personScore(person, wanted)
  }
  /** @type {(person: any) => number} */
  const nearness = ({ id, deactivated_at }) => (id === me.id ? 2 : deactivated_at ? -1 : Number(partners.has(id)))
  return people.accounts.filter(({ username }) => username)
    .map((person) => ({ person, score: scoreOf(person) }))
    .filter(({ score }) => score >= (/^[ -~]*$/.test(wanted) ? 4 : 3)) // A Japanese name has no starts of words.
    .sort((one, other) => other.score - one.score || nearness(other.person) - nearness(one.person))
    .slice(0, shownMax)
    .map(({ person }) => ({
      key: person.id,
      picture: avatar(person.id),
      title: person.id === me.id ? phrases.yourself(person.display_name) : signed(person, { showsUsername: true }),
      note: [`@${person.username}`, person.title].filter(Boolean).join(" · "),
      text: prefix + (person.id === me.id ? "me" : `@${person.username}`),
    }))
}

/** @type {(prefix: string, typed: string, publicChannels: PublicChannels) => Option[]} */
function placeOptions(prefix, typed, publicChannels) {
  const wanted = typed.replace(/^[@#]/, "")
  /** @type {(channel: any) => number} */
  const scoreOf = (channel) => {
    if (channel.isDirect ? typed.startsWith("#") : typed.startsWith("@")) return 0
    if (!wanted) return 1
    if (placeValue(channel) === typed) return 10
    const names = channel.isDirect ? [channel.title, placeValue(channel).slice(1)] : [channel.name]
    return matchScore(names, wanted) * (channel.type === "group" ? 0.6 : 1)
  }
  return [...byLastUse([...channels.values()]), ...publicChannels.unjoined]
    .map((channel) => ({ channel, score: scoreOf(channel) }))
    .filter(({ score }) => score > 0)
    .sort((one, other) => other.score - one.score)
    .slice(0, shownMax)
    .map(({ channel }) => ({
      key: channel.id,
      picture: channelSign(channel),
      title: channel.isDirect ? channelLabel(channel) : channel.name,
      note: channels.has(channel.id) ? "" : phrases.notJoined,
      text: prefix + placeValue(channel),
    }))
}

/** @type {(own: any[]) => any[]} */
const byLastUse = (own) => own.sort((one, other) => (other.pages.usedAt ?? 0) - (one.pages.usedAt ?? 0))
