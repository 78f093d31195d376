// Completes @people, #channels, :emoji: and /commands while one types. The list belongs to the field: the focus never
// leaves it, and screen readers follow `aria-activedescendant`.

import { channels } from "../log/channel.js"
import { commands } from "../log/commands.js"
import { people } from "../log/people.js"
import { get } from "../log/rest.js"
import { standardEmoji } from "../log/standard-emoji.js"
import { phrases } from "../phrases.js"
import { avatar } from "./avatar.js"
import { element, named } from "./element.js"
import { emojiText, findEmoji } from "./emoji.js"
import { emojiSign } from "./emoji-sign.js"

const trigger = /(?:^|[\s(])([@#:])([\p{L}\p{N}_.+-]{0,30})$/u
const commandTrigger = /^(\/)([a-z0-9_-]{0,32})$/i
let lists = 0

export function complete(field, { withCommands = false } = {}) {
  const list = element("ul.completion", {
    role: "listbox",
    id: `completion-${(lists += 1)}`,
    "aria-label": phrases.suggestions,
    hidden: true,
  })
  const references = new Map() // "#plans" → "<#chn_…>", of channels whose names the server does not resolve.
  let options = []
  let chosen = 0

  field.setAttribute("aria-autocomplete", "list")
  field.setAttribute("aria-controls", list.id)
  field.addEventListener("input", look)
  if (withCommands) {
    field.addEventListener("input", () => {
      if (field.value === "/") commands.read().then(() => document.activeElement === field && look(), () => {})
    })
  }
  field.addEventListener("blur", () => setTimeout(close, 150))

  function look() {
    const before = field.value.slice(0, field.selectionStart)
    const [, sign, part] = before.match(trigger) ?? (withCommands ? before.match(commandTrigger) : null) ?? []
    if (sign === ":" && ["absent", "loading"].includes(standardEmoji.state)) {
      standardEmoji.load().then(() => document.activeElement === field && look())
    }
    if (!sign || (sign === ":" && part.length < 2)) return close()
    options = sources[sign](part.toLowerCase()).slice(0, 8)
    chosen = 0
    draw()
  }

  function draw() {
    list.hidden = options.length === 0
    list.replaceChildren(...options.map(row))
    field.setAttribute("aria-activedescendant", options.length ? `${list.id}-${chosen}` : "")
  }

  const row = (option, index) =>
    element(
      "li",
      {
        role: "option",
        id: `${list.id}-${index}`,
        "aria-selected": String(index === chosen),
        onpointerdown: (event) => (event.preventDefault(), take(option)),
      },
      option.picture,
      element("strong", {}, named(option.name)),
      option.note && element("span.quiet", {}, named(option.note)),
    )

  function take({ insert, reference }) {
    if (reference) references.set(insert, reference)
    const before = field.value.slice(0, field.selectionStart).replace(/[@#:/][^\s@#:/]*$/, `${insert} `)
    field.setRangeText(before, 0, field.selectionStart, "end")
    close()
    field.dispatchEvent(new Event("input"))
  }

  const isWritten = ({ insert }) => {
    const before = field.value.slice(0, field.selectionStart)
    return before === insert || before.endsWith(` ${insert}`) || before.endsWith(`\n${insert}`)
  }

  function close() {
    options = []
    draw()
  }

  return {
    list,
    /** Whether the key was for the list. */
    press(event) {
      if (!options.length) return false
      if (event.key === "Enter" && isWritten(options[chosen])) return close(), false // It means: send.
      const way = { ArrowDown: 1, ArrowUp: -1 }[event.key]
      if (way) chosen = (chosen + way + options.length) % options.length
      else if (event.key === "Enter" || event.key === "Tab") take(options[chosen])
      else if (event.key === "Escape") close()
      else return false
      if (way) draw()
      event.preventDefault()
      event.stopPropagation()
      return true
    },
    /** The text as the server wants it. */
    resolve(text) {
      for (const [name, reference] of references) text = text.replaceAll(name, reference)
      return text
    },
    /** The text as a person wants it. */
    present: (text) =>
      text.replace(/<#(chn_\w+)>/g, (reference, id) => {
        const name = `#${channels.get(id)?.name}`
        if (!channels.has(id)) return reference
        references.set(name, reference)
        return name
      }),
  }
}

const begins = (part) => (text) =>
  text.toLowerCase().split(/[\s._-]+/).some((word) => word.startsWith(part)) || text.toLowerCase().startsWith(part)

/** Names of private channels stay out of the text: not everybody who reads it may know them. */
const isResolved = ({ type, name }) => type === "public" && /^[\p{L}\p{N}][\p{L}\p{M}\p{N}._-]*$/u.test(name)

const sources = {
  "/": (part) =>
    commands.offered
      .filter((command) => command.name.startsWith(part))
      .map(({ name, hint, about, bot_id }) => ({
        picture: avatar(bot_id),
        name: `/${name}`,
        note: [hint, about].filter(Boolean).join(" · "),
        insert: `/${name}`,
      })),
  "@"(part) {
    if (part && !people.accounts.some((person) => begins(part)(person.username))) {
      get("/v1/users", { query: part, limit: 8 }).then(
        ({ items }) => items.forEach((person) => people.learn(person)),
        () => {},
      )
    }
    return people.accounts
      .filter((person) => !person.deactivated_at && [person.username, person.display_name].some(begins(part)))
      .map((person) => ({
        picture: avatar(person.id),
        name: person.display_name,
        note: `@${person.username}`,
        insert: `@${person.username}`,
      }))
  },
  "#": (part) =>
    [...channels.values()]
      .filter((channel) => !channel.isDirect && begins(part)(channel.name))
      .map((channel) => ({
        name: `#${channel.name}`,
        note: channel.topic,
        insert: `#${channel.name}`,
        reference: isResolved(channel) ? null : `<#${channel.id}>`,
      })),
  ":": (part) =>
    findEmoji(part, 8).map(({ name, emoji }) => ({
      picture: element("span.emoji", { "aria-hidden": "true" }, emojiSign(emoji)),
      name,
      insert: emojiText(emoji),
    })),
}
