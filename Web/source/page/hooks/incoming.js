// Addresses under which tools post into a channel.

import { people } from "../../log/people.js"
import { post, remove } from "../../log/rest.js"
import { phrases } from "../../phrases.js"
import { attempt } from "../actions.js"
import { pagedList } from "../admin/paged-list.js"
import { element, named } from "../element.js"
import { askFirst, copyable, showOnce } from "../once.js"
import { dateOf } from "../times.js"
import { conditionOf } from "./outgoing.js"

const path = "/v1/webhooks/incoming"

export function incomingSection(channelId) {
  const list = pagedList(path, {
    query: { channel_id: channelId },
    row: (hook) => row(hook, () => list.reload()),
    peopleOf: ({ created_by }) => [created_by],
    empty: phrases.noIncoming,
  })
  const create = async (event) => {
    event.preventDefault()
    const form = event.target
    const { name } = Object.fromEntries(new FormData(form))
    const hook = await attempt(post(path, { channel_id: channelId, name }))
    if (!hook) return
    form.reset()
    showAddress(hook)
    list.reload()
  }
  return element(
    "section.hooks",
    {},
    element("h2", {}, phrases.incoming),
    element("p.quiet", {}, phrases.incomingAbout),
    element(
      "form.fields.one-line",
      { onsubmit: create },
      element(
        "label",
        {},
        phrases.name,
        element("input", { name: "name", required: true, maxlength: 64, dir: "auto" }),
      ),
      element("button.primary", {}, phrases.createAddress),
    ),
    list,
  )
}

function row({ id, name, disabled_reason, created_by, created_at }, reload) {
  const renew = () =>
    askFirst(phrases.newAddress, phrases.newAddressEndsOld(name), phrases.newAddress, async () => {
      const hook = await attempt(post(`${path}/${id}/rotate`))
      if (!hook) return
      showAddress(hook)
      reload()
      return hook
    })
  const end = () =>
    askFirst(phrases.endNamed(name), phrases.endIncoming, phrases.end, async () => {
      const answer = await attempt(remove(`${path}/${id}`))
      if (answer !== undefined) reload()
      return answer
    })
  return element(
    "li",
    {},
    element(
      "div.what",
      {},
      element("strong", {}, named(name)),
      element("p.quiet", {}, `${phrases.since(dateOf(created_at))} · `, named(phrases.by(people.name(created_by)))),
      disabled_reason && element("p.refusal", {}, named(disabled_reason)),
    ),
    disabled_reason && conditionOf({ enabled: false }),
    element("button.secondary", { type: "button", onclick: renew }, phrases.askForNewAddress),
    element("button.secondary.grave", { type: "button", onclick: end }, phrases.askToEnd),
  )
}

/** Each tool is told in its own words where to post. */
function showAddress({ name, url }) {
  const tools = {
    curl: ["", `curl ${url} --json '{"text": "Hello"}'`],
    GitHub: [phrases.howGitHub, `${url}/github`],
    Grafana: [phrases.howGrafana, `${url}/grafana`],
    Alertmanager: [
      phrases.howAlertmanager,
      `receivers:\n  - name: chat\n    webhook_configs:\n      - url: ${url}/alertmanager`,
    ],
  }
  showOnce(
    phrases.addressNamed(name),
    url,
    ...Object.entries(tools).map(([tool, [how, text]]) =>
      element("details", { name: "tool" }, element("summary", {}, tool), how && element("p", {}, how), copyable(text))
    ),
  )
}
