// The channels that one can read or join, active or archived, and the dialog for a new one.

import { watch } from "../../state/changes.js"
import { channels } from "../../state/channel.js"
import { me } from "../../state/people.js"
import { knowPermissions, mayCreateChannels, permissions } from "../../state/permissions.js"
import { post } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { join } from "../messages/actions.js"
import { pagedList } from "../admin/paged-list.js"
import { backButton } from "../shell/back-button.js"
import { element, named } from "../widgets/element.js"
import { emptyState } from "../widgets/empty-state.js"
import { filterPills } from "../widgets/filters.js"
import { openForm } from "../widgets/form-dialog.js"
import { field } from "../widgets/form.js"
import { icon } from "../widgets/icons.js"
import { linkedText } from "./linked-text.js"
import { go } from "../shell/route.js"

const pollPause = 10_000

export function directoryPage() {
  const isGuest = me.role === "guest"
  const create = element("button.primary", { type: "button", onclick: newChannel }, phrases.newChannel)
  create.hidden = !mayCreateChannels()
  knowPermissions().then(() => (create.hidden = !mayCreateChannels()))
  return element(
    "main.plain",
    { "aria-label": phrases.allChannels },
    element(
      "header.head",
      {},
      backButton(),
      element("h1", {}, phrases.allChannels),
      !isGuest && create,
    ),
    element("div.column", {}, isGuest ? guestList() : searchableList()),
  )
}

function searchableList() {
  let query = ""
  let filter = "active"
  const own = () => ownChannels().filter(({ name }) => fold(name).includes(fold(query)))
  // The server lists only public channels, and matches only the start of a name.
  const isUnlisted = ({ type, name }) => type === "private" || !fold(name).startsWith(fold(query))
  const empty = () => {
    const create = mayCreateChannels() && { text: phrases.newChannel, act: newChannel }
    if (query) return emptyState({ title: phrases.noChannelFound, text: phrases.tryAnotherName, action: create })
    if (filter === "archived") return emptyState({ title: phrases.noArchivedTitle, text: phrases.noArchivedAbout })
    if (filter === "joined") {
      return emptyState({ title: phrases.noneJoined, text: phrases.noChannelsAbout, action: create })
    }
    const action = { ...create, text: phrases.createFirstChannel }
    return emptyState({ title: phrases.noChannelsTitle, text: phrases.noChannelsAbout, action })
  }
  const list = pagedList("/v1/channels", {
    kind: "ul.directory",
    row: (channel) => Boolean(channel.archived_at) === (filter === "archived") && row(channel),
    before: () => own().filter(isUnlisted),
    offline: own,
    empty,
    follows: channels,
  })
  const joined = element("ul.directory", { hidden: true })
  const drawJoined = () => {
    const rows = filter === "joined" ? own().filter(({ archived_at }) => !archived_at).map(row) : null
    joined.replaceChildren(...rows?.length === 0 ? [element("li.empty", {}, empty())] : rows ?? [])
  }
  watch(channels, joined, drawJoined)
  // No event tells of channels that the user has not joined.
  const timer = setInterval(
    () => (list.isConnected ? document.hidden || list.hidden || list.refresh() : clearInterval(timer)),
    pollPause,
  )
  function look() {
    list.hidden = filter === "joined"
    joined.hidden = !list.hidden
    drawJoined()
    if (!list.hidden) list.reload({ query, archived: filter === "archived" })
  }

  const search = element("input", {
    type: "search",
    "aria-label": phrases.findChannel,
    placeholder: phrases.findChannel,
    autofocus: true,
    oninput() {
      query = search.value.trim().replace(/^#/, "")
      look()
    },
  })
  const options = [
    { value: "active", text: phrases.activeChannels },
    { value: "joined", text: phrases.joinedChannels },
    { value: "archived", text: phrases.archivedChannels },
  ]
  const pills = filterPills(phrases.channelFilter, options, filter, (value) => {
    filter = value
    look()
  })
  return [element("div.list-tools", {}, element("label.search-field", {}, icon("search"), search), pills), list, joined]
}

function guestList() {
  const list = element("ul.directory")
  watch(
    channels,
    list,
    () => list.replaceChildren(...ownChannels().map(row), element("li.empty", {}, phrases.guestsAreAdded)),
  )
  return list
}

const fold = (name) => name.normalize("NFKC").toLowerCase()

const ownChannels = () =>
  [...channels.values()].filter((channel) => !channel.isDirect).sort((one, other) => one.name.localeCompare(other.name))

function row({ id, name, type, topic, member_count, archived_at }) {
  const canJoin = !channels.has(id) && !archived_at
  const sign = element("span.sign", { "aria-hidden": "true" }, type === "private" ? icon("lock") : "#")
  return element(
    "li",
    {},
    element(
      "div",
      {},
      element("h2", {}, element("a", { href: `#/c/${id}` }, sign, named(name))),
      element(
        "p",
        {},
        element("span.count", {}, phrases.memberCount(member_count)),
        topic ? [" · ", linkedText(topic)] : null,
      ),
    ),
    canJoin
      ? element("button.secondary.join", {
        type: "button",
        onclick: () => join(id),
        "aria-label": phrases.joinChannel(name),
      }, phrases.join)
      : channels.has(id) && !archived_at && element("span.joined", {}, icon("check"), phrases.joinedChannels),
  )
}

/** Someone who may create only one type of channel has no choice. */
function typeChoice() {
  const isPrivate = element("input", { type: "checkbox", name: "isPrivate" })
  const hint = element("p.field-hint")
  const draw = () => {
    const { can_create_public, can_create_private } = permissions()
    isPrivate.disabled = can_create_public !== can_create_private
    if (isPrivate.disabled) isPrivate.checked = can_create_private
    hint.hidden = !isPrivate.disabled
    hint.textContent = can_create_private ? phrases.rights.onlyPrivate : phrases.rights.onlyPublic
  }
  draw()
  knowPermissions().then(draw)
  return {
    isPrivate,
    typeField: element("div.field", {}, element("label.check", {}, isPrivate, phrases.isPrivate), hint),
  }
}

export function newChannel() {
  const { isPrivate, typeField } = typeChoice()
  const create = async ({ name, topic, post_right }) => {
    const type = isPrivate.checked ? "private" : "public"
    const channel = await post("/v1/channels", { name: name.trim().replace(/^#\s*/, ""), topic, type, post_right })
    go(`c/${channel.id}`)
  }
  const text = (properties) => element("input", { autocomplete: "off", dir: "auto", ...properties })
  const fields = [
    field(
      phrases.name,
      text({ name: "name", required: true, maxlength: 64, autofocus: true }),
      phrases.channelNameHint,
    ),
    field(phrases.topicOptional, text({ name: "topic", maxlength: 250 })),
    typeField,
    element(
      "label.check",
      {},
      element("input", { type: "checkbox", name: "post_right", value: "owners" }),
      phrases.channelRights.isForAnnouncements,
    ),
  ]
  openForm(phrases.newChannel, fields, phrases.createChannel, create)
}
