// @ts-check
// A change of a channel as one quiet line of its history.

import { namedMax } from "../../state/channel-changes.js"
import { people } from "../../state/people.js"
import { locale, phrases } from "../../phrases.js"
import { signed } from "../people/signed.js"
import { element, named } from "../widgets/element.js"
import { icon } from "../widgets/icons.js"
import { clockTime, fullTime } from "../widgets/times.js"
import { linkedText } from "./linked-text.js"

/** @import { Line } from "../../state/channel-changes.js" */

/** @param {Line} change */
export function changeLine(change) {
  const [drawing, words] = sentence(change) ?? []
  const time = element("time", { datetime: change.at, title: fullTime(change.at) }, clockTime(change.at))
  // A later release may have more types.
  return element("div.change", { hidden: !words }, drawing && icon(drawing), element("p", {}, words, " ", time))
}

/**
 * A guest may not know of people who have left.
 * @param {string} id
 */
function person(id) {
  const found = people.get(id)
  return element("span.name", {}, found.username ? signed(found) : phrases.unknownPerson)
}

/** @param {string[]} ids */
function personList(ids) {
  const items = ids.slice(0, namedMax).map(person)
  if (ids.length > namedMax) items.push(element("span", {}, phrases.otherPeople(ids.length - namedMax)))
  const parts = new Intl.ListFormat(locale).formatToParts(items.map((_, index) => String(index)))
  return element("span", {}, parts.map(({ type, value }) => (type === "element" ? items[Number(value)] : value)))
}

/**
 * @param {Line} change
 * @returns {[string, unknown[]] | undefined} the icon and the words
 */
function sentence({ type, actor_id, user_ids, text, previous }) {
  const who = person(actor_id)
  const isOwn = user_ids[0] === actor_id
  switch (type) {
    case "renamed":
      return ["pencil", phrases.changeRenamed(who, named(`#${previous}`), named(`#${text}`))]
    case "topic_changed":
      return ["pencil", text ? phrases.changeTopic(who, linkedText(text)) : phrases.changeNoTopic(who)]
    case "made_public":
      return ["hash", phrases.changePublic(who)]
    case "made_private":
      return ["lock", phrases.changePrivate(who)]
    case "archived":
      return ["archive", phrases.changeArchived(who)]
    case "unarchived":
      return ["archive", phrases.changeUnarchived(who)]
    case "member_added":
      return ["personAdd", isOwn ? phrases.changeJoined(who) : phrases.changeAdded(who, personList(user_ids))]
    case "member_removed":
      return ["leave", isOwn ? phrases.changeLeft(who) : phrases.changeRemoved(who, personList(user_ids))]
    case "bookmark_added":
      return ["link", phrases.changeBookmarked(who, named(text))]
    case "bookmark_changed":
      return ["link", phrases.changeBookmarkEdited(who, named(text === previous ? text : `${previous} → ${text}`))]
    case "bookmark_removed":
      return ["link", phrases.changeUnbookmarked(who, named(text))]
  }
}
