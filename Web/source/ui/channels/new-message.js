// Starts a conversation with one person or several.

import { phrases } from "../../all-phrases.js"
import { openConversation } from "./conversations.js"
import { openDialog } from "../widgets/dialog.js"
import { element } from "../widgets/element.js"
import { form } from "../widgets/form.js"
import { PeoplePicker } from "../people/people-picker.js"
import { typeAhead } from "../widgets/type-ahead.js"

const othersMax = 8

export function openNewMessage() {
  if (document.querySelector("dialog.new-message[open]")) return // A second click while this module was loading.
  const picker = new PeoplePicker({ label: phrases.recipients, max: othersMax, suggests: true, autofocus: true })
  openDialog(phrases.newMessage, (close) => {
    const start = async () => {
      const userIds = await picker.values()
      if (!userIds.length) throw new Error(phrases.chooseSomeone)
      await openConversation(userIds)
      close()
    }
    const button = element("button.primary", {}, phrases.startConversation)
    return form(picker.element, element("div.buttons.together", {}, button), () => typeAhead(start()))
  }, { className: "new-message" })
}
