// @ts-check
// Whether calls reach beyond one network, and the test of the relay.

import { relaysIn, testRelay } from "../../state/call/relay.js"
import { get } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { attempt } from "../messages/actions.js"
import { element } from "../widgets/element.js"
import { form } from "../widgets/form.js"
import { manualLink } from "./manual.js"
import { notLoaded } from "./paged-list.js"
import { readInstallation, settingAdvice } from "./setting-advice.js"

/** @import { Ice } from "../../state/call/relay.js" */
/** @import { Installation } from "./setting-advice.js" */

const texts = phrases.callsAdmin
const icePath = "/v1/admin/calls/ice"
const relaySettings = [
  { name: "turn-url", value: "turn:turn.example.org:3478" },
  { name: "turn-secret", value: "…", isSecret: true },
]

/** How far calls reach, here and in the overview. */
export async function readCalls() {
  /** @type {[Ice, { calls: boolean, call_relay_only: boolean }]} */
  const [ice, { calls, call_relay_only }] = await Promise.all([get(icePath), get("/v1/admin/settings")])
  const hasRelay = relaysIn(ice.ice_servers).length > 0
  const isBroken = !hasRelay && call_relay_only
  const state = hasRelay ? texts.stateRelay : isBroken ? texts.stateBroken : texts.stateLocal
  return { ice, areOn: calls, hasRelay, isBroken, title: calls ? state : texts.stateOff }
}

export function callsPart() {
  const place = element("div.fields.admin-card")
  async function load() {
    const responses = await attempt(Promise.all([readCalls(), readInstallation()]))
    if (!responses) return place.replaceChildren(element("ul.rows", {}, notLoaded(load)))
    place.replaceChildren(...describe(responses[0], responses[1]).filter(Boolean))
  }
  load()
  return place
}

/**
 * @param {Awaited<ReturnType<typeof readCalls>>} calls
 * @param {Installation} installation
 */
function describe({ ice, hasRelay, isBroken, title }, installation) {
  return [
    element("h2", {}, title),
    isBroken && element("p.caution", {}, texts.relayRequired),
    !isSecureContext && element("p.caution", {}, texts.needsHTTPS),
    ...hasRelay ? [testForm(ice)] : [element("p", {}, texts.howToStart), settingAdvice(installation, relaySettings)],
    element("a", { href: "#/admin/settings" }, texts.toSettings),
    manualLink("calls"),
  ]
}

/** @param {Ice} ice */
function testForm(ice) {
  const list = element("div.fields", { role: "status" })
  /** @param {{ urls: string }} relay */
  const row = ({ urls }) => element("p.relay-result", {}, element("code", { dir: "ltr" }, urls))
  list.append(...relaysIn(ice.ice_servers).map(row))

  /** @param {RTCIceServer & { urls: string }} relay */
  async function testOne(relay) {
    const result = element("strong.condition", { "data-state": "note" }, texts.testing)
    list.appendChild(row(relay)).append(element("br"), result)
    const trouble = await testRelay(relay)
    result.dataset.state = trouble ? "bad" : "good"
    result.textContent = trouble === "wrongSecret" ? texts.wrongSecret : trouble ? texts.unreachable : texts.works
  }

  async function test() {
    if (!globalThis.RTCPeerConnection) throw new Error(phrases.calls.unsupported)
    const { ice_servers } = await get(icePath) // The credentials expire, and the node may have a new secret.
    list.replaceChildren()
    await Promise.all(relaysIn(ice_servers).map(testOne))
  }
  return form([element("p", {}, texts.testAbout), list], [element("button.primary", {}, texts.test)], test)
}
