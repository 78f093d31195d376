// @ts-check
// What an AI app shows above the message box: its status, its suggested prompts and "New chat".

import { apps, assistantItems, assistantStatuses, learnAssistant } from "../../state/apps.js"
import { attention } from "../../state/attention.js"
import { changed, watch } from "../../state/changes.js"
import { newKey } from "../../state/http.js"
import { outbox } from "../../state/outbox.js"
import { me, people } from "../../state/people.js"
import { post } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { attempt } from "../messages/actions.js"
import { go, route } from "../shell/route.js"
import { element } from "../widgets/element.js"
import { icon } from "../widgets/icons.js"

/** @typedef {{ title: string, message: string }} Prompt */

const texts = phrases.assistant
/** An app that answers a message has added few events after it. */
const eventsSearched = 20

/** @param {any} channel */
const appOf = (channel) =>
  channel.type === "direct" ? apps.items.find(({ bot_id }) => bot_id === channel.others[0]) : undefined

/**
 * @param {any} channel a direct conversation with a bot
 * @param {boolean} isMain false beside a list, where no thread opens by itself
 */
export function conversationBar(channel, isMain) {
  const [botId] = channel.others
  const newChat = element(
    "button.secondary.with-icon",
    { type: "button", onclick: () => startChat(channel) },
    icon("plus"),
    texts.newChat,
  )
  const prompts = promptList((message) => outbox.send(channel.id, message))
  const bar = element("div.assistant-bar", {}, prompts.element, newChat)
  let isOpened = false
  watch([apps, assistantItems], bar, () => {
    const app = appOf(channel)
    newChat.hidden = !app?.assistant
    prompts.show(app && assistantItems.get(botId))
    bar.hidden = newChat.hidden && prompts.element.hidden
    if (!app || isOpened) return
    isOpened = true
    load(botId)
  })
  if (isMain) followAnswers(channel, bar)
  apps.refresh()
  return bar
}

/**
 * The conversation works without titles and prompts, and its next opening asks again.
 * @param {string} botId
 */
async function load(botId) {
  const before = new Map(assistantItems)
  const { items } = await post(`/v1/bots/${botId}/conversation`).catch(() => ({ items: [] }))
  for (const item of items) {
    const key = item.thread_id ?? botId
    if (assistantItems.get(key) === before.get(key)) learnAssistant(botId, item) // A frame would be newer.
  }
}

/** @param {any} channel */
async function startChat({ id }) {
  const body = { channel_id: id, text: texts.newChat, client_id: newKey(), attachments: [{ type: "assistant_thread" }] }
  const message = await attempt(post("/v1/messages", body))
  if (message) go(`c/${id}/t/${message.seq}`)
}

/**
 * Opens the thread in which the app starts to answer what the user has just asked, unless they are writing again.
 * @param {any} channel
 * @param {HTMLElement} bar
 */
function followAnswers(channel, bar) {
  let followedTo = channel.seq
  watch(channel, bar, () => {
    for (let seq = channel.seq; seq > Math.max(followedTo, channel.seq - eventsSearched); seq -= 1) {
      const message = channel.pages.find(seq)
      if (message?.user_id !== me.id || message.thread_id) continue
      if (!assistantStatuses.has(message.id) && !(message.reply_count > 0 && appOf(channel)?.assistant)) return
      followedTo = seq
      const isWriting = [...document.querySelectorAll("textarea")].some(({ value }) => value)
      if (attention.isReading && !isWriting && route.channelId === channel.id) go(`c/${channel.id}/t/${seq}`)
    }
  })
}

/**
 * @param {any} channel
 * @param {any} thread
 */
export function threadBar(channel, thread) {
  const status = element("p.assistant-status", { role: "status", dir: "auto" })
  const prompts = promptList((message) => outbox.send(channel.id, message, thread.id))
  const bar = element("div.assistant-bar", {}, prompts.element, status)
  let timer = 0
  watch([channel, assistantItems, outbox], bar, () => {
    const item = assistantItems.get(thread.id)
    /** @type {{ user_id: string, seq: number }[]} */
    const replies = thread.replies
    const hasAsked = outbox.of(channel.id, thread.id).length > 0 ||
      replies.some(({ user_id, seq }) => user_id === me.id && seq > item?.after)
    prompts.show(!hasAsked && item)
    const current = assistantStatuses.get(thread.id)
    const left = (current?.until ?? 0) - Date.now()
    const text = left > 0 ? `${people.name(current.user_id)} ${current.text}` : ""
    if (status.textContent !== text) status.textContent = text
    clearTimeout(timer)
    if (left > 0) timer = setTimeout(() => changed(channel), left)
  })
  return bar
}

/** @param {(message: string) => unknown} send */
function promptList(send) {
  const list = element("div.assistant-prompts", { role: "group", "aria-label": texts.prompts, hidden: true })
  /** @type {unknown} */
  let shown = null
  /** @param {Prompt} prompt */
  const button = ({ title, message }) =>
    element("button.secondary", { type: "button", dir: "auto", title: message, onclick: () => choose(message) }, title)

  /** @param {string} message */
  function choose(message) {
    // The buttons are about to go.
    if (list.querySelector(":focus-visible")) list.closest(".thread, .channel")?.querySelector("textarea")?.focus()
    send(message)
  }

  /** @param {{ prompts: Prompt[], prompts_title: string | null } | false | undefined} item */
  function show(item) {
    list.hidden = !item || !item.prompts.length
    if (!item || item === shown) return
    shown = item
    const title = item.prompts_title ? [element("p.quiet", { dir: "auto" }, item.prompts_title)] : []
    list.replaceChildren(...title, ...item.prompts.map(button))
  }

  return { element: list, show }
}
