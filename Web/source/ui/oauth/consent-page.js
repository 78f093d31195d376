// @ts-check
// Where a person lets an app act as them: `#/authorize?QUERY`, with the query of the app's OAuth request.

import { learnAbout, workspaceName } from "../../state/about.js"
import { leaveNothing } from "../../state/sign-out.js"
import { reloadPage } from "../../state/nodes.js"
import { nameOf } from "../../state/people.js"
import { get, post } from "../../state/rest.js"
import { accessToken, isSignedIn, signUpOptions } from "../../state/session.js"
import { phrases } from "../../all-phrases.js"
import { withPassword } from "../factors/with-password.js"
import { replaceWith } from "../shell/route.js"
import { openDoor } from "../sign-in/door.js"
import { element, named } from "../widgets/element.js"
import { form, showFieldError } from "../widgets/form.js"
import { icon } from "../widgets/icons.js"
import { loadStyle } from "../widgets/style-sheet.js"

loadStyle("oauth")

/** @typedef {ReturnType<typeof openDoor>} Door */
/**
 * @typedef {{
 *   client_name: string, client_host: string | null, client_origin: string, redirect_host: string,
 *   redirect_is_local: boolean, scopes: ("read" | "write")[],
 * }} Request
 */

const texts = phrases.oauth
const queryNote = "roost.authorize"

/**
 * Resolves if the person goes on to Roost instead of the app.
 * @param {unknown} _token
 * @param {Door} firstDoor
 */
export async function consentPage(_token, firstDoor) {
  const query = takeQuery()
  firstDoor.close() // The pages that sign in bring their own.
  const outcome = await load(query).catch((problem) => problem)
  const door = openDoor()
  await new Promise((leave) => {
    if (outcome instanceof Error) showRefusal(door, outcome, leave)
    else showRequest(door, query, outcome.request, outcome.user)
  })
  sessionStorage.removeItem(queryNote)
  door.close()
}

/** A provider brings the browser back only to a short fragment, so the tab keeps the query. */
function takeQuery() {
  const start = location.hash.indexOf("?")
  if (start >= 0) sessionStorage.setItem(queryNote, location.hash.slice(start + 1))
  replaceWith("authorize")
  return sessionStorage.getItem(queryNote) ?? ""
}

/**
 * Signs in first if that is needed.
 * @param {string} query
 * @returns {Promise<{ request: Request, user: any }>}
 */
async function load(query) {
  if (!query) throw new Error(texts.noRequest)
  await accessToken().catch(() => {}) // A session that is over is forgotten by asking.
  if (!isSignedIn()) await (await import("../sign-in/sign-in.js")).signInPage()
  try {
    const [request, user, options] = await Promise.all([
      post("/v1/oauth/check", { query }),
      get("/v1/users/me"),
      signUpOptions(),
    ])
    learnAbout(options)
    return { request, user }
  } catch (problem) {
    if (codeOf(problem) === "second_factor_required") {
      await (await import("../factors/required-page.js")).secondFactorPage()
    } else if (isSignedIn()) throw problem
    return load(query)
  }
}

/** @param {any} problem */
const codeOf = (problem) => problem.code ?? ""

/** @type {Record<string, string>} */
const refusals = { not_found: texts.isOff, forbidden: texts.notForGuests }

/**
 * A bad request names no address that can be trusted, so the browser stays here.
 * @param {Door} door
 * @param {Error} problem
 * @param {(value?: unknown) => void} leave
 */
function showRefusal(door, problem, leave) {
  const mayPass = ["unreachable", "unavailable", "not_ready", "overloaded", "rate_limited"].includes(codeOf(problem))
  door.show(
    element("h2", {}, texts.cannotConnect),
    element(
      "div.fields.consent",
      {},
      element("p.refusal", { role: "alert" }, refusals[codeOf(problem)] ?? problem.message),
      mayPass && element("button.primary", { type: "button", onclick: () => reloadPage() }, phrases.tryAgain),
      element("button.secondary", { type: "button", onclick: () => leave() }, texts.openWorkspace),
      codeOf(problem) === "forbidden" && switchButton(),
    ),
  )
}

const switchButton = () =>
  element("button.link", { type: "button", onclick: () => leaveNothing().then(reloadPage) }, texts.switchAccount)

/**
 * @param {Door} door
 * @param {string} query
 * @param {Request} request
 * @param {any} user
 */
function showRequest(door, query, request, user) {
  let allow = false
  const mayRead = request.scopes.includes("read")
  const mayWrite = element("input", { type: "checkbox", name: "write", "aria-describedby": "consent-write" })
  mayWrite.addEventListener("keydown", ignoreEnter)
  async function decide() {
    const scopes = [...(mayRead ? ["read"] : []), ...(mayWrite.checked ? ["write"] : [])]
    if (allow && scopes.length === 0) {
      showFieldError(mayWrite, texts.onlyWrites)
      return mayWrite.focus()
    }
    /** @param {object} body */
    const send = (body) =>
      post("/v1/oauth/grants", { ...body, query: allow ? withScopes(query, scopes) : query, allow })
    const response = await withPassword(send)
    if (!response) return
    sessionStorage.removeItem(queryNote)
    // An app's own scheme leaves this tab where it is.
    door.show(element("h2", {}, allow ? texts.allowed : texts.denied), element("p", { role: "status" }, texts.goBack))
    location.replace(response.url) // The page's policy lets no form leave it.
  }
  // Neither has the focus: a key that was meant for the app must not agree.
  const buttons = element(
    "div.consent-buttons",
    {},
    element("button.secondary", { name: "deny", onclick: () => (allow = false) }, texts.deny),
    element("button.primary", { name: "allow", onclick: () => (allow = true) }, texts.allow),
  )
  const fields = [
    element("p", {}, texts.actsAs(`${nameOf(user)} (@${user.username})`)),
    element("ul.consent-scopes", {}, mayRead && reading(), offersWriting(query, request) && writing(mayWrite)),
    hosts(request),
    warning(request),
    element("p.quiet", {}, texts.howToEnd),
  ]
  const [before, after] = texts.question(workspaceName())
  door.show(
    element("h2.consent-title", {}, before, named(request.client_name), after),
    form(fields, [buttons, switchButton()], decide, "consent"),
  )
}

/**
 * An app that names no scope leaves the choice to the server, and may have no way to ask for more.
 * @param {string} query
 * @param {Request} request
 */
const offersWriting = (query, { scopes }) =>
  scopes.includes("write") ||
  ["", "offline_access"].includes(new URLSearchParams(query).getAll("scope").join(" ").trim())

/**
 * The choice goes into the request itself, so that a node of an older release obeys it too. The other parameters keep
 * their bytes.
 * @param {string} query
 * @param {string[]} scopes
 */
const withScopes = (query, scopes) =>
  [...query.split("&").filter((part) => !new URLSearchParams(part).has("scope")), `scope=${scopes.join("%20")}`]
    .join("&")

/**
 * In the box, it would press the first button, which denies.
 * @param {KeyboardEvent} event
 */
const ignoreEnter = (event) => event.key === "Enter" && event.preventDefault()

const reading = () =>
  element(
    "li",
    {},
    element("div.consent-scope", {}, icon("eye"), element("strong", {}, texts.scopes.read)),
    element("p.quiet", {}, texts.scopesAbout.read),
  )

/** @param {HTMLElement} box */
const writing = (box) =>
  element(
    "li",
    {},
    element("label.check.consent-scope", {}, box, element("strong", {}, texts.scopes.write)),
    element("p.quiet", { id: "consent-write" }, texts.scopesAbout.write),
  )

/** @param {Request} request */
function hosts({ client_host, client_origin, redirect_host }) {
  /** @type {(term: string, value: string) => HTMLElement[]} */
  const fact = (term, value) => [element("dt", {}, term), element("dd", {}, named(value))]
  return element(
    "dl.consent-facts",
    {},
    client_host && fact(texts.publishedBy, client_host),
    client_origin === "approved" && fact(texts.approvedBy, texts.anAdministrator),
    fact(texts.returnsTo, redirect_host),
  )
}

/** @param {Request} request */
function warning({ client_origin, redirect_is_local }) {
  const warnings = [
    client_origin === "self_registered" && texts.selfRegistered,
    redirect_is_local && texts.onThisDevice,
  ]
  const shown = warnings.filter(Boolean)
  return shown.length > 0 && element("p.caution", {}, [...shown, texts.onlyIfStarted].join(" "))
}
