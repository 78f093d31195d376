// The threads that one follows, where something was said last first.

import { watch } from "../../state/changes.js"
import { messageEdits } from "../../state/events.js"
import { inbox, inboxCalls } from "../../state/inbox.js"
import { people, peopleIn } from "../../state/people.js"
import { remove } from "../../state/rest.js"
import { threads } from "../../state/threads.js"
import { phrases } from "../../all-phrases.js"
import { attempt } from "../messages/actions.js"
import { pagedList } from "../admin/paged-list.js"
import { faceOf } from "../people/avatar.js"
import { backButton } from "../shell/back-button.js"
import { element, iconButton } from "../widgets/element.js"
import { plainLine } from "../text/rich-text.js"
import { byline } from "../people/signed.js"
import { briefTime, fullTime } from "../widgets/times.js"

export const threadsPage = () =>
  element(
    "main.plain",
    { "aria-label": phrases.threads },
    element(
      "header.head",
      {},
      backButton(),
      element("h1", {}, phrases.threads),
    ),
    element(
      "div.column",
      {},
      pagedList("/v1/threads", {
        kind: "ol.results.inbox.threads",
        row,
        peopleOf: ({ root }) => peopleIn(root),
        follows: [messageEdits, inbox],
        empty: phrases.noThreads,
      }),
    ),
  )

function row({ root, unread }) {
  const { id, channel_id, seq, reply_count, last_reply_at } = root
  const at = last_reply_at ?? root.created_at
  const calls = element("span.badge.calls")
  const made = element(
    "li",
    {},
    element(
      "a",
      { href: `#/c/${channel_id}/t/${seq}` },
      faceOf(people.authorOf(root)),
      byline(root),
      element("time.quiet", { datetime: at, title: fullTime(at) }, briefTime(at)),
      element("p", { dir: "auto" }, root.deleted_at ? phrases.deletedMessage : plainLine(root)),
      element("small.quiet", {}, phrases.replies(reply_count), " ", calls),
    ),
    iconButton("close", phrases.unfollowThread, () => unfollow(id, made)),
  )
  threads.count(id, unread)
  watch(threads, made, () => made.classList.toggle("unread", threads.unread.has(id)))
  watch(inboxCalls, made, () => {
    const { length } = inbox.callsIn(id)
    calls.hidden = !length
    calls.textContent = length ? phrases.unreadMentions(length) : ""
  })
  return made
}

async function unfollow(id, made) {
  if ((await attempt(remove(`/v1/threads/${id}/follow`), phrases.threadUnfollowed)) === undefined) return
  threads.count(id, 0)
  made.remove()
}
