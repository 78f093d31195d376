// @ts-check
// What Settings and Administration say of an app that acts as a person.

import { phrases } from "../../all-phrases.js"

/**
 * @typedef {{
 *   id: string, user_id: string, client_id: string | null, client_name: string, client_host: string | null,
 *   redirect_host: string, scopes: string[], created_at: string, last_used_at: string | null,
 * }} Grant
 */

const texts = phrases.oauth

/** @param {Grant} grant */
export const accessOf = ({ scopes }) =>
  !scopes.includes("write") ? texts.access.read : scopes.includes("read") ? texts.access.both : texts.access.write

/**
 * An app's name proves nothing, so this follows it everywhere.
 * @param {Grant} grant
 */
export const originOf = ({ client_id, client_host, redirect_host }) =>
  client_id ? client_host ?? redirect_host : `${redirect_host} · ${texts.unverified}`
