// @ts-check
// The menu on one's own name: status, pausing, availability, settings and signing out.

import { leaveNothing } from "../../state/sign-out.js"
import { reloadPage } from "../../state/nodes.js"
import { outbox } from "../../state/outbox.js"
import { me, presence } from "../../state/people.js"
import { phrases } from "../../all-phrases.js"
import { attempt } from "../messages/actions.js"
import { choosePresence, isPaused, pauseItems, pauseState } from "../notifications/pause.js"
import { moment } from "../scheduling/moments.js"
import { installation } from "../shell/install.js"
import { go } from "../shell/route.js"
import { confirm } from "../widgets/confirm.js"
import { element, named } from "../widgets/element.js"
import { onDemand } from "../widgets/on-demand.js"
import { openMenu } from "../widgets/popover.js"
import { avatar } from "./avatar.js"
import { durationOf, openStatusDialog, presets, setPreset, setStatus } from "./own-status.js"
import { personCard } from "./person-card.js"
import { statusLine, statusOf } from "./status.js"

const installApp = onDemand(() => import("../shell/install-dialog.js"), "installApp")
const texts = phrases.ownStatus
const presetsShown = 3

/** @type {Record<string, string>} */
const availabilities = { online: phrases.online, away: phrases.away, offline: phrases.invisible }

/** @param {Element | { x: number, y: number }} anchor */
export function openUserMenu(anchor) {
  const availability = Object.entries(availabilities).map(([status, text]) => ({
    text,
    isChosen: presence.status.get(me.id) === status,
    act: () => choosePresence(status),
  }))
  openMenu(anchor, phrases.you, [
    ...statusItems(),
    "-",
    isPaused()
      ? { text: phrases.resumeNotifications, icon: "bell", act: () => choosePresence("online") }
      : { text: phrases.pauseNotifications, icon: "silent", items: pauseItems() },
    { text: phrases.availability, icon: "eye", items: availability },
    "-",
    { text: phrases.profile, icon: "person", act: () => go("settings/profile") },
    { text: phrases.settings, icon: "gear", act: () => go("settings") },
    ...installation.isPossible ? [{ text: phrases.install.title, icon: "download", act: installApp }] : [],
    { text: phrases.help, icon: "help", act: () => go("help") },
    "-",
    { text: phrases.signOut, icon: "leave", act: signOut },
  ], { header: header() })
}

const statusItems = () =>
  statusOf(me)
    ? [
      { text: texts.edit, icon: "smile", act: openStatusDialog },
      { text: texts.clear, icon: "close", act: () => attempt(setStatus("")) },
    ]
    : [
      { text: texts.open, icon: "smile", act: openStatusDialog },
      ...presets.slice(0, presetsShown).map((preset) => ({
        text: preset.text,
        icon: element("span.preset-emoji", {}, preset.emoji),
        note: durationOf(preset),
        act: () => attempt(setPreset(preset)),
      })),
    ]

const header = () =>
  element(
    "div.user-menu-head",
    {},
    avatar(me.id, { withPresence: true }),
    element("strong", {}, named(me.display_name)),
    isPaused() ? pauseState() : element("span.quiet", {}, availabilities[presence.status.get(me.id)]),
    Boolean(statusOf(me)) && element(
      "p",
      {},
      statusLine(me),
      me.status_until && element("span.quiet", {}, texts.until(moment(me.status_until))),
    ),
  )

async function signOut() {
  const question = { title: phrases.signOut, text: phrases.signOutUnsent, verb: phrases.signOut }
  if (outbox.hasUnsent && !(await confirm({ ...question, object: personCard(me) }))) return
  history.replaceState(null, "", "#/") // Whoever signs in next does not start on this user's page.
  await leaveNothing()
  reloadPage()
}
