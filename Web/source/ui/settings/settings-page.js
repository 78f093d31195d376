// The user's own settings. Each section is a module.

import { phrases } from "../../phrases.js"
import { backButton } from "../shell/back-button.js"
import { botsSection } from "../apps/bots.js"
import { element } from "../widgets/element.js"
import { secondFactorSection } from "../factors/settings-section.js"
import { passwordForm } from "./password.js"
import { alertsSection } from "./alerts.js"
import { devicesSection } from "./devices.js"
import { emailSection } from "./email.js"
import { languageSection } from "./language.js"
import { notificationsSection } from "./notifications.js"
import { sessionsSection } from "./sessions.js"
import { identitiesSection } from "../sign-on/settings-section.js"

/** Functions that return a section's element, or nothing where the section does not apply. */
const sections = [
  notificationsSection,
  alertsSection,
  devicesSection,
  // Display
  languageSection,
  // Account
  emailSection,
  passwordForm,
  identitiesSection,
  secondFactorSection,
  // Access
  botsSection,
  sessionsSection,
]

export function settingsPage() {
  return element(
    "main.plain",
    { "aria-label": phrases.settings },
    element(
      "header.head",
      {},
      backButton(),
      element("h1", {}, phrases.settings),
    ),
    element("div.column", {}, sections.map((section) => section())),
  )
}
