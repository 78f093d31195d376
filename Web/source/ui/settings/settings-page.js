// The user's own settings, one part at a time: `#/settings/security`.

import { me } from "../../state/people.js"
import { awaitPermissions, permissions } from "../../state/permissions.js"
import { phrases } from "../../all-phrases.js"
import { botsSection } from "../apps/bots.js"
import { callDevicesSection } from "../calls/settings-section.js"
import { secondFactorSection } from "../factors/settings-section.js"
import { connectedAppsSection } from "../oauth/settings-section.js"
import { backButton } from "../shell/back-button.js"
import { replaceWith, route } from "../shell/route.js"
import { takeWholeWindow } from "../shell/whole-window.js"
import { identitiesSection } from "../sign-on/settings-section.js"
import { element, iconButton } from "../widgets/element.js"
import { icon } from "../widgets/icons.js"
import { alertsSection } from "./alerts.js"
import { displaySection, languageSection } from "./appearance.js"
import { devicesSection } from "./devices.js"
import { digestSection, emailSection } from "./email.js"
import { filesSection } from "./files.js"
import { privacySection, writingSection } from "./messages.js"
import { notificationsSection } from "./notifications.js"
import { passwordSection } from "./password.js"
import { profileSection } from "./profile.js"
import { sessionsSection } from "./sessions.js"

const parts = {
  profile: { drawing: "person", sections: [profileSection, emailSection] },
  notifications: { drawing: "bell", sections: [notificationsSection, alertsSection, devicesSection, digestSection] },
  appearance: { drawing: "eye", sections: [displaySection, languageSection] },
  messages: { drawing: "reply", sections: [writingSection, privacySection] },
  files: { drawing: "folder", sections: [filesSection] },
  calls: { drawing: "phone", sections: [callDevicesSection] },
  security: { drawing: "lock", sections: [passwordSection, secondFactorSection, identitiesSection, sessionsSection] },
  integrations: { drawing: "bolt", sections: [botsSection], isForMembers: true },
  "connected-apps": { drawing: "link", sections: [connectedAppsSection], isForMembers: true },
}

/** Mails and push notifications link to `#/settings`. A phone shows only the list of parts there. */
const defaultPart = "notifications"

/** Adds no step to the history, so that the system's back gesture does not return to the part. */
const toOverview = () => (history.state?.cameFrom === "#/settings" ? history.back() : replaceWith("settings"))

export function settingsPage() {
  const names = Object.keys(parts).filter((name) => !parts[name].isForMembers || me.role !== "guest")
  const here = route.part || defaultPart
  if (!names.includes(here)) return null
  const hadFocus = Boolean(document.activeElement.closest(".settings-nav"))
  const link = (name) =>
    element(
      "a",
      { href: `#/settings/${name}`, "aria-current": name === here && "page", autofocus: hadFocus && name === here },
      icon(parts[name].drawing),
      phrases.settingsParts[name],
      icon("forward"),
    )
  const isOffered = (name) => name !== "connected-apps" || name === here || permissions().can_connect_apps
  const links = names.filter(isOffered).map(link)
  const nav = element("nav.settings-nav", { "aria-label": phrases.settings }, links)
  awaitPermissions().then(() => links.at(-1).after(...names.filter(isOffered).slice(links.length).map(link)))
  const made = element(
    route.part ? "main.plain.settings-page" : "main.plain.settings-page.overview",
    { "aria-label": phrases.settings },
    element(
      "header.head",
      {},
      route.part ? iconButton("back", phrases.back, toOverview, { class: "icon-button back" }) : backButton(),
      element("h1", {}, phrases.settings),
    ),
    element(
      "div.settings-body",
      {},
      nav,
      element("div.column", {}, element("div.settings-part", {}, parts[here].sections.map((section) => section()))),
    ),
  )
  return takeWholeWindow(made, nav)
}
