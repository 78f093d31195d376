// Dialogs and menus whose modules are asked for when they first open, so that the first view does not wait for them.

import { phrases } from "../phrases.js"
import { say } from "./notice.js"

const later = (load, name) => async (...values) => {
  // Nodes with a newer page may have no files of this one.
  const module = await load().catch(() => say(phrases.notLoaded, { isRefusal: true }))
  return module?.[name](...values)
}

export const newChannel = later(() => import("./directory.js"), "newChannel")
export const openChannelMenu = later(() => import("./channel-menu.js"), "openChannelMenu")
export const openMembers = later(() => import("./members.js"), "openMembers")
export const openProfile = later(() => import("./profile.js"), "openProfile")
export const openViewer = later(() => import("./files/viewer.js"), "openViewer")
export const newReminder = later(() => import("./scheduling.js"), "newReminder")
export const openEditHistory = later(() => import("./edit-history.js"), "openEditHistory")
export const openOrderMenu = later(() => import("./section-menus.js"), "openOrderMenu")
export const openSectionMenu = later(() => import("./section-menus.js"), "openSectionMenu")
export const scheduleMessage = later(() => import("./scheduling.js"), "scheduleMessage")
