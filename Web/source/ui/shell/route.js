// Where one is, as the address says it: every place has a link, and the browser's back button works.
//
//   #/c/CHANNEL          a channel              #/browse         all public channels
//   #/c/CHANNEL/SEQ      a message in it        #/search?q=…     search
//   #/c/CHANNEL/t/SEQ    a thread beside it     #/inbox          what calls for one
//   #/admin/PART         administration         #/threads        the threads that one follows
//   #/settings/PART      the user's settings    #/webhooks/ID    of a channel, or an outgoing one
//   #/people/USER        a profile, over what is there           #/join/INVITE    an invitation
//   #/drafts, #/scheduled   drafts, scheduled messages, reminders   #/setup          the first administrator's set-up
//   #/c/CHANNEL/t/SEQ/SEQ   a reply in a thread     #/saved   saved messages
//   #/directory          all people             #/groups         user groups
//   #/apps/BOT           an app's home tab      #/share   what another app has shared
//   #/direct             all direct conversations                #/help/PAGE?section=…   the user guide
//   #/app-settings/BOT   the settings of a Slack app
//   #/unreads            all unread messages    #/inbox?open=CHANNEL/SEQ   a message or thread beside a list

import { changed, drawDue } from "../../state/changes.js"

/** @type {Record<string, any>} */
export const route = {}

// A profile lies over a page, and closing it goes back there. One that is loaded directly gets the directory.
if (location.hash.startsWith("#/people/")) {
  const { hash } = location
  history.replaceState(null, "", "#/directory")
  Object.assign(route, read())
  history.pushState(null, "", hash)
}
Object.assign(route, read())

function read() {
  const [path, query] = location.hash.slice(2).split("?")
  const [page, ...rest] = path.split("/").map(decodeURIComponent)
  const [first] = rest
  if (page === "people") return { profile: first }
  const { open, ...others } = Object.fromEntries(new URLSearchParams(query))
  return {
    page,
    profile: null,
    ...placeOf(page === "c" ? rest : []),
    open: open && page !== "c" ? { ...placeOf(open.split("/")), path: open } : null,
    part: ["admin", "settings", "help", "webhooks", "apps", "app-settings"].includes(page) ? first : null,
    invite: page === "join" ? first : null,
    token: first ?? null,
    query: others,
  }
}

function placeOf([channelId = null, second, third, fourth]) {
  return {
    channelId,
    seq: Number(second) || null,
    threadSeq: second === "t" ? Number(third) : null,
    replySeq: (second === "t" && Number(fourth)) || null,
  }
}

/** The channel, message or thread on the screen: the page itself, or what is open beside a list. */
export const shownPlace = () => route.open ?? route

let followed = location.hash

const lists = ["inbox", "unreads", "threads", "saved", "search", "drafts", "scheduled"]

/** True if the history entry before this one is a list of messages. */
export const isFromList = () => Boolean(history.state?.isFromList)

function noteOrigin(page) {
  if (!(route.open || route.threadSeq) || history.state?.isFromList !== undefined) return
  const isFromList = route.open ? page === route.page : lists.includes(page)
  history.replaceState({ ...history.state, isFromList }, "")
}
noteOrigin(null)

function follow() {
  const { page } = route
  followed = location.hash
  Object.assign(route, read())
  noteOrigin(page)
  changed(route)
}

addEventListener("hashchange", () => {
  follow()
  drawDue()
})

/** Follows an address whose `hashchange` is still to come, and returns whether there was one. */
export function catchUp() {
  if (location.hash === followed) return false
  follow()
  drawDue()
  return true
}

/** The link of a message; that of a reply opens its thread. */
export function addressOf({ channel_id, seq, thread_id }) {
  return `#/c/${channel_id}/${thread_id ? `t/${thread_id.split(".").at(-1)}/` : ""}${seq}`
}

/** The path of this list with `open` beside it, such as `CHANNEL/t/SEQ`. Null closes what is open. */
export function beside(open) {
  const query = String(new URLSearchParams({ ...route.query, ...(open && { open }) })).replaceAll("%2F", "/")
  return query ? `${route.page}?${query}` : route.page
}

/** A thread that is opened from Unreads, or from the conversation beside a list, stays beside that list. */
export function go(path) {
  const [page, channelId, kind] = path.split("/")
  const staysBeside = page === "c" && kind === "t" && (route.page === "unreads" || route.open?.channelId === channelId)
  location.hash = `#/${staysBeside ? beside(path.slice(2)) : path}`
}

/** Goes there without a step for the back button. */
export function replaceWith(path, state = {}) {
  const { layer, pair } = history.state ?? {} // See back-closes.js.
  history.replaceState(layer === "dialog" ? { ...state, layer, pair } : state, "", `#/${path}`)
  follow()
}
