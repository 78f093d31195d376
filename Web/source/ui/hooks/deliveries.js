// What an outgoing webhook has posted on a day, with what came back.

import { get, post } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { numeral } from "../../phrases.js"
import { attempt } from "../messages/actions.js"
import { pagedList } from "../admin/paged-list.js"
import { select } from "../admin/select.js"
import { openDialog } from "../widgets/dialog.js"
import { element, iconButton, named } from "../widgets/element.js"
import { say } from "../widgets/notice.js"
import { clockTime, exactTime, fullTime, minuteOf } from "../widgets/times.js"

const queueRefreshMs = 5_000

export const states = { delivered: phrases.delivered, waiting: phrases.deliveryWaiting, failed: phrases.failed }

/** `hook` is the address of the webhook. */
export function deliveries(hook) {
  const today = new Date().toISOString().slice(0, 10)
  const day = element("input", { type: "date", name: "day", value: today, max: today, required: true, onchange: look })
  const state = select({ "": phrases.allStates, ...states }, "", { name: "state", onchange: look })
  const query = () => ({ day: day.value || today, ...(state.value && { state: state.value }) })
  const list = pagedList(`${hook}/deliveries`, {
    kind: "ol.deliveries",
    query: query(),
    row: (delivery) => row(delivery, `${hook}/deliveries/${delivery.id}`),
    empty: phrases.noDeliveries,
  })
  const live = element("p.queue", { role: "status", hidden: true })
  let nextLook
  async function showQueue() {
    const queue = (await attempt(get(hook)))?.queue
    live.hidden = !queue
    if (queue && live.textContent !== describe(queue)) live.textContent = describe(queue)
    clearTimeout(nextLook)
    if (queue) nextLook = setTimeout(() => live.isConnected && showQueue(), queueRefreshMs)
  }
  function look() {
    list.reload(query())
    showQueue()
  }
  showQueue()
  return element(
    "div.log",
    {},
    element("h2", {}, phrases.deliveries),
    live,
    element(
      "div.fields.one-line",
      {},
      element("label", {}, phrases.dayInUTC, day),
      element("label", {}, phrases.state, state),
      iconButton("reload", phrases.reload, look),
      element(
        "button.secondary",
        { type: "button", onclick: () => askToRepeat(hook, day.value || today, look) },
        phrases.askToRepeat,
      ),
    ),
    list,
  )
}

/** The live state that the delivering nodes report. */
function describe({ queued, in_flight, retrying, next_retry_at, throttled_until, throttle_reason, complete }) {
  const throttle = throttle_reason === "rate_limited" ? phrases.rateLimitedUntil : phrases.backingOffUntil
  return [
    phrases.queueCounts(numeral(queued), numeral(in_flight), numeral(retrying)),
    throttled_until
      ? throttle(exactTime(throttled_until))
      : next_retry_at && phrases.nextAttempt(exactTime(next_retry_at)),
    !complete && phrases.queueIncomplete,
  ].filter(Boolean).join(" · ")
}

function row(delivery, path) {
  const { response, channel_id, seq } = delivery
  const payload = element("div")
  const open = async ({ target }) => {
    if (!target.open || payload.childElementCount) return
    const whole = await attempt(get(path))
    if (whole) payload.replaceChildren(...part(phrases.payload, JSON.stringify(whole.payload, null, 2)))
  }
  const repeat = async () => {
    const repeated = await attempt(post(`${path}/redeliver`), phrases.isSentAgain)
    if (!repeated) return
    const now = row(repeated, path)
    made.replaceWith(now)
    now.querySelector("summary").focus()
  }
  const made = element(
    "li",
    {},
    element(
      "details",
      { ontoggle: open },
      summaryAndAttempts(delivery),
      ...part(phrases.answer, response),
      payload,
      element(
        "div.actions",
        {},
        element("button.secondary", { type: "button", onclick: repeat }, phrases.sendAgain),
        seq && element("a", { href: `#/c/${channel_id}/${seq}` }, phrases.showInChannel),
      ),
    ),
  )
  return made
}

const outcomeOf = ({ status, error, duration_ms }) => error ?? phrases.answered(status, numeral(duration_ms))

export const summaryAndAttempts = ({ type, at, state, attempts, next_attempt_at }, describe = outcomeOf) => [
  element(
    "summary",
    {},
    element("time", { datetime: at, title: fullTime(at) }, clockTime(at)),
    element("code", {}, type),
    element("span.condition", { "data-state": state }, states[state]),
    element("span.quiet", {}, phrases.attempts(attempts.length)),
  ),
  element("ol.attempts", {}, attempts.map((attempt) => attemptRow(attempt.at, describe(attempt)))),
  next_attempt_at && element("p", {}, phrases.nextAttempt(exactTime(next_attempt_at))),
]

const attemptRow = (at, outcome) =>
  element("li", {}, element("time", { datetime: at }, exactTime(at)), " · ", named(outcome))

const part = (title, text) => text ? [element("h3", {}, title), element("pre", { dir: "ltr", tabindex: 0 }, text)] : []

/** What failed within a time, such as while the receiver was down. */
function askToRepeat(hook, day, done) {
  openDialog(phrases.repeatFailed, (close) => {
    const send = async (event) => {
      event.preventDefault()
      const { since, until } = Object.fromEntries(new FormData(event.target))
      const fields = { since: new Date(since).toISOString(), ...(until && { until: new Date(until).toISOString() }) }
      const answer = await attempt(post(`${hook}/redeliver`, fields))
      if (!answer) return
      close()
      say(phrases.areSentAgain(answer.count))
      done()
    }
    const field = (label, name, properties) =>
      element("label", {}, label, element("input", { type: "datetime-local", name, ...properties }))
    return element(
      "form.fields",
      { onsubmit: send },
      element("p", {}, phrases.repeatAbout),
      field(phrases.from, "since", { value: minuteOf(`${day}T00:00Z`), required: true, autofocus: true }),
      field(phrases.untilNow, "until"),
      element("button.primary", {}, phrases.sendAgain),
    )
  })
}
