// What waits for its time: scheduled messages and reminders.

import { channels } from "../../state/channel.js"
import { get, remove } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { pagedList } from "../admin/paged-list.js"
import { backButton } from "../shell/back-button.js"
import { confirm } from "../widgets/confirm.js"
import { element, named } from "../widgets/element.js"
import { plainLine, plainText } from "../text/rich-text.js"
import { addressOf } from "../shell/route.js"
import { changeScheduled, newReminder } from "./scheduling.js"
import { fullTime } from "../widgets/times.js"

export function scheduledPage() {
  const messages = waitingList("/v1/scheduled", phrases.noScheduled, messageParts)
  const reminders = waitingList("/v1/reminders", phrases.noReminders, reminderParts)
  const add = () => newReminder(null, reminders.reload)
  return element(
    "main.plain",
    { "aria-label": phrases.scheduled },
    element(
      "header.head",
      {},
      backButton(),
      element("h1", {}, phrases.scheduled),
      element("button.primary", { type: "button", onclick: add }, phrases.newReminder),
    ),
    element(
      "div.column.scheduled",
      {},
      element("h2", {}, phrases.messages),
      messages,
      element("h2", {}, phrases.reminders),
      reminders,
    ),
  )
}

function waitingList(path, empty, partsOf) {
  const list = pagedList(path, { empty, row })
  function row(item) {
    const discard = () =>
      confirm({
        title: item.send_at ? phrases.discardScheduled : phrases.discardReminder,
        text: phrases.cannotBeUndone,
        verb: phrases.discard,
        // It may have been sent meanwhile, so the list is read again after an error too.
        act: () => remove(`${path}/${item.id}`).finally(() => list.reload()),
      })
    const made = element("li", {}, partsOf(item, list.reload), button(phrases.discard, discard))
    // The server needs up to two seconds. Timers overflow after 24 days.
    const wait = new Date(item.send_at ?? item.at) - Date.now() + 3_000
    if (wait > 0 && wait < 2 ** 31) setTimeout(() => made.isConnected && list.reload(), wait)
    return made
  }
  return list
}

const button = (text, onclick) => element("button.secondary", { type: "button", onclick }, text)
const time = (at) => element("time", { datetime: at }, fullTime(at))
const signOf = (id) => channels.get(id)?.sign ?? phrases.anotherChannel

function messageParts(message, reload) {
  const { channel_id, thread_id, text, files, send_at } = message
  const href = thread_id ? addressOf(message) : `#/c/${channel_id}`
  return [
    element(
      "div.what",
      {},
      element("a", { href }, named(signOf(channel_id)), thread_id && ` · ${phrases.thread}`),
      element("div.words", { dir: "auto" }, text.replace(/<#(chn_\w+)>/g, (_, id) => signOf(id))),
      files.map(({ name }) => element("p", {}, named(name))),
      element("p.quiet", {}, time(send_at)),
    ),
    button(phrases.askToChange, () => changeScheduled(message, reload)),
  ]
}

const reminderParts = ({ message_id, text, at }) =>
  element(
    "div.what",
    {},
    text && element("div.words", { dir: "auto" }, text),
    message_id && quoted(message_id),
    element("p.quiet", {}, time(at)),
  )

function quoted(id) {
  const made = element("div.words", { dir: "auto" }, "…")
  const link = (message) =>
    element("a", { href: addressOf(message) }, plainText(message) ? plainLine(message) : phrases.message)
  get(`/v1/messages/${id}`).then(
    (message) => made.replaceChildren(message.deleted_at ? phrases.deletedMessage : link(message)),
    (problem) => made.replaceChildren(problem.message),
  )
  return made
}
