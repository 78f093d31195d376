// @ts-check
// The first part of a channel's panel: its people or topic, bookmarks, guests and notifications.

import { watch } from "../../state/changes.js"
import { channels } from "../../state/channel.js"
import { may } from "../../state/channel-rights.js"
import { notifySettings } from "../../state/notify-settings.js"
import { overviewOf } from "../../state/overview.js"
import { me, people } from "../../state/people.js"
import { patch } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { notifyItems } from "./notify-levels.js"
import { personLink } from "../people/person-facts.js"
import { personCard } from "../people/profile.js"
import { signed } from "../people/signed.js"
import { element, iconButton } from "../widgets/element.js"
import { field } from "../widgets/form.js"
import { openForm } from "../widgets/form-dialog.js"
import { icon } from "../widgets/icons.js"
import { dateOf } from "../widgets/times.js"
import { bookmarkList, editBookmark } from "./bookmarks.js"
import { leaveChannel, mayLeave } from "./leaving.js"
import { linkedText } from "./linked-text.js"
import { addToConversation, mayAddToConversation } from "./new-message.js"

/**
 * @param {string} title
 * @param {unknown} button
 * @param {unknown[]} content
 */
const section = (title, button, ...content) =>
  element("section", {}, element("div.section-head", {}, element("h3", {}, title), button), ...content)

/**
 * @param {any} channel
 * @param {() => void} close
 */
export function aboutPart(channel, close) {
  const isMember = channels.has(channel.id)
  const mayEdit = may(channel, "set_topic")
  const leave = async () => (await leaveChannel(channel)) && close()
  return element(
    "div.channel-about",
    {},
    channel.isDirect && conversationPeople(channel),
    section(
      phrases.topic,
      mayEdit && iconButton("pencil", phrases.editTopic, () => editTopic(channel)),
      topic(channel),
    ),
    section(
      phrases.bookmarks,
      mayEdit && iconButton("plus", phrases.addBookmark, () => editBookmark(channel)),
      bookmarkList(channel, mayEdit),
    ),
    !channel.isDirect && [announcements(channel), guests(channel)],
    isMember && notifications(channel),
    !channel.isDirect && element(
      "footer",
      {},
      origin(channel),
      mayLeave(channel) && element("button.secondary.grave", { type: "button", onclick: leave }, phrases.leaveChannel),
    ),
  )
}

/** @param {any} channel */
function conversationPeople(channel) {
  /** @type {string[]} */
  const ids = channel.others.length ? channel.others : [me.id]
  const onclick = () => addToConversation(channel)
  return element(
    "section.conversation-people",
    {},
    ids.length > 1 ? peopleList(ids) : personCard(ids[0]),
    mayAddToConversation(channel) &&
      element("button.secondary", { type: "button", onclick }, icon("personAdd"), phrases.addPeople),
  )
}

/** @param {string[]} ids */
const peopleList = (ids) => element("ul.people", {}, ids.map((id) => element("li", {}, personLink(id))))

/** @param {any} channel */
function topic(channel) {
  const text = element("p.full-topic")
  /** @type {string | null} */
  let shown = null
  watch(channel, text, () => {
    if (shown === channel.topic) return
    shown = channel.topic
    text.replaceChildren(shown ? linkedText(shown) : element("span.quiet", {}, phrases.noTopic))
  })
  return text
}

/** @param {any} channel */
function editTopic(channel) {
  /** @param {any} event */
  const onkeydown = (event) => {
    if (event.key !== "Enter" || event.isComposing) return
    event.preventDefault()
    event.target.form.requestSubmit()
  }
  // An integration may have set a longer topic than this form allows.
  const maxlength = Math.max(250, channel.topic.length)
  const text = element(
    "textarea",
    { name: "topic", rows: 3, maxlength, dir: "auto", autofocus: true, onkeydown },
    channel.topic,
  )
  /** @param {{ topic: string }} values */
  const save = ({ topic }) => patch(`/v1/channels/${channel.id}`, { topic: topic.replace(/\s*\n\s*/g, " ").trim() })
  openForm(phrases.editTopic, field(phrases.topic, text, phrases.topicHint), phrases.save, save)
  text.setSelectionRange(text.value.length, text.value.length)
}

/** @param {any} channel */
function announcements(channel) {
  const content = element("div")
  const made = section(phrases.announcementChannel, null, content)
  let shown = ""
  watch(channel, made, () => {
    const { post_right, poster_ids = [] } = channel
    made.hidden = post_right !== "owners"
    if (made.hidden || shown === `ids ${poster_ids}`) return
    shown = `ids ${poster_ids}`
    const { onlyOwnersPost, thesePostToo } = phrases.channelRights
    people.know(poster_ids).then(() =>
      content.replaceChildren(
        element("p", {}, poster_ids.length ? thesePostToo : onlyOwnersPost),
        peopleList(poster_ids),
      )
    )
  })
  return made
}

/** @param {any} channel */
function guests(channel) {
  const content = element("div")
  const made = section(phrases.channelGuests, null, content)
  let shown = ""
  watch(channel, made, () => {
    const { guestIds, guestCount } = overviewOf(channel)
    made.hidden = !guestCount
    if (shown === `${guestCount} ${guestIds}`) return
    shown = `${guestCount} ${guestIds}`
    const more = guestCount > guestIds.length
      ? [element("p.quiet", {}, phrases.otherPeople(guestCount - guestIds.length))]
      : []
    content.replaceChildren(peopleList(guestIds), ...more)
  })
  return made
}

/** @param {any} channel */
function notifications(channel) {
  const onchange = async () => {
    await notifyItems(channel)[choice.selectedIndex].act()
    draw()
  }
  const choice = element("select", { "aria-label": phrases.notifications, onchange })
  const made = section(phrases.notifications, null, element("div.fields", {}, choice))
  const draw = () => {
    /** @type {{ text: string, isChosen: boolean }[]} */
    const items = notifyItems(channel)
    made.hidden = !items.length
    choice.replaceChildren(...items.map(({ text, isChosen }) => element("option", { selected: isChosen }, text)))
  }
  watch(notifySettings, made, draw)
  return made
}

/** @param {any} channel */
function origin({ created_by, created_at }) {
  const line = element("p.quiet")
  people.know([created_by])
  watch(people, line, () => {
    const creator = people.get(created_by)
    const who = element("span", {}, creator.username ? signed(creator) : phrases.unknownPerson)
    line.replaceChildren(...phrases.createdByOn(who, dateOf(created_at)))
  })
  return line
}
