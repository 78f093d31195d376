// @ts-check
// The workspace's icon in the settings. A change is saved at once.

import { about, learnAbout } from "../../state/about.js"
import { watch } from "../../state/changes.js"
import { put } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { sharePicture } from "../files/shared-picture.js"
import { attempt } from "../messages/actions.js"
import { workspaceIcon } from "../shell/workspace-icon.js"
import { element } from "../widgets/element.js"
import { say } from "../widgets/notice.js"

const texts = phrases.adminPages
const side = 192

export function iconField() {
  /** @param {string | null} icon_file_id */
  const save = (icon_file_id) => attempt(put("/v1/admin/settings", { icon_file_id }).then(learnAbout), phrases.saved)

  async function onchange() {
    const [file] = input.files
    const picture = await createImageBitmap(file).catch(() => null)
    input.value = ""
    if (!picture) return say(phrases.notShown, { isRefusal: true })
    made.ariaBusy = "true"
    const id = await sharePicture(await squareOf(picture), "emoji")
    if (id) await save(id)
    made.ariaBusy = null
  }

  const input = element("input", { type: "file", accept: "image/*", hidden: true, onchange })
  const choose = element("button.secondary", { type: "button", onclick: () => input.click() }, texts.chooseIcon)
  const remove = element("button.link", { type: "button", onclick: () => (choose.focus(), save(null)) }, phrases.remove)
  const controls = element(
    "div",
    {},
    element("div.actions", {}, choose, remove),
    element("p.field-hint", {}, texts.iconHint),
  )
  /** @type {HTMLElement} */
  const made = element("div.icon-field", { role: "group", "aria-label": texts.icon }, workspaceIcon(), controls, input)
  watch(about, made, () => (remove.hidden = !about.icon))
  return made
}

/**
 * The middle of the picture.
 * @param {ImageBitmap} picture
 */
async function squareOf(picture) {
  const canvas = element("canvas", { width: side, height: side })
  const span = Math.min(picture.width, picture.height)
  const context = canvas.getContext("2d")
  context.imageSmoothingQuality = "high"
  context.drawImage(picture, (picture.width - span) / 2, (picture.height - span) / 2, span, span, 0, 0, side, side)
  const bytes = await new Promise((resolve) => canvas.toBlob(resolve, "image/png"))
  return new File([bytes], "icon.png", { type: "image/png" })
}
