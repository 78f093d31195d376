// @ts-check
// Searches the messages that this device has loaded, while the server cannot search.
// Its filters take only usernames, joined channels, numeric dates, `today` and `yesterday`.

/** @import { Message } from "../../types/api.js" */
/** @import { Token } from "./search-query.js" */

import { channels } from "./channel.js"
import { fold } from "./name-match.js"
import { me, people } from "./people.js"
import { saved } from "./saved.js"
import { dateFilters, reactionOf, tokensOf } from "./search-query.js"
import { standardEmoji } from "./standard-emoji.js"

/** @typedef {(message: Message) => boolean} Test */

/** A filter that only the server can interpret. Ignoring it would give wrong results. */
export class NeedsServer extends Error {
  /** @param {string} filter */
  constructor(filter) {
    super(`The filter ${filter} needs the server.`)
    this.filter = filter
  }
}

/**
 * Hits in the form of the server's, the newest first.
 * @param {string} query
 * @param {boolean} isForFiles
 * @param {string} [channelId]
 */
export function searchLoaded(query, isForFiles, channelId) {
  const { words, tests } = interpret(tokensOf(query))
  if (channelId) tests.push(({ channel_id }) => channel_id === channelId)
  /** @param {string} name */
  const isInName = (name) => words.every(({ value, isExcluded }) => name.includes(value) !== isExcluded)
  /** @param {string} text */
  const hasWords = (text) => words.every(({ pattern, isExcluded }) => text.search(pattern) >= 0 !== isExcluded)
  /** @type {Message[]} */
  const messages = [...channels.values()].flatMap(({ pages }) => pages.messages)
    .filter((message) => !message.deleted_at && tests.every((test) => test(message)))
    .sort((one, other) => other.created_at.localeCompare(one.created_at))
  if (isForFiles) return messages.flatMap(filesOf).filter(({ file }) => isInName(fold(file.name)))
  const wanted = words.filter(({ isExcluded }) => !isExcluded).map(({ pattern }) => pattern)
  const line = words.filter(({ isExcluded }) => !isExcluded).map(({ value }) => value).join(" ")
  return messages.filter((message) => hasWords(fold(shownText(message))))
    .map((message) => hitOf(message, wanted, line))
}

/**
 * The excerpt begins at the query's words in their order, if the text has them so.
 * @type {(message: Message, words: RegExp[], line: string) => object}
 */
function hitOf(message, words, line) {
  const matches = places(message.text ?? "", words)
  const [typed] = line ? places(message.text ?? "", [patternOf(line, true)]) : []
  const best = matches.findIndex(({ offset }) => offset === typed?.offset)
  return { message, matches, ...(best > 0 && { best_match: best }) }
}

/** @param {Message} message */
const filesOf = ({ id, channel_id, user_id, created_at, files }) =>
  files.filter(({ deleted }) => !deleted).map((file) => ({
    file: { ...file, message_id: id, channel_id, user_id, created_at },
  }))

/** @param {Message} message */
const shownText = ({ text, parsed, files }) =>
  [text, ...(parsed?.mentions ?? []).map((id) => `@${people.name(id)}`), ...files.map(({ name }) => name)].join("\n")

/** @param {Token[]} tokens */
function interpret(tokens) {
  /** @type {{ value: string, pattern: RegExp, isExcluded: boolean }[]} */
  const words = []
  /** @type {Test[]} */
  const tests = []
  /** @type {Record<string, Test[]>} */
  const alternatives = { from: [], in: [] }
  for (const token of tokens) {
    const { name, value, isExcluded, typed } = token
    if (!name) {
      if (/^[a-z]+:[@#]/i.test(value) && !token.isQuoted) throw new NeedsServer(typed)
      const word = fold(value.replace(/\*$/, ""))
      const isWhole = token.isQuoted || (isExcluded && !value.endsWith("*"))
      words.push({ value: word, pattern: patternOf(word, isWhole), isExcluded })
      continue
    }
    const test = testFor(name, value)
    if (!test) throw new NeedsServer(typed)
    if (isExcluded) tests.push((message) => !test(message))
    else (alternatives[name] ?? tests).push(test)
  }
  for (const any of Object.values(alternatives).filter(({ length }) => length)) {
    tests.push((message) => any.some((test) => test(message)))
  }
  return { words: words.filter(({ value }) => value), tests }
}

/** A letter or digit of a script that puts spaces between its words. */
const spaced = "(?![\\p{scx=Han}\\p{scx=Hira}\\p{scx=Kana}\\p{scx=Hang}\\p{scx=Thai}])[\\p{L}\\p{N}]"

/**
 * Without the server's word forms, a wanted word matches the beginning of any word.
 * @type {(word: string, isWhole: boolean) => RegExp}
 */
function patternOf(word, isWhole) {
  const edge = `(?!(?<=${spaced})${spaced})`
  return new RegExp(edge + word.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&") + (isWhole ? edge : ""), "gu")
}

/** @type {Record<string, Test>} */
const features = {
  "has:link": ({ text = "" }) => /https?:\/\//.test(text),
  "has:file": ({ files }) => files.length > 0,
  "has:image": ({ files }) => files.some(({ content_type }) => content_type.startsWith("image/")),
  "has:pin": ({ pinned_at }) => Boolean(pinned_at),
  "has:reaction": ({ reactions }) => reactions.length > 0,
  "is:pinned": ({ pinned_at }) => Boolean(pinned_at),
  "is:thread": ({ thread_id, reply_count }) => Boolean(thread_id || reply_count),
  "is:dm": ({ channel_id }) => channels.get(channel_id).isDirect,
  "is:bot": ({ is_bot }) => Boolean(is_bot),
  "is:saved": ({ id }) => saved.ids.has(id),
}

/** @type {(name: string, value: string) => Test | undefined} */
function testFor(name, value) {
  const emoji = name === "has" && reactionOf(value)
  if (emoji) return reactionTest(emoji)
  if (name === "has" || name === "is") return features[`${name}:${value.toLowerCase()}`]
  if (name === "type") return undefined
  if (dateFilters.includes(name)) return dayTest(name, value.toLowerCase())
  if (name === "in" || (name === "to" && value.startsWith("#"))) {
    const place = channelNamed(value)
    return place && (({ channel_id }) => channel_id === place.id)
  }
  const id = personId(value)
  if (!id) return undefined
  if (name === "from") return ({ user_id }) => user_id === id
  if (name === "mentions") return ({ parsed }) => Boolean(parsed?.mentions.includes(id))
  return ({ channel_id, user_id }) => {
    const { isDirect, others } = channels.get(channel_id)
    return isDirect && (id === me.id || others.includes(id)) && (name === "with" || user_id !== id)
  }
}

/**
 * Without a skin tone, it matches every tone.
 * @type {(emoji: string) => Test | undefined}
 */
function reactionTest(emoji) {
  if (/^[ -~]+$/.test(emoji) && standardEmoji.state !== "loaded") return undefined
  const character = standardEmoji.character(emoji) ?? emoji
  const ignored = /\p{Emoji_Modifier}/u.test(character) ? /\ufe0f/gu : /\ufe0f|\p{Emoji_Modifier}/gu
  // A custom emoji may have had the name before the standard one.
  const wanted = [emoji, character.replace(ignored, "")]
  return ({ reactions }) => reactions.some((reaction) => wanted.includes(reaction.emoji.replace(ignored, "")))
}

/**
 * Only the server knows whether a display name is unique.
 * @type {(value: string) => string | undefined}
 */
function personId(value) {
  if (/^@?me$/i.test(value)) return me.id
  return people.accounts.find(({ username }) => `@${username}` === value.toLowerCase())?.id
}

/** @param {string} value */
function channelNamed(value) {
  const all = [...channels.values()]
  if (!value.startsWith("@")) {
    return all.find(({ isDirect, name }) => !isDirect && fold(name) === fold(value.replace(/^#/, "")))
  }
  const ids = [...new Set(value.split(",").map(personId))].filter((id) => id !== me.id)
  return all.find(({ isDirect, others }) =>
    isDirect && others.length === ids.length && ids.every((id) => others.includes(id))
  )
}

/** @type {(name: string, value: string) => Test | undefined} */
function dayTest(name, value) {
  const daysAgo = ["today", "yesterday"].indexOf(value)
  const day = daysAgo >= 0 ? new Date() : new Date(`${value}T00:00`)
  if (daysAgo < 0 && !(/^\d{4}-\d\d-\d\d$/.test(value) && day.getDate() === Number(value.slice(8)))) return undefined
  day.setHours(0, 0, 0, 0)
  const start = day.setDate(day.getDate() - Math.max(daysAgo, 0))
  const end = day.setDate(day.getDate() + 1)
  const [from, to] = { before: [-Infinity, start], after: [end, Infinity] }[name] ?? [start, end]
  return ({ created_at }) => Date.parse(created_at) >= from && Date.parse(created_at) < to
}

/**
 * Where the text matches these patterns, in order and apart.
 * @type {(text: string, patterns: RegExp[]) => { offset: number, length: number }[]}
 */
function places(text, patterns) {
  // Folding can change a length, so each folded unit remembers where it came from.
  /** @type {number[][]} */
  const sources = []
  let folded = ""
  for (const { 0: character, index } of text.matchAll(/\P{M}\p{M}*/gu)) {
    folded += fold(character)
    while (sources.length < folded.length) sources.push([index, index + character.length])
  }
  /** @type {{ offset: number, length: number }[]} */
  const found = []
  const matches = patterns.flatMap((pattern) => [...folded.matchAll(pattern)])
  for (const { 0: { length }, index } of matches.sort((one, other) => one.index - other.index)) {
    const [offset] = sources[index]
    const last = found.at(-1)
    if (!last || offset >= last.offset + last.length) {
      found.push({ offset, length: sources[index + length - 1][1] - offset })
    }
  }
  return found
}
