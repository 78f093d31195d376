// Dialogs and menus whose modules are asked for when they first open, so that the first view does not wait for them.
// None of these modules may import this one, not even through others.

import { onDemand } from "../widgets/on-demand.js"

export const newChannel = onDemand(() => import("../channels/directory.js"), "newChannel")
export const openChannelMenu = onDemand(() => import("../channels/channel-menu.js"), "openChannelMenu")
export const openInviteDialog = onDemand(() => import("../admin/invite-dialog.js"), "openInviteDialog")
export const openKeyMap = onDemand(() => import("./key-map.js"), "openKeyMap")
export const openMembers = onDemand(() => import("../channels/members.js"), "openMembers")
export const openNewMessage = onDemand(() => import("../channels/new-message.js"), "openNewMessage")
export const openProfile = onDemand(() => import("../people/profile.js"), "openProfile")
export const newReminder = onDemand(() => import("../scheduling/scheduling.js"), "newReminder")
export const openEditHistory = onDemand(() => import("../messages/edit-history.js"), "openEditHistory")
export const openOrderMenu = onDemand(() => import("../sidebar/section-menus.js"), "openOrderMenu")
export const openSectionMenu = onDemand(() => import("../sidebar/section-menus.js"), "openSectionMenu")
export const openSwitcher = onDemand(() => import("./switcher.js"), "openSwitcher")
export const pickEmoji = onDemand(() => import("../emoji/emoji-picker.js"), "pickEmoji")
export const scheduleMessage = onDemand(() => import("../scheduling/scheduling.js"), "scheduleMessage")
