// @ts-check
// A node sends this in place of a module that only another version of the client has. It runs in a tab that was opened before
// an upgrade, so it can import nothing. Drafts and pending messages survive the reload.

const key = "roost.reloadedAt"
// Behind a load balancer, a reload may bring the old version again while nodes are upgraded.
const reloadInterval = 60_000
const unloadTimeout = 5_000

const isRepeated = Math.abs(Date.now() - Number(sessionStorage.getItem(key))) < reloadInterval
// A dialog may hold input that is stored nowhere.
if (!isRepeated && !document.querySelector("dialog[open] form")) {
  sessionStorage.setItem(key, String(Date.now()))
  location.reload()
  // The user can refuse the reload while a file is uploading.
  await new Promise((resolve) => setTimeout(resolve, unloadTimeout))
}
throw new Error("This tab is older than the node. Reload it.")
