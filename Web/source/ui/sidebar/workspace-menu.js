// @ts-check
// The menu on the workspace's name.

import { workspaceName } from "../../state/about.js"
import { me } from "../../state/people.js"
import { knowPermissions } from "../../state/permissions.js"
import { openReports } from "../../state/reports.js"
import { isModerator } from "../../state/channel-rights.js"
import { phrases } from "../../all-phrases.js"
import { markAllAsRead } from "../messages/mark-read.js"
import { go } from "../shell/route.js"
import { onDemand } from "../widgets/on-demand.js"
import { openMenu } from "../widgets/popover.js"

const openInviteDialog = onDemand(() => import("../admin/invite-dialog.js"), "openInviteDialog")
const openKeyMap = onDemand(() => import("../shell/key-map.js"), "openKeyMap")

/** @param {HTMLElement} button */
export async function openWorkspaceMenu(button) {
  const mayInvite = me.role === "admin" || (await knowPermissions()).can_invite
  const { count } = openReports
  const note = count > 0 && `${count} ${phrases.reportsWaiting(count)}`
  openMenu(button, workspaceName(), [
    mayInvite && { text: phrases.invitePeople, icon: "personAdd", act: openInviteDialog },
    isModerator() && { text: phrases.administration, icon: "sliders", note, act: () => go("admin") },
    "-",
    { text: phrases.people, icon: "people", act: () => go("directory") },
    { text: phrases.allChannels, icon: "compass", act: () => go("browse") },
    me.role !== "guest" && { text: phrases.customEmoji, icon: "smile", act: () => go("emoji") },
    "-",
    { text: phrases.markAllRead, icon: "checkAll", keys: "Shift Esc", act: () => markAllAsRead() },
    { text: phrases.keys, icon: "keyboard", keys: "Ctrl /", act: openKeyMap },
    { text: phrases.help, icon: "help", act: () => go("help") },
  ])
}
