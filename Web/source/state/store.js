// What this browser keeps for one account: a database in IndexedDB that has the account's id in its name, so nobody else's
// page opens it. Where there is none (a private window, a full disk) the page works without.
//
// The document names this module before all others, and it imports none: it reads while the browser still loads them.

const sessionPlace = "roost.session"
const nameOf = (person) => `roost.${person}`
const parts = ["log", "drafts"]

let database = null
let ahead = null // { person, read }: what is being read since the page began

/** What `session.js` keeps. Older pages did not say whose it is. */
export function storedSession() {
  const session = JSON.parse(localStorage.getItem(sessionPlace) ?? "null")
  return session?.user_id ? session : null
}

export const storeSession = (session) => localStorage.setItem(sessionPlace, JSON.stringify(session))
export const forgetSession = () => localStorage.removeItem(sessionPlace)

/** Resolves with all that is kept for this person: a Map for each part. */
export async function openStore(person) {
  const known = ahead
  ahead = null
  if (known?.person === person) return await known.read
  await open(person)
  return await readAll()
}

async function open(person) {
  closeStore()
  database = await new Promise((resolve) => {
    const request = indexedDB.open(nameOf(person))
    request.onupgradeneeded = () => parts.forEach((part) => request.result.createObjectStore(part))
    request.onsuccess = () => resolve(request.result)
    request.onerror = () => resolve(null)
  })
  // Another tab has signed out and deletes it.
  if (database) database.onversionchange = closeStore
}

export function closeStore() {
  database?.close()
  database = null
}

async function readAll() {
  const read = await Promise.all(parts.map(async (part) => [part, await readPart(part)]))
  return Object.fromEntries(read)
}

function readPart(part) {
  if (!database) return new Map()
  const store = database.transaction(part).objectStore(part)
  const keys = store.getAllKeys()
  const values = store.getAll()
  return new Promise((resolve) => {
    // The end of the transaction would take one more round trip to the browser.
    values.onsuccess = () => resolve(new Map(keys.result.map((key, index) => [key, values.result[index]])))
    store.transaction.onabort = () => resolve(new Map())
  })
}

/** Writes `[key, value]` pairs at once, or none of them. A value that is null deletes the key, or a range of keys. */
export function write(part, entries) {
  if (!database) return
  const store = database.transaction(part, "readwrite").objectStore(part)
  for (const [key, value] of entries) value === null ? store.delete(key) : store.put(value, key)
  return ended(store.transaction)
}

export function clear(part) {
  if (!database) return
  return ended(database.transaction(part, "readwrite").objectStore(part).clear().transaction)
}

const ended = (transaction) => new Promise((resolve) => (transaction.oncomplete = transaction.onabort = resolve))

export async function deleteStore(person) {
  await ahead?.read
  ahead = null
  closeStore()
  const request = indexedDB.deleteDatabase(nameOf(person))
  await new Promise((resolve) => (request.onsuccess = request.onerror = request.onblocked = resolve))
}

const person = storedSession()?.user_id
if (person) ahead = { person, read: open(person).then(readAll) }
