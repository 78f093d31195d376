// What anyone may know about the workspace: its name and icon, and who can sign up.

import { changed } from "./changes.js"
import { exchange } from "./http.js"

const place = "roost.workspace"
const iconPlace = "roost.workspace-icon"
const lifetime = 30_000
const mailLifetime = 3_600_000

/** `name` is null until it is known, and empty until an administrator has set it. `icon` is a path, or empty. */
export const about = {
  name: localStorage.getItem(place),
  icon: localStorage.getItem(iconPlace) ?? "",
  registration: null,
  passwordLogin: null,
  sendsMail: false,
  hasCalls: false,
  hasMeetings: false,
}

let mailKnownUntil = 0

/** Takes the sign-in options or the workspace's settings. */
export function learnAbout(facts) {
  const { workspace_name, name = workspace_name, registration, password_login, password_reset } = facts
  if (name === undefined) return // A node of an older release does not say.
  if (password_reset !== undefined) mailKnownUntil = Date.now() + mailLifetime
  const before = JSON.stringify(about)
  Object.assign(about, {
    name,
    icon: facts.icon_url ?? facts.workspace_icon_url ?? "",
    registration,
    passwordLogin: password_login ?? about.passwordLogin,
    sendsMail: password_reset ?? about.sendsMail,
    hasCalls: facts.calls ?? about.hasCalls,
    hasMeetings: facts.meetings ?? about.hasMeetings,
  })
  localStorage.setItem(place, name)
  localStorage.setItem(iconPlace, about.icon)
  if (JSON.stringify(about) !== before) changed(about)
}

let askedAt = Date.now()

export async function refreshAbout() {
  askedAt = Date.now()
  learnAbout(await exchange("GET", "/auth/options"))
}

/** Only the sign-in options say whether mail is on. After a failure the known state stays, and the next call asks again. */
export function refreshMailIfOld() {
  if (Date.now() >= mailKnownUntil) refreshAbout().catch(() => {})
}

let isAnnounced = false

/** Takes the `workspace` of a `ready` or a `workspace.updated`. An older node sends neither, and must be asked. */
export async function followAbout(workspace) {
  isAnnounced = Boolean(workspace)
  if (workspace) learnAbout(workspace)
  else await refreshAbout()
}

/** For a node that announces no changes. After a failure the known name stays. */
export function refreshAboutIfOld() {
  if (!isAnnounced && Date.now() - askedAt >= lifetime) refreshAbout().catch(() => {})
}

/** Whether people of this role can sign in with a password, and so whether they can accept an invite. */
export const allowsPassword = (role, policy = about.passwordLogin) =>
  ({ admins: ["admin"], admins_and_guests: ["admin", "guest"] })[policy]?.includes(role) ?? true

export const workspaceName = () => about.name || "Roost"
