// @ts-check
// Reads what a person typed as the address of a web page.

/**
 * Null unless it has a valid host. Without a scheme, the host needs a dot or a port, so that a word is no address.
 * @param {string} typed
 */
export function webAddress(typed) {
  const text = typed.trim()
  const hasScheme = /^[a-z][a-z+.-]*:(?!\d)/i.test(text)
  if (!hasScheme && !/^[^/?#]+[.:][^/?#]/.test(text)) return null
  const url = URL.parse(hasScheme ? text : `https://${text}`)
  if (!url || !/^https?:$/.test(url.protocol) || url.username || url.password) return null
  // Chromium escapes a space in a host instead of refusing it.
  return /^(\[.+\]|[\w-]+(\.[\w-]+)*\.?)$/.test(url.hostname) ? url : null
}
