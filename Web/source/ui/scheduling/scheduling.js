// The dialogs that set a time: for a message that is sent later, and for a reminder.

import { drafts } from "../../state/drafts.js"
import { patch, post } from "../../state/rest.js"
import { uploads } from "../../state/uploads.js"
import { phrases } from "../../all-phrases.js"
import { element } from "../widgets/element.js"
import { labelled, openForm } from "../widgets/form-dialog.js"
import { say } from "../widgets/notice.js"
import { fullTime, minuteOf, tomorrowAt } from "../widgets/times.js"
import { writingField } from "../writing/writing.js"

const messageDaysMax = 120
const reminderDaysMax = 5 * 365

/** Takes the uploads that wait in that channel or thread along. */
export function scheduleMessage(channel_id, thread_id, text, onscheduled) {
  const place = thread_id ?? channel_id
  openForm(phrases.sendLater, timeField(messageDaysMax), phrases.schedule, async ({ at }) => {
    const files = uploads.of(place)
    if (files.some(({ problem }) => problem)) throw new Error(phrases.fileFailed)
    if (files.some(({ file }) => !file)) throw new Error(phrases.stillUploading)
    const file_ids = files.map(({ file }) => file.id)
    const also_in_channel = drafts.isAlsoInChannel(place) || undefined
    await post("/v1/scheduled", { channel_id, thread_id, also_in_channel, text, file_ids, send_at: new Date(at) })
    uploads.take(place)
    onscheduled()
    say(phrases.scheduledFor(fullTime(at)))
  })
}

export function changeScheduled({ id, text, send_at }, onchanged) {
  const writing = writingField({ label: phrases.message, text, onsend: () => writing.field.form.requestSubmit() })
  writing.field.required = Boolean(text)
  const fields = [timeField(messageDaysMax, send_at), labelled(phrases.message, writing.element)]
  openForm(phrases.sendLater, fields, phrases.save, async ({ at }) => {
    writing.requireClearNames()
    await patch(`/v1/scheduled/${id}`, { text: writing.finish() || undefined, send_at: new Date(at) })
    onchanged()
  })
}

/** Of a message, or without one of a note. */
export function newReminder(message, onmade) {
  const note = element("input", { name: "text", required: !message, maxlength: 250, dir: "auto", autofocus: !message })
  const fields = [labelled(phrases.note, note), timeField(reminderDaysMax)]
  openForm(phrases.newReminder, fields, phrases.save, async ({ text, at }) => {
    await post("/v1/reminders", { message_id: message?.id, text: text || undefined, at: new Date(at) })
    onmade?.()
    say(phrases.reminderSet)
  })
}

function timeField(daysMax, time = tomorrowAt(9)) {
  const range = { min: minuteOf(Date.now() + 60_000), max: minuteOf(Date.now() + daysMax * 86_400_000) }
  const input = { type: "datetime-local", name: "at", value: minuteOf(time), required: true, autofocus: true }
  return labelled(phrases.when, element("input", { ...input, ...range }))
}
