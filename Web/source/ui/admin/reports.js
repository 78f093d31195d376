// Messages that somebody has reported. The first decision stays.

import { people } from "../../state/people.js"
import { post } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { attempt } from "../messages/actions.js"
import { avatar } from "../people/avatar.js"
import { confirm } from "../widgets/confirm.js"
import { element, named } from "../widgets/element.js"
import { briefTime } from "../widgets/times.js"
import { pagedList } from "./paged-list.js"

export function reportsPart() {
  const list = pagedList("/v1/admin/flags", {
    row: (report) => row(report, () => list.reload()),
    peopleOf: ({ user_id, reporter_id }) => [user_id, reporter_id],
    empty: phrases.noReport,
  })
  return list
}

function row({ id, user_id, reporter_id, excerpt, reason, created_at }, reload) {
  const resolve = (action) => post(`/v1/admin/flags/${id}/resolve`, { action }).then(reload)
  const askToDelete = () =>
    confirm({
      title: phrases.deleteMessage,
      text: phrases.deleteReportedAbout,
      content: element("p.caution", { dir: "auto" }, excerpt),
      verb: phrases.end,
      act: () => resolve("deleted"),
    })
  return element(
    "li",
    {},
    avatar(user_id),
    element(
      "div.what",
      {},
      element("strong", {}, named(people.name(user_id))),
      element("p", { dir: "auto" }, excerpt),
      element("p.quiet", {}, named(people.name(reporter_id)), `, ${briefTime(created_at)}: `, named(reason)),
    ),
    element("button.secondary", { type: "button", onclick: () => attempt(resolve("dismissed")) }, phrases.keep),
    element("button.secondary.grave", { type: "button", onclick: askToDelete }, phrases.deleteMessage),
  )
}
