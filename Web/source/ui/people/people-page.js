// The people directory: everybody in the workspace, with presence, job title, status and local time.
// A search by job title covers only the people whom the client has loaded.

import { hasTitle } from "../../state/name-match.js"
import { me, people } from "../../state/people.js"
import { phrases } from "../../all-phrases.js"
import { attempt } from "../messages/actions.js"
import { pagedList } from "../admin/paged-list.js"
import { faceOf } from "./avatar.js"
import { openConversation } from "../channels/conversations.js"
import { element, iconButton } from "../widgets/element.js"
import { emptyState } from "../widgets/empty-state.js"
import { openNewMessage } from "../channels/new-message.js"
import { peopleFrame } from "./people-frame.js"
import { localTime } from "./local-time.js"
import { followPerson, followPresence, joined, presenceText } from "./person-facts.js"
import { plainName, signed } from "./signed.js"
import { statusLine, statusOf } from "./status.js"

const typingPause = 150

export function peoplePage() {
  // The server searches only names. Job titles are matched among the people who are known here.
  let byTitle = []
  const list = pagedList("/v1/users", {
    row: (person) => (byTitle.some((each) => each.id === person.id && each !== person) ? null : row(person)),
    before: () => byTitle,
    empty: () =>
      emptyState({
        title: phrases.nobodyFoundTitle,
        text: phrases.tryAnotherName,
        action: { text: phrases.clearSearchField, act: clear },
      }),
    kind: "ul.people-directory",
  })
  function find() {
    const query = search.value.trim().replace(/^@/, "")
    byTitle = people.accounts.filter((person) => !person.deactivated_at && hasTitle(person, query))
    list.reload({ query })
  }
  function clear() {
    search.value = ""
    search.focus()
    find()
  }
  followPresence(list.querySelector("ul"))
  let timer = null
  const search = element("input", {
    type: "search",
    autofocus: true,
    placeholder: phrases.findPeople,
    "aria-label": phrases.findPeople,
    oninput() {
      clearTimeout(timer)
      timer = setTimeout(find, typingPause)
    },
  })
  return peopleFrame(
    me.role !== "guest" && element("button.primary", { type: "button", onclick: openNewMessage }, phrases.newMessage),
    search,
    list,
  )
}

function row(listed) {
  const { id } = listed
  people.learn(listed)
  const link = followPerson(id, element("a.person-link", { href: `#/people/${id}` }), (person) => [
    faceOf(person, { withPresence: true }),
    element(
      "span.who",
      {},
      element("strong", {}, signed(person, { showsUsername: true })),
      element("small.quiet", {}, joined(`@${person.username}`, person.title)),
      statusOf(person) && element("small", {}, statusLine(person)),
    ),
    element("small.when.quiet", {}, element("span", {}, presenceText(person)), element("span", {}, localTime(person))),
  ])
  const write = () => attempt(openConversation([id]))
  return element(
    "li",
    {},
    link,
    me.role !== "guest" && iconButton("reply", phrases.writeTo(plainName(listed)), write),
  )
}
