// The messages that are pinned to a channel.

import { people } from "../log/people.js"
import { get } from "../log/rest.js"
import { phrases } from "../phrases.js"
import { attempt } from "./actions.js"
import { faceOf } from "./avatar.js"
import { openDialog } from "./dialog.js"
import { element } from "./element.js"
import { plainLine } from "./rich-text.js"
import { addressOf } from "./route.js"
import { signed } from "./signed.js"
import { briefTime } from "./times.js"

export async function openPins(channel) {
  const page = await attempt(get(`/v1/channels/${channel.id}/pins`))
  if (!page) return
  await people.know(page.items.map((message) => message.user_id))
  openDialog(phrases.pinnedIn(channel.sign), (close) =>
    element(
      "ol.results",
      {},
      page.items.length
        ? page.items.map((message) => row(message, close))
        : element("li.empty", {}, phrases.nothingPinned),
    ))
}

const row = (message, close) =>
  element(
    "li",
    {},
    element(
      "a",
      { href: addressOf(message), onclick: close },
      faceOf(people.authorOf(message)),
      element("span.by", {}, element("strong", {}, signed(people.authorOf(message)))),
      element("time.quiet", { datetime: message.created_at }, briefTime(message.created_at)),
      element("p", { dir: "auto" }, plainLine(message)),
    ),
  )
