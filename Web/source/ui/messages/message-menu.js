// The menu of a message, and the dialogs for deleting and reporting it. It offers only what the user may do.

import { apps } from "../../state/apps.js"
import { channels } from "../../state/channel.js"
import { me, people } from "../../state/people.js"
import { markUnread } from "../../state/reading.js"
import { post, remove } from "../../state/rest.js"
import { isModerator, managesChannel } from "../../state/rights.js"
import { ask } from "../../state/socket.js"
import { phrases } from "../../all-phrases.js"
import { attempt, copy, copyLink, followThread, remind, togglePin } from "./actions.js"
import { faceOf } from "../people/avatar.js"
import { shortcutItems } from "../blocks/shortcuts.js"
import { confirm } from "../widgets/confirm.js"
import { element } from "../widgets/element.js"
import { chooseFilesToDelete, managesFiles, remainingFiles } from "../files/deleting.js"
import { labelled, openForm } from "../widgets/form-dialog.js"
import { newReminder, openEditHistory } from "../shell/later.js"
import { forward, isSaved, quote, toggleSaved } from "./message-actions.js"
import { say } from "../widgets/notice.js"
import { openMenu } from "../widgets/popover.js"
import { plainLine } from "../text/rich-text.js"
import { signed } from "../people/signed.js"
import { fullTime, tomorrowAt } from "../widgets/times.js"

const rightsTimeout = 1_000 // Without a connection the menu opens without what only owners may do.
const reasonMax = 250 // Characters of up to four bytes.

export async function openMessageMenu(button, message, channel) {
  const listed = unlessLate(apps.refresh())
  const rights = await Promise.all([mayDelete(message, channel), mayDeleteFiles(message, channel)])
  await listed
  if (!button.isConnected) return
  const items = itemsFor(message, channel, ...rights).filter(Boolean)
  // The menu often opens above the finger, where a second tap would hit its last item.
  if (matchMedia("(pointer: coarse)").matches) items.push({ text: phrases.cancel, act: () => {} })
  openMenu(button, phrases.more, items)
  const menu = [...document.querySelectorAll(".popover .menu")].at(-1)
  for (const [index, { key }] of items.entries()) {
    if (key) menu.children[index].setAttribute("aria-keyshortcuts", key)
  }
  menu.addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return
    const index = items.findIndex((item) => hasKey(item, event.key))
    if (index < 0) return
    event.preventDefault()
    menu.children[index].click()
  })
}

/** Runs the menu's item for a key, if the message has it. */
export async function actOnKey(key, message, channel) {
  const isDeletable = key === "Delete" && (await mayDelete(message, channel))
  itemsFor(message, channel, isDeletable).find((item) => hasKey(item, key))?.act()
}

const hasKey = (item, key) => item?.key?.toLowerCase() === key.toLowerCase()

function itemsFor(message, channel, isDeletable, areFilesDeletable) {
  const isMember = channels.has(channel.id)
  const mayWrite = isMember && !channel.archived_at
  return [
    mayWrite && { text: phrases.quoteMessage, key: "Q", act: () => quote(message) },
    { text: phrases.forwardVerb, key: "F", act: () => forward(message) },
    {
      text: isSaved(message) ? phrases.removeFromSaved : phrases.saveMessage,
      key: "S",
      act: () => toggleSaved(message),
    },
    isMember && { text: phrases.markMessageUnread, key: "U", act: () => attempt(markUnread(message)) },
    { text: phrases.copyLink, key: "L", act: () => copyLink(message) },
    message.text && { text: phrases.copyMessage, act: () => copy(message.text, phrases.messageCopied) },
    isMember && { text: phrases.followThread, act: () => followThread(message) },
    { text: phrases.remindInAnHour, act: () => remind(message, new Date(Date.now() + 3_600_000)) },
    { text: phrases.remindTomorrow, act: () => remind(message, tomorrowAt(9)) },
    { text: phrases.remindAt, act: () => newReminder(message) },
    message.edited_at && { text: phrases.editHistory, key: "H", act: () => openEditHistory(message) },
    mayWrite && me.role !== "guest" &&
    { text: message.pinned_at ? phrases.unpin : phrases.pin, key: "P", act: () => togglePin(message) },
    ...shortcutItems("message", message),
    message.user_id !== me.id && { text: phrases.report, act: () => openReport(message) },
    areFilesDeletable &&
    {
      text: phrases.deleteFiles(remainingFiles(message).length),
      isGrave: true,
      act: () => chooseFilesToDelete(message),
    },
    isDeletable && { text: phrases.deleteMessage, key: "Delete", isGrave: true, act: () => confirmDeletion(message) },
  ]
}

function mayDelete(message, channel) {
  if (isModerator()) return true
  if (channel.archived_at || !channels.has(channel.id)) return false
  if (message.user_id === me.id) return true
  return !channel.isDirect && unlessLate(managesChannel(channel).catch(() => false))
}

const mayDeleteFiles = (message, channel) =>
  remainingFiles(message).length > 0 && (message.user_id === me.id || unlessLate(managesFiles(channel)))

const unlessLate = (right) => Promise.race([right, new Promise((resolve) => setTimeout(resolve, rightsTimeout, false))])

function confirmDeletion(message) {
  const isMine = message.user_id === me.id
  // Only the moderators' route works in channels that they do not manage.
  const isModerating = isModerator() && !(isMine && channels.has(message.channel_id))
  const fileCount = remainingFiles(message).length
  confirm({
    title: fileCount ? phrases.deleteWithFilesQuestion(fileCount) : phrases.deleteMessageQuestion,
    text: isMine ? phrases.deleteOwnAbout : phrases.deleteOthersAbout,
    content: shown(message),
    verb: phrases.deleteVerb,
    act: () => (isModerating ? remove(`/v1/admin/messages/${message.id}`) : ask("delete", { message_id: message.id })),
  })
}

function openReport(message) {
  const reason = element("textarea", { name: "reason", rows: 3, required: true, maxlength: reasonMax, autofocus: true })
  const fields = [element("p", {}, phrases.reportAbout), shown(message), labelled(phrases.reportReason, reason)]
  openForm(phrases.report, fields, phrases.reportVerb, async ({ reason }) => {
    await post(`/v1/messages/${message.id}/flag`, { reason: reason.trim() })
    say(phrases.reported)
  })
}

function shown(message) {
  const author = people.authorOf(message)
  return element(
    "blockquote.shown-message",
    {},
    element(
      "p.preview-head",
      {},
      faceOf(author),
      element("strong", {}, signed(author)),
      element("time.quiet", { datetime: message.created_at }, fullTime(message.created_at)),
    ),
    element("p.link-about", { dir: "auto" }, plainLine(message)),
  )
}
