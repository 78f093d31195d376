// Says which app speaks, and why a request to it failed.

import { phrases } from "../../all-phrases.js"
import { botRefusal } from "../../state/apps.js"
import { people } from "../../state/people.js"
import { avatar } from "../people/avatar.js"
import { element } from "../widgets/element.js"
import { signed } from "../people/signed.js"

/** An app chooses its titles, so this line shows its account, which it cannot fake. */
export function appByline(botId) {
  const bot = people.get(botId)
  return element(
    "p.app-byline",
    {},
    avatar(botId),
    signed({ ...bot, is_bot: true }),
    element("bdi", {}, `@${bot.username}`),
  )
}

export function explain(problem, botId) {
  return problem.code === "not_found" ? phrases.blocks.gone : botRefusal(problem, botId)
}
