// The state of mail, and a test mail.

import { exchange } from "../../state/http.js"
import { me } from "../../state/people.js"
import { get } from "../../state/rest.js"
import { accessToken } from "../../state/session.js"
import { phrases } from "../../all-phrases.js"
import { attempt } from "../messages/actions.js"
import { element } from "../widgets/element.js"
import { field, form } from "../widgets/form.js"
import { isDelayed } from "./invite-list.js"
import { manualLink } from "./manual.js"
import { notLoaded } from "./paged-list.js"
import { readInstallation, settingAdvice } from "./setting-advice.js"

const texts = phrases.mail
const testTimeout = 35_000 // The node answers within 30 seconds.
const mailSettings = [
  { name: "mail-url", value: "smtp://USER@HOST:587" },
  { name: "mail-from", value: "Roost <chat@example.org>" },
  { name: "mail-password", value: "…", isSecret: true },
]

export function mailPart() {
  const state = element("div.fields")
  const place = element("div.fields.admin-card", {}, state)
  let test = null
  const load = async (tested = null) => {
    const paths = ["/v1/admin/mail", "/v1/admin/settings", "/v1/cluster", "/v1/admin/invites?limit=100"]
    const answers = await attempt(Promise.all([...paths.map((path) => get(path)), readInstallation()]))
    if (!answers) return state.replaceChildren(element("ul.rows", {}, notLoaded(() => load())))
    const [mail, { public_url }, { nodes }, invites, installation] = answers
    const node = nodes.length > 1 && (nodes.find(({ id }) => id === mail.node_id)?.name ?? mail.node_id)
    const delayed = invites.items.filter(isDelayed).length
    state.replaceChildren(...describe(mail, public_url, { node, delayed, tested, installation }).filter(Boolean))
    if (mail.server && public_url && !test) place.append(test = testForm(load))
  }
  load()
  return place
}

/** `state` is one node's. The delayed invites are the same on every node, and the test may have gone to another. */
function describe({ state, server, from }, publicURL, { node, delayed, tested, installation }) {
  if (!server) {
    return [
      element("h2", {}, texts.stateOff),
      element("p", {}, texts.howToStart),
      settingAdvice(installation, mailSettings),
      manualLink("mail"),
    ]
  }
  const fact = (name, value) => [element("dt.quiet", {}, name), element("dd", { dir: "ltr" }, value)]
  const problem = publicURL ? state : element("a", { href: "#/admin/settings" }, texts.needsPublicURL)
  const hasTrouble = delayed > 0 || tested === false
  return [
    element("h2", {}, state !== "ok" ? texts.stateFailing : hasTrouble ? texts.stateTroubled : texts.stateOn),
    state !== "ok" && element("p.caution", {}, problem),
    delayed > 0 && element("p.caution", {}, texts.invitesDelayed(delayed)),
    node && element("p.quiet", {}, texts.stateOfNode(node)),
    element("dl.mail-facts", {}, ...fact(texts.server, server), ...fact(texts.sender, from)),
  ]
}

function testForm(ontested) {
  const result = element("p.mail-result", { role: "status" })
  const to = element("input", { name: "to", inputmode: "email", value: me.email ?? "", required: true, dir: "ltr" })
  const send = async () => {
    const address = to.value.trim()
    result.classList.remove("refusal")
    result.textContent = texts.sending
    const request = { body: { to: address }, token: await accessToken(), timeout: testTimeout }
    const { ok, error } = await exchange("POST", "/v1/admin/mail/test", request).finally(() => result.replaceChildren())
    result.classList.toggle("refusal", !ok)
    result.textContent = ok ? texts.testSent(address) : texts.testFailed(error)
    ontested(ok)
  }
  return form([field(texts.testTo, to)], [element("button.primary", {}, texts.sendTest), result], send)
}
