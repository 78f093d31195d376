// @ts-check
// The pages and actions that Ctrl+K finds by name.

import { about } from "../../state/about.js"
import { channels } from "../../state/channel.js"
import { guidePages } from "../../state/guide-pages.js"
import { me } from "../../state/people.js"
import { knowPermissions, mayCreateChannels, permissions } from "../../state/permissions.js"
import { isModerator } from "../../state/channel-rights.js"
import { phrases } from "../../all-phrases.js"
import { choosePresence, isPaused } from "../notifications/pause.js"
import { go, route } from "../shell/route.js"
import { setTheme, theme } from "../shell/theme.js"
import { onDemand } from "../widgets/on-demand.js"
import { searchChannel } from "./search-keys.js"

/**
 * `words` find it too. They are English in every language, as in the page's URL.
 * One that `isMinor` never comes before another match.
 * @typedef {{ title: string, icon: string, act: () => unknown, note?: string, words?: string, isMinor?: boolean }} Command
 */

const markAllAsRead = onDemand(() => import("../messages/mark-read.js"), "markAllAsRead")
const newChannel = onDemand(() => import("../channels/directory.js"), "newChannel")
const testMicrophone = onDemand(() => import("../calls/microphone-test.js"), "testMicrophone")
const newReminder = onDemand(() => import("../scheduling/scheduling.js"), "newReminder")
const openInviteDialog = onDemand(() => import("../admin/invite-dialog.js"), "openInviteDialog")
const openKeyMap = onDemand(() => import("../shell/key-map.js"), "openKeyMap")
const openNewMessage = onDemand(() => import("../channels/new-message.js"), "openNewMessage")
const openStatusDialog = onDemand(() => import("../people/own-status.js"), "openStatusDialog")

const texts = phrases.switcher
const hour = 3_600_000

/** @type {() => Command[]} */
export const commands = () => [...pages(), ...settingsPages(), ...adminPages(), ...actions(), ...helpPages()]

/** @type {(path: string, title: string, icon: string, words?: string) => Command} */
const page = (path, title, icon, words = path) => ({ title, icon, words, note: texts.page, act: () => go(path) })

const pages = () => [
  page("inbox", phrases.inbox, "bell", "inbox activity mentions"),
  page("unreads", phrases.unreads, "unreads"),
  page("threads", phrases.threads, "reply"),
  page("saved", phrases.savedMessages, "bookmark", "saved later"),
  page("drafts", phrases.draftsAndScheduled, "draft", "drafts scheduled reminders"),
  page("inbox?filter=reactions", phrases.reactionsToYou.title, "smile", "reactions"),
  page("directory", phrases.people, "people", "people directory"),
  page("settings", phrases.settings, "gear", "settings preferences"),
  page("help", phrases.help, "help", "help user guide manual documentation"),
  ...me.role === "guest" ? [] : [
    page("browse", phrases.allChannels, "compass", "browse channels"),
    page("groups", phrases.userGroups, "people"),
    page("emoji", phrases.customEmoji, "smile"),
  ],
]

const settingsPages = () =>
  Object.entries(phrases.settingsParts).map(([part, title]) => ({
    ...page(`settings/${part}`, title, "gear", `${part} ${texts.settingsWords[part]}`),
    note: phrases.settings,
  }))

const helpPages = () =>
  guidePages.map(({ name, title, words }) => ({
    ...page(`help/${name}`, title, "help", `help guide ${words}`),
    note: phrases.help,
    isMinor: true,
  }))

function adminPages() {
  if (!isModerator()) return []
  const parts = me.role === "admin"
    ? { reports: phrases.reports, invites: phrases.invites, audit: phrases.auditLog, cluster: phrases.cluster }
    : { reports: phrases.reports }
  return [
    page("admin", phrases.administration, "sliders"),
    ...Object.entries(parts).map(([part, title]) => ({
      ...page(`admin/${part}`, title, "sliders", `admin ${part}`),
      note: phrases.administration,
    })),
  ]
}

/** @returns {Command[]} */
function actions() {
  const here = channels.get(route.channelId)
  const isMember = me.role !== "guest"
  knowPermissions() // The next letter that is typed shows the answer.
  const all = [
    here && { title: texts.searchIn(here.sign), icon: "search", words: "search find", act: () => searchChannel(here) },
    isMember && { title: phrases.newMessage, icon: "pencil", words: "new message", act: () => openNewMessage() },
    mayCreateChannels() &&
    { title: phrases.newChannel, icon: "plus", words: "new create channel", act: () => newChannel() },
    permissions().can_invite &&
    { title: phrases.invitePeople, icon: "personAdd", words: "invite", act: () => openInviteDialog() },
    { title: phrases.newReminder, icon: "clock", words: "new reminder", act: () => newReminder() },
    { title: phrases.markAllRead, icon: "checkAll", words: "mark all read", act: () => markAllAsRead() },
    { title: phrases.ownStatus.open, icon: "smile", words: "status", act: () => openStatusDialog() },
    isPaused()
      ? { title: phrases.resumeNotifications, icon: "bell", words: "resume", act: () => choosePresence("online") }
      : {
        title: texts.pauseForHour,
        icon: "silent",
        words: "pause snooze dnd",
        act: () => choosePresence("dnd", new Date(Date.now() + hour)),
      },
    ...["light", "dark", "system"].filter((name) => name !== theme()).map((name) => ({
      title: texts.themes[name],
      icon: "eye",
      words: `${name} mode`,
      act: () => setTheme(name),
    })),
    about.hasCalls &&
    { title: phrases.calls.test.open, icon: "phone", words: "test microphone", act: () => testMicrophone() },
    { title: phrases.keys, icon: "keyboard", words: "keyboard shortcuts help", act: () => openKeyMap() },
  ]
  return all.filter(Boolean).map((action) => ({ note: texts.action, ...action }))
}
