// The cluster page: what the cluster would survive, what is wrong, its shards and its nodes.

import { get } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { element } from "../widgets/element.js"
import { copiesOfEach, judgeShards, troubles } from "./cluster-health.js"
import { byZone, nodesPart } from "./cluster-nodes.js"
import { shardsPart, stoppedNotes } from "./cluster-shards.js"
import { Sky } from "./cluster-sky.js"
import { integrityPart } from "./integrity.js"
import { redraw } from "./redraw.js"
import { warningRow } from "./warnings.js"

const texts = phrases.clusterPage
const period = 2_000
// More posts leave no room for the birds.
const skyNodesMax = 9

export function clusterPart() {
  const stale = element("p.caution", { role: "alert", hidden: true })
  const headline = element("h2")
  const summary = element("p.summary")
  const notes = element("div.stopped-notes")
  const verdict = element("div.verdict", { role: "status" }, headline, summary, notes)
  const warnings = element("ul.warnings")
  const sky = new Sky()
  const picture = element("figure", {}, sky.element, element("figcaption.quiet.legend", {}, phrases.clusterLegend))
  const shardMap = shardsPart()
  const nodes = nodesPart()
  const integrity = integrityPart()
  const known = element("div.known", { hidden: true }, verdict, warnings, shardMap.element, nodes.element, picture)
  const made = element("section.cluster", {}, stale, known, integrity.element)

  async function look() {
    const status = document.hidden ? null : await get("/v1/cluster").catch(showFailure)
    if (status) {
      draw(status)
      integrity.draw(status)
    }
    if (made.isConnected) setTimeout(look, period)
  }

  function showFailure({ message }) {
    stale.hidden = false
    redraw(stale, [element("span", {}, `${known.hidden ? texts.noStatus : texts.staleStatus} ${message}`)])
  }

  function draw(status) {
    const members = status.nodes.filter((node) => node.state !== "removed").sort(byZone)
    const shards = judgeShards(members, status.shards)
    const stopped = shards.filter(({ condition }) => condition === "stopped")
    stale.hidden = true
    known.hidden = false
    verdict.dataset.survives = stopped.length ? "stopped" : status.survives ?? ""
    const title = stopped.length ? texts.stopped(stopped.length, shards.length) : texts.survives[status.survives]
    redraw(headline, [element("span", {}, title ?? phrases.cluster)])
    redraw(summary, sentences(members, shards))
    redraw(notes, stoppedNotes(stopped, members))
    redraw(warnings, (status.warnings ?? []).map(warningRow))
    shardMap.draw(shards)
    nodes.draw(members, shards, status.versions)
    picture.hidden = members.length > skyNodesMax
    if (!picture.hidden) sky.draw(members, shards)
  }

  setTimeout(look)
  return made
}

function sentences(members, shards) {
  const wrong = troubles(members, shards).map((text) => element("span.trouble", {}, text))
  // Shard 0 is the directory, which `--shards` does not count.
  const sizes = element("span", {}, phrases.sizes(members.length, shards.length - 1))
  const isWhole = !wrong.length && shards.every(({ condition }) => condition !== "stopped")
  return [...wrong, sizes, isWhole && element("span", {}, phrases.copies(copiesOfEach(shards)))]
}
