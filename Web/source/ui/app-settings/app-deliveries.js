// What was sent to an app lately, with each attempt.

import { phrases } from "../../all-phrases.js"
import { numeral } from "../../phrases.js"
import { pagedList } from "../admin/paged-list.js"
import { select } from "../admin/select.js"
import { element, iconButton } from "../widgets/element.js"
import { channelName } from "../hooks/channel-name.js"
import { states, summaryAndAttempts } from "../hooks/deliveries.js"
import { failureOf } from "./failures.js"

export function appDeliveries(app, onreload) {
  const look = () => list.reload(state.value ? { state: state.value } : {})
  const state = select({ "": phrases.allStates, ...states }, "", { name: "state", onchange: look })
  const list = pagedList(`${app}/deliveries`, { kind: "ol.deliveries", row, empty: phrases.appSettings.noDeliveries })
  return element(
    "div.log",
    {},
    element("h2", {}, phrases.deliveries),
    element(
      "div.fields.one-line",
      {},
      element("label", {}, phrases.state, state),
      iconButton("reload", phrases.reload, () => (look(), onreload())),
    ),
    list,
  )
}

const describe = (attempt) => failureOf(attempt) ?? phrases.appSettings.acknowledged(numeral(attempt.duration_ms))

const row = (delivery) =>
  element(
    "li",
    {},
    element(
      "details",
      {},
      summaryAndAttempts({ ...delivery, type: delivery.name ?? delivery.type }, describe),
      element(
        "p.quiet",
        {},
        element("code", {}, delivery.id),
        delivery.channel_id && [" · ", channelName(delivery.channel_id)],
      ),
    ),
  )
