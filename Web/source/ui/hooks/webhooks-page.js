// The webhooks of a channel (`#/webhooks/chn_…`), or one that posts to another place (`#/webhooks/whk_…`).

import { phrases } from "../../all-phrases.js"
import { element, iconButton } from "../widgets/element.js"
import { go, route } from "../shell/route.js"
import { channelName } from "./channel-name.js"
import { incomingSection } from "./incoming.js"
import { outgoingPart } from "./outgoing-part.js"
import { outgoingSection } from "./outgoing.js"

export function webhooksPage() {
  if (!route.part) return null
  const isOne = route.part.startsWith("whk_")
  const way = element("a")
  const leadTo = (place, title) => {
    way.href = `#/${place}`
    way.replaceChildren(title)
  }
  return element(
    "main.plain",
    { "aria-label": phrases.webhooks },
    element(
      "header.head",
      {},
      iconButton("back", phrases.back, () => go(way.hash.slice(2)), { class: "icon-button back" }),
      element("h1", {}, phrases.webhooks),
      element("p.way", {}, way),
    ),
    element("div.column", {}, isOne ? outgoingPart(route.part, leadTo) : partsOf(route.part, leadTo)),
  )
}

function partsOf(channelId, leadTo) {
  leadTo(`c/${channelId}`, channelName(channelId))
  return [incomingSection(channelId), outgoingSection(channelId)]
}
