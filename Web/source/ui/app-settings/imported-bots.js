// @ts-check
// The choice between a new bot and one that an import has brought, in the form of a new Slack app.

import { me } from "../../state/people.js"
import { get } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { select } from "../admin/select.js"
import { field } from "../widgets/form.js"

/** @import { User } from "../../../types/api.js" */

const pagesMax = 10

/**
 * Sorted by username. Only administrators get any.
 * @returns {Promise<User[]>}
 */
export async function importedBots() {
  if (me.role !== "admin") return []
  /** @type {User[]} */
  const bots = []
  let cursor = null
  try {
    for (let pages = 0; pages < pagesMax && (pages === 0 || cursor); pages += 1) {
      /** @type {{ items: { user: User }[], next_cursor: string | null }} */
      const page = await get("/v1/bots", { imported: true, limit: 200, ...(cursor ? { cursor } : {}) })
      bots.push(...page.items.map(({ user }) => user))
      cursor = page.next_cursor
    }
  } catch (problem) {
    if (Object(problem).code !== "unsupported_version") throw problem
  }
  // The previous release ignores `imported`, and lists active bots.
  return bots.filter((bot) => bot.deactivated_at).sort((left, right) => left.username.localeCompare(right.username))
}

/**
 * An imported bot keeps its names, so choosing one hides `names`. A manifest or a name that leads to its username chooses it.
 * @param {User[]} bots
 * @param {HTMLInputElement} username
 * @param {HTMLElement[]} names
 */
export function importedBotField(bots, username, names) {
  if (!bots.length) return []
  const texts = phrases.appSettings
  const options = bots.map((bot) => [bot.id, `${bot.display_name} (@${bot.username})`])
  const choice = select({ "": texts.newBot, ...Object.fromEntries(options) }, "", { name: "bot_id", onchange: show })

  function show() {
    for (const part of names) part.hidden = Boolean(choice.value)
    username.required = !choice.value
  }

  function suggest() {
    // While somebody types, a longer name may follow.
    if (choice.value || names.some((part) => part.contains(document.activeElement))) return
    choice.value = bots.find((bot) => bot.username === username.value.trim().toLowerCase())?.id ?? ""
    show()
  }

  username.addEventListener("input", suggest)
  return field(texts.bot, choice, texts.importedBotHint)
}
