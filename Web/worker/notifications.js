// @ts-check
// The part of the service worker that shows pushes, and follows a click on a notification.
// Every push shows one, because iOS ends a subscription whose pushes show nothing. One that was dismissed returns, silently.
// The worker has no token: if the browser replaces the subscription while Roost is closed, push pauses until the next start.

// What the page reads: see state/push.js.
const announcedCache = "roost-announced"
const repliesCache = "roost-replies"

addEventListener("message", (event) => {
  if (event.data.type === "abilities") event.ports[0].postMessage({ notifications: true })
  if (event.data.type === "sharing") event.waitUntil(inTurn(hideFailedReplies))
  if (event.data.type === "announced") event.waitUntil(inTurn(() => noteAnnounced(event.data.keys, event.data.summary)))
})

addEventListener("push", (event) => event.waitUntil(inTurn(() => showPush(event.data))))
addEventListener("notificationclick", (event) => event.waitUntil(followClick(event)))
addEventListener("pushsubscriptionchange", (event) => event.waitUntil(resubscribe(event)))

/**
 * A push service keeps a push for a day. The extra minute is for a device whose clock is ahead.
 * @param {string} until
 */
const stillRings = (until) => Date.now() < Date.parse(until) + 60_000

let turn = Promise.resolve()

/**
 * Pushes that waited for the device arrive together, and each one looks at what is shown.
 * @param {() => Promise<any>} work
 */
function inTurn(work) {
  const done = turn.then(work)
  turn = done.catch(() => {}) // The caller gets the failure.
  return done
}

const summaryTag = "roost-inbox"
const announcedMax = 300
const ownPhrases = async () => summaries[await keptLanguage().catch(() => "en")]

/** See state/sharing.js. */
async function isSharing() {
  const { held = [] } = await navigator.locks?.query() ?? {}
  return held.some((lock) => lock.name === "roost.sharing" && lock.mode === "exclusive")
}

/**
 * @param {string[]} keys
 * @param {string} [summary]
 */
async function noteAnnounced(keys, summary) {
  const cache = await caches.open(announcedCache)
  await Promise.all(keys.map((key) => cache.put(new URL(key, home), new Response(summary ?? ""))))
  await Promise.all((await cache.keys()).slice(0, -announcedMax).map((key) => cache.delete(key)))
}

/**
 * Null for a notification that is new on this device, and otherwise the text of the summary that stood for it, or "".
 * @param {string} key
 */
const announcedAs = (key) =>
  caches.match(new URL(key, home), { cacheName: announcedCache }).then((note) => note?.text() ?? null, () => null)

/**
 * @param {string | undefined} title
 * @param {ShownOptions} options
 */
async function show(title, options) {
  // A browser without `renotify` may stack the notifications of one tag, as iOS does.
  if (!("renotify" in Notification.prototype)) await closeTagged(options.tag)
  const pictures = { icon: new URL("icon-192.png", files).href, badge: new URL("icon-badge.png", files).href }
  await registration.showNotification(title || "Roost", { ...options, ...pictures })
}

/** @param {string | undefined} tag */
async function closeTagged(tag) {
  for (const each of await registration.getNotifications({ tag })) each.close()
}

/**
 * Every push shows a notification, even with a window open or an unreadable payload. Otherwise iOS ends the subscription.
 * @param {PushMessageData | null} data
 */
async function showPush(data) {
  const payload = payloadOf(data)
  const { id, type, message_id, unread } = payload
  const phrases = await ownPhrases()
  const isHeld = await isSharing()
  const key = id && !["test", "signed_out"].includes(type) && `announced/${id}/${message_id ?? ""}`
  const summary = key ? await announcedAs(key) : null
  const inbox = { tag: summaryTag, silent: true }
  if (type === "signed_out") await show("Roost", { tag: "roost-signed_out", body: phrases.signed_out })
  else if (type === "call") await showCall(payload, phrases, isHeld)
  else if (isHeld && type !== "test") {
    await show("Roost", { ...inbox, body: phrases.message, data: { url: "#/inbox", isHeld } })
  } else if (summary) await show("Roost", { ...inbox, body: summary, data: { url: "#/inbox" } })
  else await showEntry(payload, phrases, summary !== null)
  // What was held back is for the page to announce. Without storage, the page may repeat this one.
  if (key && !isHeld && summary === null) await noteAnnounced([key]).catch(() => {})
  if (Number.isInteger(unread)) await setBadge(unread)
}

/**
 * Browsers refuse it unless the app is installed. They do not tell the number, so it is noted for `lowerBadge`.
 * @param {number} unread
 */
const setBadge = (unread) =>
  Promise.allSettled([navigator.setAppBadge?.(unread), noteAnnounced(["badge"], `${unread}`)])

/** An open window sets the server's count. */
async function lowerBadge() {
  const unread = Number(await announcedAs("badge"))
  if (unread > 0 && !(await appWindows()).length) await setBadge(unread - 1)
}

/**
 * @param {Payload} payload
 * @param {Phrases} phrases
 * @param {boolean} isRepeat
 */
const showEntry = ({ id, type, title, body, url, ticket }, phrases, isRepeat) =>
  show(title, {
    body: body ?? phrases[type] ?? phrases.message,
    // The page uses the same tag, so a repeat or the page's own notification is replaced.
    tag: `roost-${id}`,
    renotify: type === "test",
    ...isRepeat && { silent: true },
    // With the text action first, Chromium on Linux reports the other button as `reply`.
    ...ticket && {
      actions: [{ action: "read", title: phrases.read }, { action: "reply", type: "text", title: phrases.reply }],
    },
    data: { url, ticket },
  })

/**
 * @param {Payload} payload
 * @param {Phrases} phrases
 * @param {boolean} isHeld
 */
async function showCall({ id, title, body, url, until, ring_ended: ringEnd }, phrases, isHeld) {
  const isOver = !stillRings(until)
  const tag = `roost-${id}`
  const wasShown = ringEnd && (await registration.getNotifications({ tag })).length > 0
  await show(isHeld ? "" : title, {
    body: isOver ? phrases[`${ringEnd}_call`] ?? phrases.missed_call : (isHeld ? null : body) ?? phrases.call,
    tag,
    ...ringEnd && { silent: true },
    ...!isOver && { requireInteraction: true, vibrate: [400, 200, 400, 200, 400] },
    data: { url, isHeld },
  })
  // The person answered or declined on this device, and needs no word of it.
  if (ringEnd === "handled" && !wasShown) await closeTagged(tag)
}

/** @param {PushMessageData | null} data */
function payloadOf(data) {
  try {
    return data?.json() ?? {}
  } catch {
    return {}
  }
}

/** @param {NotificationEvent & { reply?: string }} event */
async function followClick({ notification, action, reply }) {
  const { title, tag, body } = notification
  const data = notification.data ?? {}
  notification.close() // Until then Android shows a spinner.
  // A typed reply can come with an empty `action`.
  if (reply?.trim() && data.ticket) return sendReply(title, data, { text: reply, client_id: crypto.randomUUID() })
  if (action === "retry") return sendReply(data.title, data, data.reply)
  if (action === "read") return markAsRead(title, tag, body, data)
  if (data.reply) {
    const handed = new Response(JSON.stringify({ ...data.reply, url: data.url }))
    await (await caches.open(repliesCache)).put(new URL(`reply/${data.reply.client_id}`, home), handed)
  }
  await openWindow(data.url)
}

/**
 * Resolves with the status, or 0 without a response. Both routes can be repeated.
 * @param {"reply" | "read"} route
 * @param {object} fields
 */
async function postWithTicket(route, fields) {
  const options = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(fields) }
  let status = 0
  for (const silenceMax of [10_000, 20_000]) {
    const address = new URL(`v1/push/${route}`, home)
    status = (await download(address, { ...options, priority: "auto", redirect: "error" }, silenceMax).catch(() =>
      null
    ))?.status ?? 0
    if (!mayPass(status)) break
    await sleep(silenceMax / 20)
  }
  return status
}

/** @param {number} status */
const mayPass = (status) => status === 0 || status === 429 || status >= 500
/** @param {number} status */
const isSuccess = (status) => status >= 200 && status < 300

/**
 * @param {string} title
 * @param {EntryData} data
 * @param {Reply} reply
 */
async function sendReply(title, { url, ticket }, reply) {
  const status = await postWithTicket("reply", { ticket, ...reply })
  if (isSuccess(status)) return inTurn(lowerBadge)
  const data = { url, ticket, reply, title, mayRetry: mayPass(status) }
  await inTurn(async () => showFailedReply(data, await isSharing()))
}

/**
 * @param {EntryData & { reply: Reply, mayRetry: boolean }} data
 * @param {boolean} isHeld
 * @param {ShownOptions} [options]
 */
async function showFailedReply(data, isHeld, options) {
  const phrases = await ownPhrases()
  await show(isHeld ? phrases.reply_failed : [phrases.reply_failed, data.title].join(" · "), {
    body: isHeld ? "" : data.reply.text,
    tag: `roost-reply-${data.reply.client_id}`,
    requireInteraction: true,
    actions: data.mayRetry ? [{ action: "retry", title: phrases.retry }] : [],
    data,
    ...options,
  })
}

/** When screen sharing begins, the page closes the other notifications. These hold the only copy of their text. */
async function hideFailedReplies() {
  for (const { data, body } of await registration.getNotifications()) {
    if (data?.reply && body) await showFailedReply(data, true, { silent: true })
  }
}

/**
 * After a failure the notification returns, so that it does not pass for read.
 * @param {string} title
 * @param {string} tag
 * @param {string} body
 * @param {EntryData} data
 */
async function markAsRead(title, tag, body, data) {
  const status = await postWithTicket("read", { ticket: data.ticket })
  if (isSuccess(status)) return inTurn(lowerBadge)
  const [phrases, isHeld] = await Promise.all([ownPhrases(), isSharing()])
  await show(isHeld ? phrases.read_failed : [phrases.read_failed, data.title ?? title].join(" · "), {
    body: isHeld ? "" : body,
    tag,
    silent: true,
    actions: mayPass(status) ? [{ action: "read", title: phrases.retry }] : [],
    data: { title, ...data },
  })
}

/**
 * Only the fragment of the URL counts: this browser may use another node than the one that `public_url` names.
 * @param {string} url
 */
async function openWindow(url) {
  const hash = /#.*/.exec(url)?.[0] ?? ""
  const [latest] = await appWindows() // The most recently focused comes first.
  if (!latest) return clients.openWindow(home.href + hash)
  latest.postMessage({ type: "open", hash })
  await latest.focus()
}

/**
 * The worker has no token. An open window posts the new subscription, or else the next start does.
 * @param {PushSubscriptionChangeEvent} event
 */
async function resubscribe({ oldSubscription, newSubscription }) {
  try {
    if (!newSubscription && oldSubscription) await registration.pushManager.subscribe(oldSubscription.options)
  } finally {
    for (const each of await appWindows()) each.postMessage({ type: "subscription" })
  }
}
