// Links by which people sign up.

import { me, people } from "../../state/people.js"
import { remove } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { copy } from "../messages/actions.js"
import { plainName } from "../people/signed.js"
import { confirm } from "../widgets/confirm.js"
import { element } from "../widgets/element.js"
import { emptyState } from "../widgets/empty-state.js"
import { dateOf } from "../widgets/times.js"
import { openInviteDialog } from "./invite-dialog.js"
import { manualLink } from "./manual.js"
import { pagedList } from "./paged-list.js"
import { roles } from "./roles.js"

export function invitesPart() {
  const reload = () => list.reload()
  const list = pagedList("/v1/admin/invites", {
    row: (invite) => row(invite, reload),
    peopleOf: (invite) => [invite.created_by],
    kind: "ul.rows.invites",
    empty: () => emptyState({ title: phrases.noInvite, text: phrases.adminPages.invitesAbout }),
  })
  const invite = element(
    "button.primary",
    { type: "button", onclick: () => openInviteDialog(reload) },
    phrases.invitePeople,
  )
  return Object.assign(element("div", {}, list, importHint()), { actions: [invite] })
}

function importHint() {
  const { title, about } = phrases.importHint
  const command = [
    "roost ctl import slack export.zip",
    "--dry-run",
    `--server ${location.origin}`,
    `--user ${me.username}`,
  ].join(" \\\n  ")
  return element(
    "section.fields.admin-card.import-hint",
    {},
    element("h2", {}, title),
    element("p", {}, about),
    element("pre", { dir: "ltr" }, command),
    manualLink("import"),
  )
}

export const isDelayed = ({ mail_state, mail_failures }) => mail_state === "waiting" && mail_failures > 0

function row(item, reload) {
  const { invite, url, role, uses, max_uses, expires_at, created_by, email, mail_state } = item
  const revoke = () =>
    confirm({
      title: phrases.revokeInvite,
      text: phrases.revokeInviteAbout,
      verb: phrases.revoke,
      act: () => remove(`/v1/admin/invites/${invite}`).then(reload),
    })
  return element(
    "li",
    {},
    element(
      "div.what",
      {},
      email ? element("strong.email-address", { dir: "ltr" }, email) : element("code.address", { title: url }, url),
      element(
        "p.quiet",
        {},
        [
          roles[role],
          email ? phrases.mail.inviteStates[isDelayed(item) ? "delayed" : mail_state] : phrases.used(uses, max_uses),
          phrases.until(dateOf(expires_at)),
          phrases.by(plainName(people.get(created_by))),
        ].join(" · "),
      ),
    ),
    element("button.secondary", { type: "button", onclick: () => copy(url, phrases.linkCopied) }, phrases.copyLink),
    element("button.secondary", { type: "button", onclick: revoke }, phrases.askToRevoke),
  )
}
