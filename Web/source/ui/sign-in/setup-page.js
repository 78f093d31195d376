// The first administrator names the workspace and gets #general. Each step can be repeated, and the name is saved last, so
// an interrupted set-up resumes.

import { learnAbout } from "../../state/about.js"
import { me } from "../../state/people.js"
import { get, post, put } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { openInviteDialog } from "../admin/invite-dialog.js"
import { notLoaded } from "../admin/paged-list.js"
import { ownURL, publicURLField } from "../admin/public-url.js"
import { backButton } from "../shell/back-button.js"
import { element } from "../widgets/element.js"
import { field, form } from "../widgets/form.js"
import { landing } from "../shell/landing.js"
import { offer } from "../widgets/notice.js"
import { replaceWith, route } from "../shell/route.js"

const path = "/v1/admin/settings"
const firstChannel = "general"

export function setupPage() {
  if (me.role !== "admin") return null
  const column = element("div.column")

  function show(settings) {
    learnAbout(settings)
    if (settings.name) return route.page === "setup" && replaceWith(landing())
    column.replaceChildren(setupForm(settings))
    column.querySelector("input").focus()
  }
  const read = () => get(path).then(show, () => column.replaceChildren(element("ul", {}, notLoaded(read))))

  read()
  return element(
    "main.plain.setup",
    { "aria-label": phrases.setUpWorkspace },
    element(
      "header.head",
      {},
      backButton(),
      element("h1", {}, phrases.setUpWorkspace),
    ),
    column,
  )
}

function setupForm({ public_url, default_channels }) {
  const needsChannel = !default_channels?.length

  async function finish({ name, public_url }) {
    const general = needsChannel ? await openGeneral() : null
    const settings = { name: name.trim(), public_url: public_url || null }
    const saved = await put(path, { ...settings, default_channels: general ? [general.id] : undefined }).catch(
      // Until an upgrade is finalized, a cluster has no default channels.
      (problem) => problem.code === "unsupported_version" ? put(path, settings) : Promise.reject(problem),
    )
    learnAbout(saved)
    replaceWith(general ? `c/${general.id}` : landing())
    offer(phrases.workspaceReady(saved.name), phrases.invitePeople, openInviteDialog)
  }

  const name = element("input", {
    name: "name",
    required: true,
    maxlength: 64,
    autocomplete: "organization",
    dir: "auto",
  })
  const fields = [
    // Afterwards, the import would find #general and the invited people's names taken.
    element("p.import-first", {}, element("a", { href: "#/admin/manual?page=import" }, phrases.importHint.first)),
    field(phrases.workspaceName, name, phrases.workspaceNameHint),
    publicURLField(public_url ?? ownURL()),
    needsChannel && element("p", {}, phrases.setupCreatesGeneral),
  ]
  return form(fields, element("button.primary", {}, phrases.finishSetup), finish, "settings")
}

/** An earlier attempt or a program may have created it. Null if a private or archived channel has the name. */
async function openGeneral() {
  try {
    return await post("/v1/channels", { name: firstChannel, type: "public", topic: phrases.generalTopic })
  } catch (problem) {
    if (problem.code !== "name_taken") throw problem
  }
  const { items } = await get("/v1/channels", { query: firstChannel, limit: 1 })
  const found = items.find(({ name }) => name.toLowerCase() === firstChannel)
  if (found) await post(`/v1/channels/${found.id}/join`)
  return found ?? null
}
