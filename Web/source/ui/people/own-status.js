// @ts-check
// Setting one's status: presets for the menu, and a dialog for any emoji, text and end.

import { me, people } from "../../state/people.js"
import { patch } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { select } from "../admin/select.js"
import { emojiText, isEmojiCharacter } from "../emoji/emoji.js"
import { pickEmoji } from "../emoji/emoji-picker.js"
import { emojiSign } from "../emoji/emoji-sign.js"
import { attempt } from "../messages/actions.js"
import { element, iconButton } from "../widgets/element.js"
import { openForm } from "../widgets/form-dialog.js"
import { field } from "../widgets/form.js"
import { icon } from "../widgets/icons.js"
import { say } from "../widgets/notice.js"
import { minuteOf, tomorrowAt } from "../widgets/times.js"
import { inMinutes, moment, nextMondayAt } from "../scheduling/moments.js"
import { statusOf } from "./status.js"

/** @typedef {{ emoji: string, text: string, end: string }} Preset */

const texts = phrases.ownStatus
const lengthMax = 100

/** @type {Record<string, { text: string, time: () => Date | null }>} */
const ends = {
  never: { text: texts.neverClear, time: () => null },
  halfHour: { text: phrases.pauseMinutes(30), time: () => inMinutes(30) },
  hour: { text: phrases.pauseHours(1), time: () => inMinutes(60) },
  hours: { text: phrases.pauseHours(4), time: () => inMinutes(240) },
  today: { text: texts.today, time: () => tomorrowAt(0) },
  week: { text: texts.thisWeek, time: () => nextMondayAt(0) },
}

/** @type {Preset[]} */
export const presets = [
  { emoji: "📅", text: texts.meeting, end: "hour" },
  { emoji: "🥪", text: texts.lunch, end: "hour" },
  { emoji: "🏠", text: texts.remote, end: "today" },
  { emoji: "🤒", text: texts.sick, end: "today" },
  { emoji: "🌴", text: texts.vacation, end: "never" },
]

/** @param {Preset} preset */
export const durationOf = ({ end }) => ends[end].text

/**
 * An empty text clears the status.
 * @param {string} text
 * @param {Date | string | null} until
 */
async function store(text, until) {
  people.learn(await patch("/v1/users/me", { status_text: text, status_until: text ? until : null }))
}

/**
 * Says what it did, with undo. Rejects if the server refuses.
 * @param {string} text
 * @param {Date | null} until
 */
export async function setStatus(text, until = null) {
  const before = { text: statusOf(me), until: me.status_until }
  await store(text, until)
  const notice = !text ? texts.cleared : until ? texts.setUntil(moment(until)) : texts.set
  say(notice, { undo: () => attempt(store(before.text, before.until)) })
}

/** @param {Preset} preset */
export const setPreset = ({ emoji, text, end }) => setStatus(`${emoji} ${text}`, ends[end].time())

/**
 * The emoji is the start of the status text, where every client and app shows it.
 * @param {string} status
 */
function split(status) {
  const [first = ""] = status.split(" ", 1)
  const emoji = isEmojiCharacter(first) ? first : first.match(/^:([a-z0-9_+-]+(?:::skin-tone-\d)?):$/)?.[1]
  return emoji ? { emoji, text: status.slice(first.length + 1) } : { emoji: "", text: status }
}

export function openStatusDialog() {
  const current = statusOf(me)
  const until = current && me.status_until
  const { emoji: firstEmoji, text } = split(current)
  const emoji = element("input", { type: "hidden", name: "emoji" })
  const words = element("input", {
    name: "status_text",
    value: text,
    placeholder: texts.hint,
    "aria-label": phrases.status,
    autocomplete: "off",
    dir: "auto",
    autofocus: !matchMedia("(pointer: coarse)").matches, // A phone's keyboard would cover the presets.
  })
  const pick = iconButton("smile", phrases.emoji, () => pickEmoji(pick, showEmoji))
  const time = element("input", {
    type: "datetime-local",
    name: "status_until",
    value: minuteOf(until || inMinutes(60)),
    min: minuteOf(Date.now()),
    required: true,
    "aria-label": texts.customEnd,
  })
  const choices = Object.fromEntries(Object.entries(ends).map(([name, { text }]) => [name, text]))
  const end = select({ ...choices, custom: texts.customEnd }, until ? "custom" : current ? "never" : "today", {
    name: "end",
    onchange: showEnd,
  })

  /** @param {string} chosen */
  function showEmoji(chosen) {
    emoji.value = chosen
    words.maxLength = lengthMax - (chosen ? emojiText(chosen).length + 1 : 0)
    pick.replaceChildren(chosen ? emojiSign(chosen) : icon("smile"))
  }

  function showEnd() {
    time.hidden = time.disabled = end.value !== "custom"
  }

  /** @param {Preset} preset */
  const presetButton = (preset) =>
    element(
      "button",
      {
        type: "button",
        onclick() {
          showEmoji(preset.emoji)
          words.value = preset.text
          end.value = preset.end
          showEnd()
        },
      },
      element("span", { "aria-hidden": "true" }, preset.emoji),
      element("span", {}, preset.text),
      element("span.quiet", {}, durationOf(preset)),
    )

  const save = () => {
    const status = `${emoji.value && emojiText(emoji.value)} ${words.value.trim()}`.trim()
    return setStatus(status, end.value === "custom" ? new Date(time.value) : ends[end.value].time())
  }
  const clear = async () => (await attempt(setStatus(""))) !== undefined && dialog.close()

  showEmoji(firstEmoji)
  showEnd()
  const fields = [
    element("div.status-text", {}, pick, emoji, words),
    element("div.status-presets", { role: "group", "aria-label": texts.suggestions }, presets.map(presetButton)),
    field(texts.clearAfter, end),
    time,
  ]
  const clearButton = Boolean(current) && element("button.secondary", { type: "button", onclick: clear }, texts.clear)
  const dialog = openForm(texts.title, fields, phrases.save, save, clearButton)
}
