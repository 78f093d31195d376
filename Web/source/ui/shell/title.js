// The tab's title: "(2) #general · Harbor Labs".

import { about, workspaceName } from "../../state/about.js"
import { watch } from "../../state/changes.js"

const parts = { count: 0, place: "" }

/** Changes `count`, the number of messages that need attention, or `place`, the name of the open page. */
export function setTitle(changes) {
  const { count, place } = Object.assign(parts, changes)
  document.title = `${count ? `(${count}) ` : ""}${place ? `${place} · ` : ""}${workspaceName()}`
}

watch(about, document.body, () => setTitle({}))
