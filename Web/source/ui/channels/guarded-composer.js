// @ts-check
// The message box with a warning above it if guests read along, or a sentence in its place if the user may not write or nobody is left to read.

import { watch } from "../../state/changes.js"
import { allows } from "../../state/channel-rights.js"
import { overviewOf } from "../../state/overview.js"
import { me, people } from "../../state/people.js"
import { phrases } from "../../phrases.js"
import { arrange, element } from "../widgets/element.js"
import { icon } from "../widgets/icons.js"
import { closedComposer } from "../writing/closed-composer.js"

/** @import { Channel } from "../../../types/api.js" */
/** @typedef {Channel & { isDirect: boolean, isDeserted: boolean, others: string[] }} Place */

/**
 * @param {Place} channel
 * @param {string | null} threadId
 * @param {() => HTMLElement} makeComposer
 */
export function guardedComposer(channel, threadId, makeComposer) {
  const made = element("div.guarded")
  const warning = element("p.guest-warning")
  /** @type {HTMLElement} */
  let box
  /** @type {string | null} */
  let shownReason = null
  watch([channel, people], made, () => {
    const reason = whyClosed(channel, threadId)
    if (reason !== shownReason) box = reason ? closedComposer(channel.id, threadId, reason) : makeComposer()
    shownReason = reason
    const [count, names] = guestsOf(channel)
    if (warning.textContent !== phrases.guestsCanRead(count) + names) {
      warning.replaceChildren(
        icon("eye"),
        element("strong", {}, phrases.guestsCanRead(count)),
        element("span", {}, names),
      )
    }
    arrange(made, count && !reason && me.role !== "guest" && !channel.archived_at ? [warning, box] : [box])
  })
  return made
}

/**
 * @param {Place} channel
 * @param {string | null} threadId
 */
function whyClosed(channel, threadId) {
  const { isDeserted, others } = channel
  if (!channel.archived_at && !allows(channel, threadId ? "reply" : "post")) {
    return threadId ? phrases.onlySomeReply : phrases.onlySomePost(allows(channel, "reply"))
  }
  if (!isDeserted) return ""
  if (others.length > 1) return phrases.partnersDeactivated
  return people.get(others[0]).isNameless ? phrases.partnerDeleted : phrases.partnerDeactivated(people.name(others[0]))
}

/**
 * @param {Place} channel
 * @returns {[number, string]} how many, and the first names
 */
function guestsOf(channel) {
  const { guestCount, guestIds } = overviewOf(channel)
  const guests = (channel.isDirect ? channel.others : guestIds).map((id) => people.get(id))
    .filter(({ role, deactivated_at }) => role === "guest" && !deactivated_at)
  // The people themselves are kept more current than the count.
  const count = channel.isDirect ? guests.length : guestCount - (guestIds.length - guests.length)
  const names = guests.map((guest) => people.distinctName(guest)).join(", ")
  return [count, count > guests.length ? `${names}, …` : names]
}
