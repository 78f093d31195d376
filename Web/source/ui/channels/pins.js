// The messages that are pinned to a channel.

import { messageEdits } from "../../state/events.js"
import { people, peopleIn } from "../../state/people.js"
import { phrases } from "../../all-phrases.js"
import { pagedList } from "../admin/paged-list.js"
import { faceOf } from "../people/avatar.js"
import { element } from "../widgets/element.js"
import { emptyState } from "../widgets/empty-state.js"
import { excerpt } from "../text/excerpt.js"
import { addressOf } from "../shell/route.js"
import { signed } from "../people/signed.js"
import { timeLabel } from "../widgets/times.js"

export const pinsPart = (channel, close) =>
  pagedList(`/v1/channels/${channel.id}/pins`, {
    kind: "ol.results",
    row: (message) => row(message, close),
    peopleOf: peopleIn,
    follows: messageEdits,
    empty: () => emptyState({ title: phrases.noPinsTitle, text: phrases.noPinsAbout, level: 3 }),
  })

const row = (message, close) =>
  element(
    "li",
    {},
    element(
      "a",
      { href: addressOf(message), onclick: close },
      faceOf(people.authorOf(message)),
      element("span.by", {}, element("strong", {}, signed(people.authorOf(message)))),
      timeLabel(message.created_at),
      element("p", { dir: "auto" }, excerpt(message)),
    ),
  )
