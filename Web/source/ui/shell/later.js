// Dialogs and menus whose modules are asked for when they first open, so that the first view does not wait for them.
// None of these modules may import this one, not even through others.

import { onDemand } from "./on-demand.js"

export const newChannel = onDemand(() => import("./directory.js"), "newChannel")
export const openChannelMenu = onDemand(() => import("./channel-menu.js"), "openChannelMenu")
export const openInviteDialog = onDemand(() => import("./admin/invite-dialog.js"), "openInviteDialog")
export const openKeyMap = onDemand(() => import("./key-map.js"), "openKeyMap")
export const openMembers = onDemand(() => import("./members.js"), "openMembers")
export const openNewMessage = onDemand(() => import("./new-message.js"), "openNewMessage")
export const openProfile = onDemand(() => import("./profile.js"), "openProfile")
export const newReminder = onDemand(() => import("./scheduling.js"), "newReminder")
export const openEditHistory = onDemand(() => import("./edit-history.js"), "openEditHistory")
export const openOrderMenu = onDemand(() => import("./section-menus.js"), "openOrderMenu")
export const openSectionMenu = onDemand(() => import("./section-menus.js"), "openSectionMenu")
export const openSwitcher = onDemand(() => import("./switcher.js"), "openSwitcher")
export const pickEmoji = onDemand(() => import("./emoji-picker.js"), "pickEmoji")
export const scheduleMessage = onDemand(() => import("./scheduling.js"), "scheduleMessage")
