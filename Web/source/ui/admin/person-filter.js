// @ts-check
// A filter that chooses one account by name, deactivated ones too.

import { people } from "../../state/people.js"
import { get } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { attempt } from "../messages/actions.js"
import { avatar } from "../people/avatar.js"
import { signed } from "../people/signed.js"
import { element, iconButton } from "../widgets/element.js"
import { icon } from "../widgets/icons.js"
import { OptionList } from "../widgets/option-list.js"
import { openPopover } from "../widgets/popover.js"

/** @import { User } from "../../../types/api.js" */

const shownMax = 7
const typingPause = 150

/**
 * `onchange` gets the id, or "" for anybody.
 * @param {string} label
 * @param {string | undefined} initial
 * @param {(id: string) => void} onchange
 */
export function personFilter(label, initial, onchange) {
  const button = element("button", { type: "button", "aria-haspopup": "dialog", onclick: open })
  const clear = iconButton("close", `${phrases.adminPages.clearFilters}: ${label}`, () => choose(""))
  const made = element("span.chosen-filter", {}, button, clear)

  /** @param {string | undefined} id */
  function show(id) {
    clear.hidden = !id
    button.replaceChildren(
      ...id ? [element("span.quiet", {}, `${label}:`), ...signed(people.get(id))] : [label, icon("expand")],
    )
  }

  /** @param {string} id */
  function choose(id) {
    show(id)
    button.focus()
    onchange(id)
  }

  function open() {
    const field = element("input", {
      type: "text",
      autofocus: true,
      "aria-label": label,
      placeholder: phrases.typeName,
    })
    const status = element("p.quiet", { role: "status" })
    /** @param {{ key: string } | undefined} option */
    const onpick = (option) => option && (popover.hidePopover(), choose(option.key))
    const onenter = async () => (await current, onpick(list.selected))
    /** @type {OptionList} */
    const list = new OptionList(field, phrases.people, { onpick, onenter })

    async function look() {
      const query = field.value.trim().replace(/^@/, "")
      /** @type {{ items: User[] } | undefined} */
      const page = await attempt(get("/v1/users", { deactivated: true, limit: shownMax, ...query && { query } }))
      if (!page || query !== field.value.trim().replace(/^@/, "")) return
      for (const person of page.items) people.learn(person)
      list.show(
        page.items.map((one) => ({
          key: one.id,
          picture: avatar(one.id),
          title: signed(people.get(one.id), { showsUsername: true }),
          note: `@${one.username}`,
        })),
      )
      status.textContent = page.items.length ? "" : phrases.nobodyFound
    }

    let current = look()
    field.addEventListener("input", () => {
      const typed = field.value
      const paused = new Promise((resolve) => setTimeout(resolve, typingPause))
      current = paused.then(() => (typed === field.value ? look() : undefined))
    })
    const content = [element("label.search-field", {}, icon("search"), field), list.element, status]
    const popover = openPopover(button, label, element("div.person-filter", {}, content))
  }

  show(initial)
  if (initial) people.know([initial]).then(() => clear.hidden || show(initial))
  return made
}
