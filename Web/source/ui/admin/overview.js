// @ts-check
// How the workspace is: its numbers, and the state of everything that an administrator must keep working.

import { countReports, openReports } from "../../state/reports.js"
import { get } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { numeral } from "../../phrases.js"
import { sizeOf } from "../files/naming.js"
import { element } from "../widgets/element.js"
import { icon } from "../widgets/icons.js"
import { briefTime } from "../widgets/times.js"
import { readCalls } from "./calls.js"
import { isDown, judgeShards, troubles } from "./cluster-health.js"
import { isTooNew, tile } from "./table.js"
import { sentence, warningRow } from "./warnings.js"

/** @typedef {{ state: "good" | "note" | "bad", text: string, detail?: string | false }} Finding */

/** @import { ClusterStatus as Cluster } from "../../../types/api.js" */

const texts = phrases.adminPages
/** Which row shows a warning. The cluster's row shows all others. */
const subjects = {
  backup: /^backup_/,
  mail: /^mail_/,
  storage: /^(disk|uploads_|file_|chunks_|bucket|scanner_)/,
  version: /^upgrade_/,
}

export function overviewPart() {
  /** @param {string} path */
  const counts = (path) => get(path, { limit: 1 })
  const [people, channels, cluster] = [counts("/v1/admin/users"), counts("/v1/admin/channels"), get("/v1/cluster")]
  const figures = [
    figure(phrases.people, "people", people, (all) => [all.active, texts.recentlyActive(numeral(all.recent))]),
    figure(texts.guests, "people?role=guest", people, (all) => [all.guest, texts.guestsAbout]),
    figure(texts.statuses.never_signed_in, "people?status=never_signed_in", people, (all) => [
      all.never_signed_in,
      texts.inactivePeople(numeral(all.inactive)),
    ]),
    figure(phrases.channels, "channels", channels, (all) => [
      all.active + all.hidden,
      texts.privateChannels(numeral(all.private + all.hidden)),
    ]),
  ]
  const warnings = element("ul.warnings")
  /** @type {Promise<Cluster["warnings"]>} */
  const listed = cluster.then((status) => status.warnings ?? [], () => []) // The cluster's row shows a failure.
  listed.then((all) => warnings.append(...all.map(warningRow)))
  /** @type {(subject: string | undefined, request: Promise<Finding>) => Promise<Finding>} */
  const judged = async (subject, request) => {
    const finding = await request
    const worst = (await listed).find(({ code }) =>
      Object.entries(subjects).find(([, pattern]) => pattern.test(code))?.[0] === subject
    )
    if (!worst) return finding
    const detail = worst.summary ? sentence(worst.summary) : worst.message
    return { ...finding, state: worst.severity === "info" ? "note" : "bad", detail }
  }
  const checks = [
    check(phrases.reports, "flag", "reports", reports()),
    check(texts.integrations, "bolt", "integrations", integrations()),
    check(texts.backup, "archive", "backup", judged("backup", cluster.then(backup))),
    check(phrases.mail.title, "mail", "mail", judged("mail", cluster.then(mail))),
    check(phrases.calls.title, "phone", "calls", calls()),
    check(texts.storage, "folder", "people?sort=file_bytes&descending=true", judged("storage", cluster.then(storage))),
    check(phrases.cluster, "server", "cluster", judged(undefined, cluster.then(health))),
    check(texts.version, "info", "cluster", judged("version", cluster.then(version))),
  ]
  return element(
    "div.admin-overview",
    {},
    warnings,
    element("ul.figures", {}, figures),
    element("h2", {}, texts.status),
    element("ul.findings", {}, checks),
  )
}

/**
 * @param {string} title
 * @param {string} place
 * @param {Promise<{ counts: Record<string, number>, complete: boolean }>} request
 * @param {(counts: Record<string, number>) => [number, string]} describe
 */
function figure(title, place, request, describe) {
  const [value, note] = [element("strong", {}, "–"), element("span.quiet")]
  request.then(({ counts, complete }) => {
    const [number, text] = describe(counts)
    value.textContent = numeral(number) + (complete ? "" : "+")
    note.textContent = text
  }, (problem) => (note.textContent = isTooNew(problem) ? texts.needsUpgrade : phrases.notLoaded))
  return element("li", {}, element("a", { href: `#/admin/${place}` }, element("span", {}, title), value, note))
}

/**
 * Each loads by itself, so that one that is slow or fails hides no other.
 * @param {string} title
 * @param {string} picture
 * @param {string} place
 * @param {Promise<Finding>} request
 */
function check(title, picture, place, request) {
  const result = element("div")
  /** @param {Finding} finding */
  const show = ({ state, text, detail }) =>
    result.replaceChildren(
      element("p.condition", { "data-state": state }, text),
      detail ? element("p.quiet", {}, detail) : "",
    )
  request.then(show, ({ message }) => show({ state: "bad", text: phrases.notLoaded, detail: message }))
  const parts = [tile(picture), element("strong", {}, title), result, icon("forward")]
  return element("li", {}, element("a", { href: `#/admin/${place}` }, parts))
}

/** @returns {Promise<Finding>} */
async function reports() {
  await countReports()
  const { count } = openReports
  return count ? { state: "bad", text: texts.openReports(count) } : { state: "good", text: texts.noReports }
}

/** @returns {Promise<Finding>} */
async function integrations() {
  const { items, next_cursor } = await get("/v1/admin/integrations", { state: "waiting", limit: 200 })
    .catch((problem) => (isTooNew(problem) ? { items: [] } : Promise.reject(problem)))
  const { noneWaiting, someWaiting } = phrases.approval
  if (!items.length) return { state: "good", text: noneWaiting }
  return { state: "bad", text: someWaiting(numeral(items.length) + (next_cursor ? "+" : "")) }
}

/**
 * The server's warnings decide what is a fault. Those of release 0.9 omit the backup and mail.
 * @param {Cluster} cluster
 */
const unlisted = ({ healthy }) => (healthy === undefined ? "bad" : "note")

/** @type {(cluster: Cluster) => Promise<Finding>} */
async function backup(cluster) {
  /** @type {{ state: keyof typeof phrases.backup.states, point?: string, error?: string }} */
  const { state, point, error } = await get("/v1/admin/backup")
  const last = point && `${phrases.backup.lastPoint}: ${briefTime(point)}`
  return {
    state: state === "ok" ? "good" : state === "failing" ? unlisted(cluster) : "note",
    text: phrases.backup.states[state] ?? state,
    detail: state === "off" ? texts.notBackedUp : error ?? last,
  }
}

/** @type {(cluster: Cluster) => Promise<Finding>} */
async function mail(cluster) {
  const { state, server } = await get("/v1/admin/mail")
  if (!server) return { state: "note", text: phrases.mail.stateOff, detail: texts.withoutMail }
  if (state !== "ok") return { state: unlisted(cluster), text: phrases.mail.stateFailing, detail: state }
  return { state: "good", text: phrases.mail.stateOn, detail: server }
}

/** @returns {Promise<Finding>} */
async function calls() {
  const { areOn, hasRelay, isBroken, title: text } = await readCalls()
  if (!areOn || hasRelay) return { state: areOn ? "good" : "note", text }
  if (isBroken) return { state: "bad", text, detail: phrases.callsAdmin.relayRequired }
  return { state: "note", text, detail: phrases.callsAdmin.noRelay }
}

/** @type {(cluster: Cluster) => Promise<Finding>} */
async function storage({ nodes }) {
  const { used, quota } = (await get("/v1/files/usage")).workspace
  /** @param {number} size */
  const size = (size) => sizeOf({ size })
  const free = nodes.flatMap(({ usage }) => usage?.disk_free_bytes ?? [])
  return {
    state: "good",
    text: quota ? texts.filesUseOf(size(used), size(quota)) : texts.filesUse(size(used)),
    detail: free.length > 0 && (free.length > 1 ? texts.freeOnFullest : texts.freeOnDisk)(size(Math.min(...free))),
  }
}

/** @type {(cluster: Cluster) => Finding} */
function health({ nodes, shards, survives, healthy }) {
  const members = nodes.filter(({ state }) => state !== "removed")
  const down = members.filter((node) => isDown(node) || node.gossip === "left").length
  // The warnings of release 0.9 omit damage and nodes that are down.
  const [trouble] = healthy === undefined ? troubles(members, judgeShards(members, shards)) : []
  return {
    state: trouble ? "bad" : survives === "nothing" ? "note" : "good",
    text: trouble ?? (down ? phrases.nodesDown(down) : texts.nodesUp(members.length)),
    detail: phrases.clusterPage.survives[survives],
  }
}

/** @type {(cluster: Cluster) => Promise<Finding>} */
async function version({ versions }) {
  const release = await get("/v1/admin/version").catch((
    problem,
  ) => (isTooNew(problem) ? null : Promise.reject(problem)))
  const text = `Roost ${release?.version ?? ""}`
  return { state: "good", text, detail: texts.dataVersion(versions.active) }
}
