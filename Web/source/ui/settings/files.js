// @ts-check
// The user's own uploads, the largest first, for making room.

import { get } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { dataTable, isTooNew, queryOf, subject } from "../admin/table.js"
import { confirmFileDeletion } from "../files/deleting.js"
import { badge, sizeOf } from "../files/naming.js"
import { channelName } from "../hooks/channel-name.js"
import { element, named } from "../widgets/element.js"
import { emptyState } from "../widgets/empty-state.js"
import { dateOf } from "../widgets/times.js"

/**
 * @typedef {{
 *   id: string, name: string, size: number, channel_id: string, message_id: string | null, created_at: string,
 * }} OwnFile
 */

const texts = phrases.ownFiles

export function filesSection() {
  const hidden = element("p.quiet")
  /** @type {(file: OwnFile) => Promise<unknown>} */
  const remove = async (file) => await confirmFileDeletion(file) && table.reload()
  const table = dataTable({
    label: texts.title,
    columns: [{ title: phrases.name, cell: describe }],
    filters: {},
    keep() {},
    read: (limit, cursor) =>
      get("/v1/users/me/files", queryOf({}, limit, cursor))
        .catch((problem) => Promise.reject(isTooNew(problem) ? new Error(phrases.adminPages.needsUpgrade) : problem)),
    onpage({ counts }) {
      hidden.textContent = counts?.hidden_bytes ? texts.hidden(sizeOf({ size: counts.hidden_bytes })) : ""
    },
    menu: {
      key: ({ id }) => id,
      name: ({ name }) => name,
      items: (file) => [{ text: phrases.deleteFiles(1), icon: "trash", isGrave: true, act: () => remove(file) }],
    },
    empty: () => emptyState({ title: phrases.noFilesTitle }),
  })
  const about = element("p.quiet", {}, texts.about)
  return element("section.own-files", {}, element("h2", {}, texts.title), about, table.element, hidden)
}

/** @param {OwnFile} file */
function describe(file) {
  const name = named(file.name)
  return subject(
    badge(file),
    file.message_id ? element("a", { href: `#/c/${file.message_id.replace(".", "/")}` }, name) : name,
    [sizeOf(file), " · ", channelName(file.channel_id), " · ", dateOf(file.created_at)],
  )
}
