// @ts-check
// What the user can do with a channel, for the menus of its header and of its row in the sidebar.

import { channels } from "../../state/channel.js"
import { me } from "../../state/people.js"
import { post } from "../../state/rest.js"
import { favorites, sections } from "../../state/sections.js"
import { phrases } from "../../all-phrases.js"
import { copy } from "../messages/actions.js"
import { openNotifyMenu, toggleMute } from "../notifications/channel-notifications.js"
import { go, route } from "../shell/route.js"
import { openMoveMenu } from "../sidebar/section-menus.js"
import { confirm } from "../widgets/confirm.js"
import { closeConversation } from "./conversations.js"

/** @param {any} channel */
export function channelMenuItems(channel, anchor = document.activeElement) {
  const isMember = channels.has(channel.id)
  const isFavorite = sections.of(channel) === favorites
  const link = new URL(`#/c/${channel.id}`, location.href).href
  return [
    { text: phrases.copyLink, icon: "link", act: () => copy(link, phrases.linkCopied) },
    "-",
    isMember && { text: channel.muted ? phrases.unmute : phrases.mute, icon: "silent", act: () => toggleMute(channel) },
    isMember && { text: phrases.notifications, icon: "bell", act: () => openNotifyMenu(anchor, channel) },
    isMember &&
    {
      text: phrases.favorite,
      icon: "star",
      isChecked: isFavorite,
      act: () => sections.put(channel, isFavorite ? null : favorites),
    },
    isMember && { text: phrases.moveToSection, icon: "folder", act: () => openMoveMenu(anchor, channel) },
    "-",
    channel.isDirect && { text: phrases.closeConversation, icon: "close", act: () => closeConversation(channel) },
    isMember && !channel.isDirect && !channel.archived_at &&
    { text: phrases.leaveChannel, icon: "leave", isGrave: true, act: () => leaveChannel(channel) },
  ]
}

/**
 * Asks first. Resolves with whether the user has left.
 * @param {{ id: string, sign: string, type: string }} channel
 */
export async function leaveChannel({ id, sign, type }) {
  const isOpen = route.channelId === id
  const hasLeft = await confirm({
    title: phrases.leaveNamed(sign),
    text: type === "private" || me.role === "guest" ? phrases.leavePrivateAbout : phrases.leavePublicAbout,
    verb: phrases.leave,
    act: () => post(`/v1/channels/${id}/leave`),
  })
  if (hasLeft && isOpen) go("browse")
  return hasLeft
}
