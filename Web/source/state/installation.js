// @ts-check
// A node's settings, written in the form that its installation takes.

/** @typedef {"package" | "kubernetes" | "container" | "environment" | "file" | "arguments"} Kind */

/**
 * `name` is an option without its dashes. A secret has no command-line option.
 * @typedef {{ name: string, value: string, isSecret?: boolean }} Setting
 */

/** @param {Setting} setting */
const variableOf = ({ name }) => `ROOST_${name.toUpperCase().replaceAll("-", "_")}`

/** @param {Setting} setting */
const assignmentOf = (setting) => `${variableOf(setting)}=${setting.value}`

/** @param {Setting} setting */
const optionOf = ({ name, value }) => `--${name} ${/[ <|]/.test(value) ? `'${value}'` : value}`

/** @param {Setting} setting */
const entryOf = (setting) =>
  `- name: ${variableOf(setting)}\n  ` +
  (setting.isSecret
    ? `valueFrom: {secretKeyRef: {name: SECRET, key: ${setting.name}}}`
    : `value: ${JSON.stringify(setting.value)}`)

/**
 * @param {Kind} kind
 * @param {Setting[]} settings
 */
export function settingsText(kind, settings) {
  switch (kind) {
    case "kubernetes":
      return settings.map(entryOf).join("\n")
    case "file":
      return settings.map(({ name, value }) => `"${name}": ${JSON.stringify(value)}`).join(",\n")
    case "arguments": {
      const secrets = settings.filter(({ isSecret }) => isSecret).map(assignmentOf)
      const options = settings.filter(({ isSecret }) => !isSecret).map((setting) => `  ${optionOf(setting)}`)
      return [[...secrets, "roost serve …"].join(" "), ...options].join(" \\\n")
    }
    default:
      return settings.map(assignmentOf).join("\n")
  }
}
