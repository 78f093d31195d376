// @ts-check
// A channel's bookmarks in its panel: listing, adding, changing and removing them.

import { changed, watch } from "../../state/changes.js"
import { outdate, overviewOf } from "../../state/overview.js"
import { put, remove } from "../../state/rest.js"
import { webAddress } from "../../state/web-address.js"
import { phrases } from "../../all-phrases.js"
import { attempt, copy } from "../messages/actions.js"
import { element, iconButton, named } from "../widgets/element.js"
import { field } from "../widgets/form.js"
import { openForm } from "../widgets/form-dialog.js"
import { icon } from "../widgets/icons.js"
import { say } from "../widgets/notice.js"
import { openMenu } from "../widgets/popover.js"
import { outsideLink } from "./linked-text.js"

/** @import { Bookmark } from "../../state/overview.js" */

/**
 * A moderator who has not joined gets no event, so the change is read back here.
 * @param {any} channel
 * @param {string} id
 * @param {{ title: string, url: string } | null} fields
 */
async function store(channel, id, fields) {
  const path = `/v1/channels/${channel.id}/bookmarks/${id}`
  await (fields ? put(path, fields) : remove(path))
  outdate(channel)
  changed(channel)
}

/**
 * Without a bookmark, adds one.
 * @param {any} channel
 * @param {Bookmark} [bookmark]
 */
export function editBookmark(channel, bookmark) {
  const id = bookmark?.id ?? crypto.getRandomValues(new Uint32Array(2)).join("-")
  /** @param {{ url: string, title: string }} values */
  const save = ({ url: typed, title }) => {
    const address = webAddress(typed)
    if (!address) {
      const message = phrases.fieldErrors.url
      throw Object.assign(new Error(message), { errors: [{ field: "url", message }] })
    }
    const { href, host } = address
    return store(channel, id, { url: href, title: title.trim() || host.slice(0, 64) })
  }
  const url = {
    name: "url",
    value: bookmark?.url,
    required: true,
    inputmode: "url",
    autocomplete: "off",
    autofocus: true,
  }
  const title = { name: "title", value: bookmark?.title, maxlength: 64, autocomplete: "off", dir: "auto" }
  const fields = [field(phrases.address, element("input", url)), field(phrases.name, element("input", title))]
  openForm(bookmark ? phrases.editBookmark : phrases.addBookmark, fields, phrases.save, save)
}

/**
 * @param {any} channel
 * @param {boolean} mayEdit
 */
export function bookmarkList(channel, mayEdit) {
  const list = element("ul.bookmark-list")
  let shown = ""
  watch(channel, list, () => {
    const { bookmarks } = overviewOf(channel)
    if (shown === JSON.stringify(bookmarks)) return
    shown = JSON.stringify(bookmarks)
    const hadFocus = list.contains(document.activeElement)
    list.replaceChildren(...bookmarks.map((bookmark) => row(channel, bookmark, mayEdit)))
    if (!bookmarks.length) list.append(element("li.quiet", {}, phrases.noBookmarks))
    if (hadFocus) list.closest("section").querySelector("button, a")?.focus()
  })
  return list
}

/**
 * @param {any} channel
 * @param {Bookmark} bookmark
 * @param {boolean} mayEdit
 */
function row(channel, bookmark, mayEdit) {
  const { id, title, url } = bookmark
  const drop = async () => {
    if (await attempt(store(channel, id, null)) === undefined) return
    say(phrases.bookmarkRemoved, { undo: () => attempt(store(channel, id, { title, url })) })
  }
  const menu = iconButton("more", phrases.optionsOf(title), () =>
    openMenu(menu, phrases.optionsOf(title), [
      { text: phrases.copyLink, icon: "link", act: () => copy(url, phrases.linkCopied) },
      { text: phrases.editBookmark, icon: "pencil", act: () => editBookmark(channel, bookmark) },
      "-",
      { text: phrases.remove, icon: "trash", isGrave: true, act: drop },
    ]), { "aria-haspopup": "menu" })
  const host = element("small.quiet", {}, URL.parse(url)?.host)
  return element("li", {}, outsideLink(url, icon("link"), named(title), host), mayEdit && menu)
}
