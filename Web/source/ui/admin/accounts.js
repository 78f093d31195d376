// Everybody who has an account, with role and access.

import { me, people } from "../../state/people.js"
import { post, put } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { attempt } from "../messages/actions.js"
import { avatar } from "../people/avatar.js"
import { confirm } from "../widgets/confirm.js"
import { element, iconButton, named } from "../widgets/element.js"
import { resetFactorButton } from "../factors/reset.js"
import { field } from "../widgets/form.js"
import { icon } from "../widgets/icons.js"
import { askToResetPassword } from "../settings/password.js"
import { signed } from "../people/signed.js"
import { openAccountDialog } from "./account-dialog.js"
import { roles } from "./roles.js"
import { select } from "./select.js"
import { pagedList } from "./paged-list.js"

export function peoplePart() {
  const list = pagedList("/v1/users", {
    query: { deactivated: true },
    row: (person) => {
      people.learn(person)
      return row(person, () => list.reload())
    },
    empty: phrases.nobodyFound,
  })
  const look = ({ target }) => list.reload({ deactivated: true, ...(target.value && { query: target.value }) })
  const search = element("input", {
    type: "search",
    "aria-label": phrases.findPeople,
    placeholder: phrases.findPeople,
    oninput: look,
  })
  return element("div", {}, element("label.search-field", {}, icon("search"), search), list)
}

function row(person, reload) {
  const { id, username, is_bot, deactivated_at } = person
  let { role } = person
  const isMe = id === me.id
  const setRole = async ({ target }) => {
    const isChanged = await confirm({
      title: phrases.changeRoleOf(person.display_name, roles[target.value]),
      text: phrases.roleHints[target.value],
      verb: phrases.changeRole,
      act: () => put(`/v1/admin/users/${id}/role`, { role: target.value }),
    })
    if (isChanged) role = target.value
    else target.value = role
  }
  const readmit = async () => {
    if ((await attempt(post(`/v1/admin/users/${id}/reactivate`))) !== undefined) reload()
  }
  const handle = element("span", {}, named(`@${username}`))
  const edit = () =>
    openAccountDialog(person, (changed) => {
      people.learn(person = changed)
      handle.replaceChildren(named(`@${changed.username}`))
    })
  return element(
    deactivated_at ? "li.gone" : "li",
    {},
    avatar(id),
    element(
      "div.what",
      {},
      element("strong", {}, signed(person)),
      element("p.quiet", {}, handle, deactivated_at && ` · ${phrases.deactivated}`),
    ),
    !deactivated_at && !isMe && resetFactorButton(person),
    !deactivated_at && !is_bot &&
      select(roles, role, { "aria-label": phrases.roleOf(username), disabled: isMe, onchange: setRole }),
    !deactivated_at && !isMe && !is_bot &&
      element(
        "button.secondary",
        { type: "button", onclick: () => askToResetPassword(person) },
        phrases.askForNewPassword,
      ),
    deactivated_at &&
      element("button.secondary", { type: "button", onclick: () => askToErase(person, reload) }, phrases.askToErase),
    deactivated_at
      ? element("button.secondary", { type: "button", onclick: readmit }, phrases.reactivate)
      : !isMe && element(
        "button.secondary",
        { type: "button", onclick: () => askToDeactivate(person, reload) },
        phrases.askToDeactivate,
      ),
    iconButton("pencil", phrases.accountAdmin.accountOf(`@${username}`), edit, { class: "icon-button edit-account" }),
  )
}

const policies = {
  "": phrases.asSettings,
  keep: phrases.keepEverything,
  anonymise: phrases.removeName,
  redact: phrases.deleteAll,
}

const askToDeactivate = ({ id, display_name }, reload) =>
  confirm({
    title: phrases.deactivatePerson(display_name),
    text: phrases.deactivation,
    content: field(phrases.whatPersonWrote, select(policies, "", { name: "policy", autofocus: true })),
    verb: phrases.deactivate,
    act: ({ policy }) => post(`/v1/admin/users/${id}/deactivate`, policy ? { policy } : {}).then(reload),
  })

const erasures = { anonymise: policies.anonymise, redact: policies.redact }

const askToErase = ({ id, display_name, username }, reload) =>
  confirm({
    title: phrases.erasePerson(display_name || `@${username}`),
    text: phrases.erasure,
    content: field(phrases.whatPersonWrote, select(erasures, "anonymise", { name: "policy", autofocus: true })),
    verb: phrases.erase,
    act: ({ policy }) => post(`/v1/admin/users/${id}/deactivate`, { policy }).then(reload),
  })
