// Where one is, as the address says it: every place has a link, and the browser's back button works.
//
//   #/c/CHANNEL          a channel              #/browse         all public channels
//   #/c/CHANNEL/SEQ      a message in it        #/search?q=…     search
//   #/c/CHANNEL/t/SEQ    a thread beside it     #/inbox          what calls for one
//   #/admin/PART         administration         #/threads        the threads that one follows
//   #/settings           notifications, devices      #/webhooks/ID      of a channel, or an outgoing one
//   #/people/USER        a profile, over what is there           #/join/INVITE    an invitation
//   #/scheduled          scheduled messages, reminders            #/setup          the first administrator's set-up
//   #/c/CHANNEL/t/SEQ/SEQ   a reply in a thread     #/saved   saved messages
//   #/directory          all people             #/groups         user groups
//   #/apps/BOT           an app's home tab
//   #/app-settings/BOT   the settings of a Slack app

import { changed, drawDue } from "../../state/changes.js"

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
  const [page, first, second, third, fourth] = path.split("/").map(decodeURIComponent)
  if (page === "people") return { profile: first }
  return {
    page,
    profile: null,
    channelId: page === "c" ? first : null,
    seq: page === "c" && Number(second) ? Number(second) : null,
    threadSeq: second === "t" ? Number(third) : null,
    replySeq: (second === "t" && Number(fourth)) || null,
    part: ["admin", "webhooks", "apps", "app-settings"].includes(page) ? first : null,
    invite: page === "join" ? first : null,
    token: first ?? null,
    query: Object.fromEntries(new URLSearchParams(query)),
  }
}

let followed = location.hash

const lists = ["inbox", "threads", "saved", "search", "scheduled"]

/** True if the history entry before this one is a list of messages. */
export const isFromList = () => Boolean(history.state?.isFromList)

function noteOrigin(page) {
  if (!route.threadSeq || history.state?.isFromList !== undefined) return
  history.replaceState({ ...history.state, isFromList: lists.includes(page) }, "")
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

export const go = (path) => (location.hash = `#/${path}`)

/** Goes there without a step for the back button. */
export function replaceWith(path) {
  history.replaceState(null, "", `#/${path}`)
  follow()
}
