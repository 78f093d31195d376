// The door: sign in, or make an account. The cluster says who may make one, and whether it has any yet.

import { register, signIn, signUpOptions } from "../log/session.js"
import { phrases } from "../phrases.js"
import { element } from "./element.js"
import { mark } from "./icons.js"
import { replaceWith, route } from "./route.js"

const retryMs = 1_000

/** Resolves when somebody is signed in. */
export async function signInPage() {
  const page = element("main.door")
  const dusk = element("div.dusk", { "aria-hidden": "true" })
  const show = (...parts) => {
    page.replaceChildren(dusk, element("div.threshold", {}, brand(), ...parts))
    page.querySelector("[autofocus]")?.focus() // The browser minds it only when the page begins.
  }
  document.body.append(page)
  const options = await askOptions(() => show(element("p.quiet", { role: "status" }, phrases.starting)))
  const listening = new AbortController()
  await new Promise((done) => {
    const showForm = (isNew, problem) => show(form(isNew, { options, showForm, done, problem }))
    showForm(options.first_account || Boolean(route.invite))
    // An invite link that is opened in this tab changes only the fragment.
    addEventListener("hashchange", () => route.invite && showForm(true), { signal: listening.signal })
  })
  listening.abort()
  if (route.invite) replaceWith("")
  page.remove()
}

const brand = () => element("header", {}, mark(), element("h1", {}, "Roost"))

/** A cluster that is just being founded does not know yet. `wait` is called while it does not answer. */
async function askOptions(wait) {
  for (;;) {
    try {
      return await signUpOptions()
    } catch {
      wait()
      await new Promise((resolve) => setTimeout(resolve, retryMs))
    }
  }
}

function form(isNew, { options, showForm, done, problem }) {
  const { registration, first_account: isFirst } = options
  const needsInvite = registration === "invite" && !isFirst
  const refusal = element("p.refusal", { role: "alert" }, problem?.message)
  const enter = element("button.primary", {}, isNew ? phrases.createAccount : phrases.signIn)
  const code = field(phrases.authenticatorCode, {
    name: "totp",
    inputmode: "numeric",
    autocomplete: "one-time-code",
  })
  code.hidden = true

  async function send(event) {
    event.preventDefault()
    const fields = Object.fromEntries([...new FormData(event.target)].filter(([, value]) => value))
    refusal.textContent = ""
    enter.disabled = true
    try {
      await (isNew ? register(fields) : signIn(fields))
      done()
    } catch (problem) {
      // Somebody else may have been the first meanwhile: then an invite may be needed.
      if (isFirst) Object.assign(options, await signUpOptions().catch(() => options))
      if (options.first_account !== isFirst) return showForm(isNew, problem)
      if (problem.code === "totp_required") code.hidden = false
      refusal.textContent = problem.code === "totp_required" ? phrases.codeNeeded : problem.message
      enter.disabled = false
    }
  }

  return element(
    "form.fields",
    { onsubmit: send },
    element("p.quiet", {}, greeting(isNew, isFirst)),
    field(phrases.username, {
      name: "username",
      required: true,
      autofocus: true,
      autocomplete: "username",
      autocapitalize: "none",
      spellcheck: "false",
    }),
    isNew && field(phrases.yourName, { name: "display_name", autocomplete: "name", dir: "auto" }),
    field(phrases.password, {
      name: "password",
      type: "password",
      required: true,
      autocomplete: isNew ? "new-password" : "current-password",
    }),
    isNew && (needsInvite || route.invite) &&
      field(phrases.invite, { name: "invite", value: route.invite, required: needsInvite, autocomplete: "off" }),
    !isNew && code,
    refusal,
    enter,
    !isFirst && (isNew || registration !== "closed") &&
      element(
        "button.link",
        { type: "button", onclick: () => showForm(!isNew) },
        isNew ? phrases.haveAccount : phrases.amNew,
      ),
  )
}

function greeting(isNew, isFirst) {
  if (isFirst) return phrases.firstAccount
  return isNew ? phrases.welcome : phrases.welcomeBack
}

const field = (label, properties) => element("label", {}, label, element("input", properties))
