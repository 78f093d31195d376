// The channels that one can read or join, active or archived, and the dialog for a new one.

import { watch } from "../../state/changes.js"
import { channels } from "../../state/channel.js"
import { me } from "../../state/people.js"
import { post } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { numeral } from "../../phrases.js"
import { join } from "../messages/actions.js"
import { pagedList } from "../admin/paged-list.js"
import { backButton } from "../shell/back-button.js"
import { element, named } from "../widgets/element.js"
import { openForm } from "../widgets/form-dialog.js"
import { field } from "../widgets/form.js"
import { icon } from "../widgets/icons.js"
import { go } from "../shell/route.js"

const pollPause = 10_000

export function directoryPage() {
  const isGuest = me.role === "guest"
  return element(
    "main.plain",
    { "aria-label": phrases.allChannels },
    element(
      "header.head",
      {},
      backButton(),
      element("h1", {}, phrases.allChannels),
      !isGuest && element("button.primary", { type: "button", onclick: newChannel }, phrases.newChannel),
    ),
    element("div.column", {}, isGuest ? guestList() : searchableList()),
  )
}

function searchableList() {
  let query = ""
  let archived = false
  const own = () => ownChannels().filter(({ name }) => fold(name).includes(fold(query)))
  // The server lists only public channels, and matches only the start of a name.
  const isUnlisted = ({ type, name }) => type === "private" || !fold(name).startsWith(fold(query))
  const empty = () => (query ? phrases.noSuchChannel : archived ? phrases.noArchivedChannels : firstChannelOffer())
  const list = pagedList("/v1/channels", {
    kind: "ul.directory",
    row: (channel) => Boolean(channel.archived_at) === archived && row(channel),
    before: () => own().filter(isUnlisted),
    offline: own,
    empty,
    follows: channels,
  })
  // No event tells of channels that the user has not joined.
  const timer = setInterval(
    () => (list.isConnected ? document.hidden || list.refresh() : clearInterval(timer)),
    pollPause,
  )
  const look = () => list.reload({ query, archived })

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
  const filters = [false, true].map((value) => {
    const onclick = ({ currentTarget }) => {
      archived = value
      for (const filter of filters) filter.ariaPressed = filter === currentTarget
      look()
    }
    const text = value ? phrases.archivedChannels : phrases.activeChannels
    return element("button.filter", { type: "button", "aria-pressed": String(!value), onclick }, text)
  })
  return [element("label.search-field", {}, icon("search"), search), element("div.filters", {}, filters), list]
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

const firstChannelOffer = () => [
  element("p", {}, phrases.noChannels),
  element("button.primary", { type: "button", onclick: newChannel }, phrases.createFirstChannel),
]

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
      element("p", {}, named(topic || phrases.noTopic)),
    ),
    element("span.count", { title: phrases.members }, icon("people"), numeral(member_count)),
    element(canJoin ? "button.secondary.join" : "button.secondary", {
      type: "button",
      onclick: () => (canJoin ? join(id) : go(`c/${id}`)),
      "aria-label": canJoin ? phrases.joinChannel(name) : phrases.openChannel(name),
    }, canJoin ? phrases.join : phrases.open),
  )
}

export function newChannel() {
  const create = async ({ name, topic, isPrivate }) => {
    const type = isPrivate ? "private" : "public"
    const channel = await post("/v1/channels", { name: name.trim().replace(/^#\s*/, ""), topic, type })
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
    element("label.check", {}, element("input", { type: "checkbox", name: "isPrivate" }), phrases.isPrivate),
  ]
  openForm(phrases.newChannel, fields, phrases.createChannel, create)
}
