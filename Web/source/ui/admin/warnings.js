// @ts-check
// The server's list of what needs an operator. Its texts are English, like the runbook.

import { anchorOf, linkOf, runbookPath } from "../../state/manual.js"
import { phrases } from "../../all-phrases.js"
import { element } from "../widgets/element.js"

/** @import { ClusterStatus } from "../../../types/api.js" */

/**
 * A summary may begin with a node's name, which keeps its case.
 * @param {string} summary
 */
export const sentence = (summary) => `${summary.replace(/^[a-z](?=[a-z]* )/, (first) => first.toUpperCase())}.`

/**
 * A node of an older release sends only `code` and `message`.
 * @param {ClusterStatus["warnings"][number]} warning
 */
export function warningRow({ name, severity = "warning", summary, remedy, runbook, message }) {
  const href = runbook && linkOf(runbookPath, `#${anchorOf(runbook)}`, true)
  const text = name
    ? [
      element("p", {}, sentence(summary)),
      element("p", {}, remedy),
      element("p.quiet", {}, element("code", {}, name), " · Runbook: ", element("a", { href }, runbook)),
    ]
    : message
  return element(
    "li",
    { "data-severity": severity },
    element("strong", {}, phrases.clusterPage.severities[severity] ?? severity),
    element("div", { lang: "en" }, text),
  )
}
