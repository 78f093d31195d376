// @ts-check
// What the owner of a bot, an app or a webhook is told while it may not run.

import { phrases } from "../../all-phrases.js"
import { element } from "../widgets/element.js"

/** @typedef {{ state?: string }} Approvable */

const texts = phrases.approval

/**
 * Null for an active one. A node of the previous release sends no state.
 * @param {Approvable} integration
 */
export function approvalOf({ state }) {
  if (state === "waiting") return { state, label: texts.states.waiting, explanation: texts.waitingAbout }
  return state === "blocked" ? { state, label: texts.states.blocked, explanation: texts.blockedAbout } : null
}

/** @param {Approvable} integration */
export function approvalNote(integration) {
  const approval = approvalOf(integration)
  return approval ? element("p.refusal", {}, approval.explanation) : ""
}

/**
 * A webhook's `disabled_reason` in words. Its own state has a text of its own, so the code stands for its bot here.
 * @param {string | null} reason
 */
export const reasonText = (reason) =>
  reason === "restored" ? phrases.hookRestored : reason === "approval_required" ? texts.botUnapproved : reason
