// @ts-check
// The menu of a conversation in the sidebar.

import { phrases } from "../../all-phrases.js"
import { channelMenuItems } from "../channels/channel-actions.js"
import { markAsRead } from "../messages/mark-read.js"
import { channelLabel } from "../people/signed.js"
import { element } from "../widgets/element.js"
import { openMenu } from "../widgets/popover.js"

/**
 * @param {HTMLElement | { x: number, y: number }} anchor
 * @param {any} channel
 */
export function openRowMenu(anchor, channel) {
  // A sheet covers the row that it belongs to.
  const header = matchMedia("(width < 48rem)").matches &&
    element("strong", {}, channel.isDirect ? channelLabel(channel) : channel.sign)
  openMenu(anchor, channel.sign, [
    channel.unread > 0 && { text: phrases.markAsRead, icon: "check", act: () => markAsRead([channel]) },
    ...channelMenuItems(channel, anchor),
  ], { header })
}
