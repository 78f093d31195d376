// @ts-check
// The conversation or thread that `route.open` names, beside a list. In a narrow window it covers the list.

import { unwatch, watch } from "../../state/changes.js"
import { channels, unavailable } from "../../state/channel.js"
import { phrases } from "../../all-phrases.js"
import { channelPage } from "../channels/channel-page.js"
import { channelSign } from "../channels/channel-sign.js"
import { visitedChannel } from "./visited.js"
import { channelLabel } from "../people/signed.js"
import { ThreadPanel } from "../threads/thread-panel.js"
import { element, iconButton } from "../widgets/element.js"
import { emptyState } from "../widgets/empty-state.js"
import { icon } from "../widgets/icons.js"
import { afterReconnect } from "../widgets/outage.js"
import { keptDrafts } from "../writing/closed-composer.js"
import { typeAhead } from "../widgets/type-ahead.js"
import { isTouch } from "../writing/writing.js"
import { beside, catchUp, go, isFromList, replaceWith, route } from "./route.js"

export const detailCovers = matchMedia("(width < 64rem)")

export class Detail {
  /** @type {HTMLElement} */
  element = element("div.detail")
  #page
  #pageName = route.page
  #placeholder
  #toList
  /** @type {{ element: any, link?: HTMLAnchorElement, seek?: () => unknown } | null} */
  #view = null
  /** @type {string | null} */
  #key = null
  /** @type {string | undefined} */
  #path
  #loading = Promise.resolve()

  /**
   * `toList` gives the list the focus.
   * @param {HTMLElement} page
   * @param {{ placeholder?: HTMLElement, toList: () => unknown }} parts
   */
  constructor(page, { placeholder, toList }) {
    this.#page = page
    this.#placeholder = placeholder
    this.#toList = toList
    this.element.addEventListener("keydown", (event) => {
      if (event.key !== "Escape" || event.shiftKey || event.defaultPrevented) return
      if (document.querySelector(":popover-open")) return
      event.preventDefault()
      event.stopPropagation()
      if (detailCovers.matches || !placeholder) this.close()
      else toList()
    })
    page.addEventListener("click", followThreadLink)
    Object.assign(page, { leave: () => this.#view?.element.leave?.() })
    watch([route, channels, unavailable], this.element, () => this.#follow())
  }

  /**
   * Only a detail that covers the list is a step for the Back button.
   * @param {string} path such as `CHANNEL/SEQ`
   */
  open(path) {
    if (path === route.open?.path) return
    if (detailCovers.matches && !route.open) go(beside(path))
    else replaceWith(beside(path), { isFromList: detailCovers.matches && isFromList() })
    catchUp()
    this.#follow()
  }

  close() {
    if (isFromList()) history.back()
    else replaceWith(beside(null))
  }

  /** Puts the focus where one replies. What is typed until the view has loaded goes there too. */
  reply() {
    return typeAhead(this.#loading.then(() => this.#focus(true)))
  }

  #follow() {
    if (route.page !== this.#pageName) return
    const { open } = route
    const { channelId, threadSeq, path } = open ?? {}
    const key = [channelId, threadSeq, channels.has(channelId), channels.get(channelId)?.archived_at].join()
    const isSamePath = path === this.#path
    this.#path = path
    this.#page.toggleAttribute("data-detail", Boolean(open))
    if (key !== this.#key) this.#loading = this.#show(this.#key = key)
    else if (!isSamePath) this.#seek()
  }

  /** @param {string} key */
  async #show(key) {
    const { open } = route
    const hadFocus = this.element.contains(document.activeElement)
    if (!open) {
      const wasOpen = Boolean(this.#view)
      this.#replace(null)
      if (wasOpen && (hadFocus || document.activeElement === document.body)) this.#toList()
      return
    }
    let channel = channels.get(open.channelId)
    try {
      channel ??= await visitedChannel(open.channelId)
      await channel.met
    } catch (problem) {
      if (key === this.#key) this.#replace(this.#failure(problem))
      return
    }
    if (key !== this.#key || !this.element.isConnected || !route.open) return
    const view = open.threadSeq ? this.#thread(channel, open.threadSeq) : this.#conversation(channel)
    this.#replace(view)
    view.start()
    const isForReply = Boolean(view.element.querySelector("[data-opens-keyboard]"))
    if (hadFocus || isForReply || detailCovers.matches || !this.#placeholder) this.#focus(isForReply || !isTouch())
  }

  #seek() {
    if (this.#view?.link) this.#view.link.hash = `#/c/${this.#path}`
    this.#view?.seek?.()
  }

  /** @param {any} channel */
  #conversation(channel) {
    /** @type {any} */
    const made = channelPage(channel, { tag: "section" })
    const link = this.#replaceHead(made, [channelSign(channel), element("span.label", {}, channelLabel(channel))])
    const seek = () => (route.open?.seq ? made.list.seek(route.open.seq) : made.list.toFirstNew())
    return { element: made, link, seek, start: () => made.list.open(route.open?.seq) }
  }

  /**
   * @param {any} channel
   * @param {number} seq
   */
  #thread(channel, seq) {
    const panel = new ThreadPanel(channel, seq, { isDetail: true })
    const link = this.#replaceHead(panel.element, [phrases.thread], panel.place, panel.followButton)
    const seek = () => route.open?.replySeq && panel.seek(route.open.replySeq)
    return { element: panel.element, link, seek, start: () => panel.open(route.open?.replySeq) }
  }

  /**
   * Returns the link that leaves the list.
   * @param {HTMLElement} part
   * @param {(string | Node)[]} title
   * @param {HTMLElement} topic
   * @param {HTMLElement[]} tools
   */
  #replaceHead(part, title, topic = element("p.topic"), ...tools) {
    const link = element(
      "a.icon-button",
      { href: `#/c/${this.#path}`, "aria-label": phrases.openInChannel, title: phrases.openInChannel },
      icon("openOut"),
    )
    part.querySelector(":scope > .head")?.replaceWith(this.#head(element("h1", {}, title), topic, ...tools, link))
    return link
  }

  /** @param {HTMLElement[]} parts */
  #head(...parts) {
    return element(
      "header.head",
      {},
      iconButton("back", phrases.back, () => this.close(), { class: "icon-button back" }),
      parts,
      iconButton("close", phrases.close, () => this.close(), { class: "icon-button close-detail" }),
    )
  }

  /** @param {any} problem */
  #failure({ passes, message }) {
    const again = () => {
      this.#key = null
      this.#follow()
    }
    const action = { text: phrases.tryAgain, act: again }
    const drafts = route.open && keptDrafts(route.open.channelId)
    const state = passes
      ? afterReconnect(emptyState({ title: phrases.notLoaded, text: message, action }), again)
      : emptyState({ title: phrases.thereIsNothing, text: phrases.savedUnavailable })
    return { element: element("div.channel", {}, this.#head(element("p.topic")), state, drafts) }
  }

  /** @param {{ element: any } | null} view */
  #replace(view) {
    this.#view?.element.leave?.()
    if (this.#view) unwatch(this.#view.element)
    this.#view = view
    const shown = view?.element ?? this.#placeholder
    this.element.replaceChildren(...(shown ? [shown] : []))
  }

  /** @param {boolean} isForWriting */
  #focus(isForWriting) {
    const part = this.#view?.element
    const field = isForWriting && part?.querySelector(".composer textarea")
    const target = field || part?.querySelector(".scroller")
    target?.focus({ preventScroll: true })
  }
}

/**
 * `go` decides whether the thread of a message stays beside the list.
 * @param {MouseEvent} event
 */
function followThreadLink(event) {
  const link = event.target instanceof Element && event.target.closest(".message a[href^='#/c/'][href*='/t/']")
  if (!(link instanceof HTMLAnchorElement) || !isPlainClick(event)) return
  event.preventDefault()
  go(link.hash.slice(2))
}

/**
 * Other clicks open a tab or a window.
 * @param {MouseEvent} event
 */
export const isPlainClick = ({ defaultPrevented, ctrlKey, metaKey, shiftKey, altKey }) =>
  !(defaultPrevented || ctrlKey || metaKey || shiftKey || altKey)
