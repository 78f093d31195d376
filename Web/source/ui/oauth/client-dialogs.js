// @ts-check
// Adding an app to the administrators' list.

import { post, postOnce } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { openDialog } from "../widgets/dialog.js"
import { element } from "../widgets/element.js"
import { openForm } from "../widgets/form-dialog.js"
import { field } from "../widgets/form.js"
import { copyable, showOnce } from "../widgets/once.js"

/**
 * @typedef {{
 *   id: string, client_id: string, client_secret?: string, name: string, metadata_url: string | null,
 *   redirect_uris: string[], confidential: boolean, created_at: string,
 * }} Client
 */

const texts = phrases.oauth
export const clientsPath = "/v1/admin/oauth/clients"

/** @param {() => void} done */
export function approveClient(done) {
  const url = element("input", { name: "metadata_url", type: "url", required: true, autofocus: true, dir: "ltr" })
  /** @param {{ metadata_url: string }} values */
  const send = (values) => post(clientsPath, values).then(done)
  openForm(texts.approveTitle, [field(texts.metadataURL, url, texts.metadataHint)], texts.approve, send)
}

/** @param {() => void} done */
export function createClient(done) {
  const name = element("input", { name: "name", required: true, autofocus: true, maxlength: 64, dir: "auto" })
  const uris = element("textarea", { name: "redirect_uris", required: true, rows: 2, dir: "ltr" })
  const secret = element("input", { type: "checkbox", name: "confidential", checked: true })
  const fields = [
    field(phrases.name, name),
    field(texts.redirectURIs, uris, texts.redirectHint),
    element("label.check", {}, secret, texts.hasSecret),
  ]
  async function send() {
    const redirect_uris = uris.value.split(/\s+/).filter(Boolean)
    const client = await postOnce(clientsPath, { name: name.value.trim(), redirect_uris, confidential: secret.checked })
    done()
    showClient(client)
  }
  openForm(texts.createTitle, fields, phrases.create, send)
}

/** @param {Client} client */
export function showClient({ name, client_id, client_secret }) {
  const id = [element("strong", {}, texts.clientId), copyable(client_id)]
  if (client_secret) showOnce(texts.secretOf(name), client_secret, ...id)
  else openDialog(name, () => element("div.fields", {}, id))
}
