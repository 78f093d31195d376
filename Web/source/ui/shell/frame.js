// The sidebar, the page that the address names, and a thread beside it. On a phone one of them at a time: `data-page`
// tells the stylesheet which.

import { unwatch, watch } from "../../state/changes.js"
import { awaited, channels, unavailable } from "../../state/channel.js"
import { reloadPage } from "../../state/nodes.js"
import { connection } from "../../state/socket.js"
import { phrases } from "../../phrases.js"
import { backButton } from "./back-button.js"
import { channelPage } from "../channels/channel-page.js"
import { visitedChannel } from "./visited.js"
import { element } from "../widgets/element.js"
import { emptyState } from "../widgets/empty-state.js"
import { landing, rememberPlace, rememberWayBack } from "./landing.js"
import { openProfile } from "./later.js"
import { outageBar, say } from "../widgets/notice.js"
import { afterReconnect } from "../widgets/outage.js"
import { resizer } from "./resizer.js"
import { replaceWith, route } from "./route.js"
import { sidebar } from "../sidebar/sidebar.js"
import { setTitle } from "./title.js"
import { typeAhead } from "../widgets/type-ahead.js"
import { keptDrafts } from "../writing/closed-composer.js"
import { isTouch } from "../writing/writing.js"
import { styled } from "../widgets/style-sheet.js"

// The modules of most pages are asked for when one goes there: the first view waits for nothing that it does not show.
const pages = {
  apps: async () => (await import("../blocks/home-page.js")).homePage,
  browse: async () => (await import("../channels/directory.js")).directoryPage,
  direct: async () => (await import("../sidebar/direct-page.js")).directPage,
  directory: async () => (await import("../people/people-page.js")).peoplePage,
  groups: async () => (await import("../people/groups-page.js")).groupsPage,
  inbox: async () => (await import("../notifications/inbox-page.js")).inboxPage,
  unreads: async () => (await import("../unreads/unreads-page.js")).unreadsPage,
  threads: async () => (await import("../threads/threads-page.js")).threadsPage,
  saved: async () => (await import("../messages/saved-page.js")).savedPage,
  share: async () => (await import("../share/share-page.js")).sharePage,
  drafts: async () => (await import("../scheduling/scheduled-page.js")).scheduledPage,
  scheduled: () => pages.drafts(),
  search: async () => (await import("../search/search-page.js")).searchPage,
  settings: async () => (await import("../settings/settings-page.js")).settingsPage,
  admin: async () => (await import("../admin/admin-page.js")).adminPage,
  help: async () => (await import("../help/help-page.js")).helpPage,
  setup: async () => (await import("../sign-in/setup-page.js")).setupPage,
  emoji: async () => (await import("../emoji/custom-emoji.js")).emojiPage,
  webhooks: async () => (await import("../hooks/webhooks-page.js")).webhooksPage,
  "app-settings": async () => (await import("../app-settings/app-page.js")).appSettingsPage,
}

let ThreadPanel = null

async function loadThreadPanel() {
  try {
    ThreadPanel = (await styled(import("../threads/thread-panel.js"))).ThreadPanel
  } catch {
    if (!route.threadSeq) return
    say(phrases.notLoaded, { isRefusal: true })
    replaceWith(`c/${route.channelId}`) // A phone would show nothing in the thread's place.
  }
}

/** A channel's name is stored in its shard, so the sidebar lacks a stopped channel that this device has never seen. */
function outage() {
  const unlisted = [...unavailable].filter((id) => !channels.has(id)).length
  return phrases.channelsUnavailable(unavailable.size) + (unlisted > 0 ? phrases.channelsUnlisted(unlisted) : "")
}

export function openFrame() {
  const frame = element("div.frame", {}, sidebar())
  const shown = { place: null, seq: null, page: null, thread: null }
  document.body.prepend(frame)
  document.body.classList.add("framed")
  watch(route, frame, show)
  watch([channels, unavailable], frame, show) // A channel may appear, go, stop or be archived while one is in it.
  watch(unavailable, frame, () => outageBar(unavailable.size > 0 && outage()))

  async function show() {
    if (route.profile !== shown.profile) {
      shown.profile = route.profile
      if (route.profile) return openProfile(route.profile)
      document.querySelector("dialog.profile")?.close()
    }
    frame.dataset.page = route.threadSeq ? "thread" : route.page
    rememberWayBack()
    frame.toggleAttribute("data-has-detail", Boolean(route.open))
    if (route.page) frame.removeAttribute("role")
    else frame.setAttribute("role", "main") // On a phone the list is a page of its own.
    // A new account starts in a conversation on a phone too. An invite is of no use to someone who is signed in.
    if (route.page === "join" || (!route.page && isWide())) return replaceWith(landing())
    await typeAhead(route.threadSeq && !ThreadPanel ? Promise.all([showPage(), loadThreadPanel()]) : showPage())
    setTitle({ place: channels.get(route.channelId)?.sign ?? shown.page?.ariaLabel })
    showThread()
    // The thread makes the channel narrower, so its first message can be found only now.
    if (shown.awaitsThread) shown.page?.list?.open(route.threadSeq)
    shown.awaitsThread = false
  }

  async function showPage() {
    const { page, part, channelId } = route
    const standing = [channels.has(channelId), channels.get(channelId)?.archived_at, awaited.has(channelId)]
    const place = [page, part, channelId, standing].join()
    if (place !== shown.place) return shown.opening = openPage(shown.place = place)
    await shown.opening // Until then `shown.page` is the page before.
    if (place !== shown.place) return
    if (route.seq && route.seq !== shown.seq) shown.page?.list?.seek(route.seq)
    shown.seq = route.seq
  }

  async function openPage(place) {
    const { page, channelId } = route
    const channel = channels.get(channelId)
    await channel?.met
    if (!channel) frame.ariaBusy = "true"
    const make = channel ? () => channelPage(channel) : await (channelId ? visit(channelId, reopen) : makerOf(page))
    frame.ariaBusy = null
    if (place !== shown.place) return // One has gone on meanwhile.
    const before = shown.page?.list?.channel
    replace("page", make() ?? (before && before.id === channelId ? lostPage(before) : missingPage()))
    if (shown.page?.list) rememberPlace(channelId)
    shown.seq = route.seq
    shown.awaitsThread = Boolean(route.threadSeq)
    if (!shown.awaitsThread) shown.page?.list?.open(route.seq)
    shown.page?.list?.reading.noticeUseOf(shown.page)
    focusIn(shown.page)
  }

  function reopen() {
    shown.place = null
    show()
  }

  function showThread() {
    if (!ThreadPanel) return // No thread was opened yet, or the call that loads the panel will show it.
    const { channelId, threadSeq, replySeq } = route
    // The page has the channel also if the user has not joined it.
    const channel = threadSeq && shown.page?.list?.channel
    const id = channel?.id === channelId && `${channelId}.${threadSeq}`
    const { panel: open, replySeq: sought } = shown
    shown.replySeq = replySeq
    const isSame = id && open?.id === id && open.channel === channel && open.isArchived === Boolean(channel.archived_at)
    if (isSame) return replySeq && replySeq !== sought && open.seek(replySeq)
    if (!id && !open) return
    const panel = (shown.panel = id ? new ThreadPanel(channel, threadSeq) : null)
    const hadFocus = shown.thread?.contains(document.activeElement)
    replace("thread", panel?.element)
    if (!panel) return hadFocus && (open.returnFocus(shown.page) || focusIn(shown.page))
    panel.element.append(resizer("thread", phrases.threadWidth))
    panel.open(replySeq)
    focusIn(panel.element)
  }

  function replace(part, made) {
    shown[part]?.leave?.()
    if (shown[part]) unwatch(shown[part])
    shown[part]?.remove()
    shown[part] = made || null
    if (made) frame.append(made)
  }
}

/** What makes that page. Without a name there is none: a phone then shows the sidebar. */
async function makerOf(page) {
  if (!page) return () => false
  if (!Object.hasOwn(pages, page)) return missingPage
  // Nodes with a newer page may have no files of this one.
  return await styled(pages[page]()).catch(() => pageWithoutModule)
}

let hasLostModule = false

/** A browser may remember a failed import, so only a reload helps. After an outage it needs no click. */
function pageWithoutModule() {
  // A dialog may hold input that is stored nowhere.
  const reload = () => document.querySelector("dialog[open] form") || reloadPage()
  if (connection.state !== "live") hasLostModule = true
  else if (hasLostModule) reload()
  return unloadedPage(reload)
}

const emptyPage = (parts, foot) =>
  element(
    "main.plain.nothing",
    { "aria-label": parts.title },
    element("header.head", {}, backButton()),
    emptyState({ ...parts, level: 1 }),
    foot,
  )

const missingPage = (title = phrases.thereIsNothing, text = phrases.wrongAddress) =>
  emptyPage({
    title,
    text,
    action: { text: phrases.allChannels, href: "#/browse" },
  }, route.channelId && keptDrafts(route.channelId))

/** For the channel that was open. A node does not say whether a channel that one cannot see still exists. */
const lostPage = ({ sign }) => missingPage(phrases.channelLost(sign), phrases.channelLostAbout)

const unloadedPage = (again) =>
  afterReconnect(emptyPage({ title: phrases.notLoaded, action: { text: phrases.tryAgain, act: again } }), again)

/** Where one writes or searches. On a phone that brings up the keyboard, so only a field that asks for it gets the focus. */
function focusIn(part) {
  if (!part) return
  const field = part.querySelector(isTouch() ? "[data-opens-keyboard]" : "[autofocus], .composer textarea")
  if (field) return field.focus({ preventScroll: true })
  // A page can hide the sidebar, whose link keeps the focus until the next frame.
  if (document.activeElement !== document.body && document.activeElement.checkVisibility()) return
  part.tabIndex = -1 // What had the focus has gone with the page before: Tab goes on from here.
  part.focus({ preventScroll: true })
}

const isWide = () => matchMedia("(min-width: 48rem)").matches

/** What makes the page of a channel that the user has not joined. A public one can be read, and a missing one gives null. */
const visit = (channelId, again) =>
  unavailable.has(channelId)
    ? () => emptyPage({ title: phrases.notAvailable, text: phrases.opensWhenBack })
    : visitedChannel(channelId).then(
      (channel) => () => channelPage(channel),
      (problem) => (problem.passes ? () => unloadedPage(again) : () => null),
    )
