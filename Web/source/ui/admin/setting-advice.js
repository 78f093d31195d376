// @ts-check
// How to turn a feature on, for the way in which the node was installed.

import { settingsText } from "../../state/installation.js"
import { get } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { element } from "../widgets/element.js"

/** @import { Kind, Setting } from "../../state/installation.js" */

/** @typedef {{ kind: Kind, file: string }} Installation */

const texts = phrases.installation
const restart = "sudo roost config check && sudo systemctl restart roost"

/** @param {string} text */
export const commandBlock = (text) => element("pre", { dir: "ltr" }, text)

/**
 * A node of an older release does not say, and options work on every node.
 * @returns {Promise<Installation>}
 */
export async function readInstallation() {
  const { installation, settings_file } = await get("/v1/admin/version").catch((problem) =>
    problem.code === "not_found" ? {} : Promise.reject(problem)
  )
  return { kind: Object.hasOwn(texts.change, installation) ? installation : "arguments", file: settings_file ?? "" }
}

/**
 * @param {Installation} installation
 * @param {string} name
 */
export const pathFor = ({ kind }, name) =>
  ["package", "container", "kubernetes"].includes(kind) ? `/etc/roost/${name}` : name

/**
 * @param {Installation} installation
 * @param {Setting[]} settings
 */
export function settingAdvice({ kind, file }, settings) {
  const sentence = texts.change[kind]
  return element(
    "div.fields.setting-advice",
    {},
    element("p", {}, typeof sentence === "function" ? sentence(file) : sentence),
    commandBlock(settingsText(kind, settings)),
    kind === "package" && [element("p", {}, texts.restart), commandBlock(restart)],
  )
}
