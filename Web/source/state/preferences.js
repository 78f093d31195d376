// @ts-check
// How the user wants the client to look and behave. The account stores it, and this browser keeps a copy for the first view.

import { phrases } from "../phrases.js"
import { changed } from "./changes.js"
import { patch } from "./rest.js"

/**
 * @typedef {{
 *   clock: "auto" | "12" | "24", enter: "send" | "newline", density: "comfortable" | "compact", seen: boolean,
 * }} Preferences
 */

const storageKey = "roost.preferences"

/** @type {Preferences} */
const defaults = { clock: "auto", enter: "send", density: "comfortable", seen: false }

/** @type {Preferences} */
let stored = { ...defaults, ...JSON.parse(localStorage.getItem(storageKey) ?? "{}") }

/**
 * The changes that the server has not confirmed, oldest first.
 * @type {Set<Partial<Preferences>>}
 */
const pending = new Set()
let lastRequest = Promise.resolve()

/** Watch it for changes. */
export const preferences = { ...stored }

function show() {
  const before = JSON.stringify(preferences)
  Object.assign(preferences, stored, ...pending)
  if (JSON.stringify(preferences) !== before) changed(preferences)
}

/**
 * Takes what the server has. A node of an older release sends nothing, and then the copy stays.
 * @param {Partial<Preferences> | undefined} given
 */
export function learnPreferences(given) {
  if (!given) return
  stored = { ...defaults, ...given }
  localStorage.setItem(storageKey, JSON.stringify(stored))
  show()
}

export function forgetPreferences() {
  localStorage.removeItem(storageKey)
  stored = defaults
  show()
}

/**
 * Applies at once. If the server does not store the change, it is taken back and the promise rejects.
 * @template {keyof Preferences} Name
 * @param {Name} name
 * @param {Preferences[Name]} value
 */
export async function setPreference(name, value) {
  const change = { [name]: value }
  pending.add(change)
  show()
  // One at a time, so that the last choice is the one that stays.
  const request = lastRequest.then(async () => {
    const settings = await patch("/v1/users/me/settings", { preferences: change })
    if (!settings.preferences) throw new Error(phrases.refusals.unsupported_version) // An older node ignored it.
    learnPreferences(settings.preferences)
  })
  lastRequest = Promise.allSettled([request]).then(() => {})
  try {
    await request
  } finally {
    pending.delete(change)
    show()
  }
}
