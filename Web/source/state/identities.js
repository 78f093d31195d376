// The ways in which the user can sign in: linked identities, and perhaps a password.

import { exchange } from "./http.js"
import { home } from "./nodes.js"
import { ifRouteIsUnknown } from "./older-nodes.js"
import { get } from "./rest.js"
import { accessToken } from "./session.js"

let reading = null

/** `{items, has_password}`. Views that open together share one request. */
export function readIdentities() {
  reading ??= get("/auth/identities")
    .catch(ifRouteIsUnknown(() => ({ items: [], has_password: true })))
    .finally(() => (reading = null))
  return reading
}

/** True if that is not known: the server then refuses what an account without a password cannot do. */
export const hasPassword = () => readIdentities().then(({ has_password }) => has_password, () => true)

/** The response sets the flow's cookie, which must belong to this page's origin and not to another node's. */
export const startLinking = async (body) =>
  exchange("POST", "/auth/identities", { body, token: await accessToken(), address: home })
