// @ts-check
// The menu of a conversation in the sidebar.

import { channelMenuItems } from "../channels/channel-actions.js"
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
  openMenu(anchor, channel.sign, channelMenuItems(channel), { header })
}
