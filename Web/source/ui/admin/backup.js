// The backup's part of the cluster page: the age of the last restore point, or why there is none.

import { exchange } from "../../state/http.js"
import { get } from "../../state/rest.js"
import { accessToken } from "../../state/session.js"
import { phrases } from "../../all-phrases.js"
import { locale } from "../../phrases.js"
import { element } from "../widgets/element.js"
import { form } from "../widgets/form.js"
import { exactTime } from "../widgets/times.js"
import { redraw } from "./redraw.js"

const texts = phrases.backup
const nowTimeout = 40_000 // The node answers within 30 seconds.
const options = "--backup-to DIR|s3://BUCKET\n--backup-key-file backup.key"
const relative = new Intl.RelativeTimeFormat(locale)
const units = [["day", 86_400], ["hour", 3_600], ["minute", 60], ["second", 1]]

/** `refresh` takes the cluster's nodes, to name the writer. */
export function backupPart() {
  const state = element("div", { role: "status" })
  const facts = element("dl")
  const result = element("p.quiet", { role: "status" })
  const button = form([], [element("button.secondary", {}, texts.now), result], backUpNow)
  const made = element("section.backup", { hidden: true }, state, facts, button)
  // The part itself is often below the fold.
  const alarm = element("p.caution", { hidden: true })
  let nodes = []

  async function refresh(members) {
    nodes = members
    // A node of an older release has no such route. The cluster page reports a node that does not respond.
    const status = await get("/v1/admin/backup").catch(() => null)
    made.hidden = !status
    if (status) draw(status)
  }

  function draw(status) {
    made.dataset.state = status.state
    alarm.hidden = status.state !== "failing"
    const show = element("button.link", { type: "button", onclick: () => made.scrollIntoView() }, texts.states.failing)
    redraw(alarm, [show])
    redraw(state, describe(status))
    redraw(facts, factsOf(status, nodes))
    button.hidden = !["ok", "failing"].includes(status.state)
    if (status.state !== "ok") result.replaceChildren()
  }

  async function backUpNow() {
    result.textContent = texts.running
    const request = { token: await accessToken(), timeout: nowTimeout }
    try {
      const status = await exchange("POST", "/v1/admin/backup/now", request)
      draw(status)
      result.textContent = status.done ? texts.done : texts.continues
    } catch (problem) {
      result.replaceChildren()
      await refresh(nodes)
      // A failing backup shows its reason already.
      throw made.dataset.state === "failing" ? new Error(texts.nowFailed) : problem
    }
  }

  return { element: made, alarm, refresh }
}

function describe({ state, error, problems = [] }) {
  return [
    element("h2", {}, texts.states[state] ?? state),
    state === "off" && element("p.caution", {}, texts.offAbout),
    state === "off" && element("pre", { dir: "ltr" }, options),
    state === "upgrade_required" && element("p.caution", {}, texts.upgradeAbout),
    error && element("p.caution", { dir: "auto" }, error),
    ...problems.map(({ message }) => message !== error && element("p.caution", { dir: "auto" }, message)),
  ]
}

function factsOf({ state, point, lag_seconds, node_id, archive, scrub }, nodes) {
  if (state === "off" && !point) return []
  const fact = (name, value) => value ? [element("dt.quiet", {}, name), element("dd", {}, value)] : []
  const code = (text) => text && element("bdi", { dir: "ltr" }, text)
  const when = (time) => time && element("time", { datetime: time, title: exactTime(time) }, ago(secondsSince(time)))
  // An idle workspace gets no new points, so the point's age alone would look like a fault.
  const pending = lag_seconds ? texts.oldestChange(ago(lag_seconds)) : lag_seconds === 0 && state === "ok" && texts.none
  return [
    ...fact(texts.lastPoint, when(point) || texts.noPoint),
    ...fact(texts.pending, pending),
    ...fact(texts.lastScrub, when(scrub?.finished_at)),
    ...fact(texts.archive, code(archive)),
    ...fact(texts.writer, nodes.length > 1 && code(nodes.find(({ id }) => id === node_id)?.name)),
  ]
}

const secondsSince = (time) => Math.max((Date.now() - new Date(time)) / 1000, 1)

function ago(seconds) {
  const [unit, size] = units.find(([, size]) => seconds >= size)
  return relative.format(-Math.floor(seconds / size), unit)
}
