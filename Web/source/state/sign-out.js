// @ts-check
// The device forgets a session at once. Only its short-lived access token waits, until a node has ended the session.
// A stored refresh token would let the next person at this browser continue the session.
//
// That token works for 15 minutes at most. If it expires before a node responds to `POST /auth/logout`, the session lasts on the
// server until it expires or is ended in Settings.
//
// The response deletes the session cookie. So once anyone has signed in again, the logout is sent without cookies, and a sign-in
// waits up to five seconds for a pending logout.

import { exchange, newKey, Problem } from "./http.js"
import { erase } from "./keeping.js"
import { nodes } from "./nodes.js"
import { forgetShare } from "./push.js"
import { giveUpSession, owner, signedOutKey, signingIn } from "./session.js"
import { storedSession } from "./store.js"

/** @typedef {{ access_token: string, until: number }} Ending */
/** @typedef {{ refresh_token: string, key: string }} Renewal */

const leavingWait = 2_000
const signInWait = 5_000
const spare = 30_000
const pauses = { first: 2_000, longest: 30_000 }

/** @type {Map<string, Renewal>} By access token. They end with this page. */
const renewals = new Map()

/** @type {() => Ending[]} */
const endings = () => JSON.parse(localStorage.getItem(signedOutKey) ?? "[]")

export const isSignOutPending = () => endings().length > 0

/** @param {Ending[]} all */
const store = (all) =>
  all.length ? localStorage.setItem(signedOutKey, JSON.stringify(all)) : localStorage.removeItem(signedOutKey)

/** The response to a sign-out deletes the browser's cookie. This is aborted once that may be a newer session's. */
let cookieUse = new AbortController()
/** @type {Promise<void> | null} */
let running = null
let pause = pauses.first
/** @type {ReturnType<typeof setTimeout> | undefined} */
let timer

/** @param {number} milliseconds */
const finishWithin = (milliseconds) =>
  Promise.race([finishSignOuts(), new Promise((resolve) => setTimeout(resolve, milliseconds))])

/** Resolves when a node has ended the session, or soon without that. */
export async function signOut() {
  const session = giveUpSession()
  if (!session) return
  const { access_token, refresh_token, refresh_key = newKey(), until } = session
  renewals.set(access_token, { refresh_token, key: refresh_key })
  store([...endings(), { access_token, until }])
  if (cookieUse.signal.aborted) cookieUse = new AbortController()
  await finishWithin(leavingWait)
}

/** Signs out and leaves nothing of this person here. */
export async function leaveNothing() {
  const person = owner()
  // Not one after the other: the page reloads as soon as the server closes the socket, and a node may be slow to answer.
  await Promise.all([signOut(), erase(person), forgetShare()])
}

/** Tries now, and again later for as long as a session is left. */
export const finishSignOuts = () => (running ??= endAll().finally(() => (running = null)))

async function endAll() {
  clearTimeout(timer)
  for (const ending of endings()) {
    if (await isEnded(ending)) store(endings().filter(({ access_token }) => access_token !== ending.access_token))
  }
  if (isSignOutPending()) timer = setTimeout(finishSignOuts, pause)
  pause = isSignOutPending() ? Math.min(2 * pause, pauses.longest) : pauses.first
}

/**
 * A refusal counts: the session is over, or this browser cannot end it any more.
 * @param {Ending} ending
 */
async function isEnded(ending) {
  for (let attempt = 0; attempt < nodes.addresses.length; attempt += 1) {
    const problem = await end(ending).then(() => null, (problem) => problem)
    if (!problem?.isOfNode) return !problem || !(problem.passes || problem.code === "internal")
  }
  return false
}

/** @param {Ending} ending */
async function end(ending) {
  const renewal = renewals.get(ending.access_token)
  if (!renewal || ending.until - Date.now() > spare) {
    try {
      return await logOut(ending)
    } catch (problem) {
      if (!renewal || !(problem instanceof Problem && problem.code === "invalid_token")) throw problem
    }
  }
  // Without `?cookie=true` the node reads the cookie, but sets none.
  const { refresh_token, key } = renewal
  const { access_token, expires_in } = await exchange("POST", "/auth/refresh", { body: { refresh_token }, key })
  const renewed = { access_token, until: Date.now() + expires_in * 1000 }
  store(endings().map((each) => (each.access_token === ending.access_token ? renewed : each)))
  await logOut(Object.assign(ending, renewed))
}

/** @param {Ending} ending */
function logOut({ access_token: token }) {
  const { signal } = cookieUse
  const cookies = signal.aborted || storedSession() ? { credentials: "omit" } : { signal }
  return exchange("POST", "/auth/logout", { body: {}, token, ...cookies })
}

signingIn.before = async () => {
  if (isSignOutPending()) await finishWithin(signInWait)
  cookieUse.abort()
}
addEventListener("storage", () => storedSession() && cookieUse.abort())
addEventListener("online", finishSignOuts)
