// The shortcuts that apps offer in the composer and in a message's menu.

import { phrases } from "../../all-phrases.js"
import { apps, clientId } from "../../state/apps.js"
import { people } from "../../state/people.js"
import { post } from "../../state/rest.js"
import { element, named } from "../widgets/element.js"
import { say } from "../widgets/notice.js"
import { openMenu } from "../widgets/popover.js"
import { go } from "../shell/route.js"
import { explain } from "./app-voice.js"

/** The composer's menu: global shortcuts and home tabs. */
export function openAppsMenu(button) {
  const homes = apps.items.filter(({ home }) => home)
    .map(({ bot_id }) => ({ text: label(phrases.appHome, bot_id), act: () => go(`apps/${bot_id}`) }))
  openMenu(button, phrases.apps, [...shortcutItems("global"), ...homes])
}

/** Menu items for the shortcuts of one type. */
export const shortcutItems = (type, message) =>
  apps.items.flatMap(({ bot_id, shortcuts }) =>
    shortcuts.filter((shortcut) => shortcut.type === type).map(({ callback_id, name, description }) => ({
      text: label(name, bot_id, description),
      act: () =>
        post(`/v1/bots/${bot_id}/shortcuts`, { callback_id, message_id: message?.id, client_id: clientId })
          .catch((problem) => say(explain(problem, bot_id), { isRefusal: true })),
    }))
  )

/** The app's name keeps a shortcut from passing for one of Roost's own items. */
const label = (name, botId, description) =>
  element(
    "span.app-item",
    { title: description || null },
    named(name),
    " ",
    element("bdi.quiet", {}, people.name(botId)),
  )
