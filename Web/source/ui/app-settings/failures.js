// Why a request to an app failed, in the user's language.

import { phrases } from "../../all-phrases.js"

const texts = phrases.appSettings.failures

// The delivery log stores a failure as English text without a code. A test compares these patterns with the server's texts.
const sentences = [
  [/^The app did not acknowledge/, () => texts.notAcknowledged],
  [/^No response within/, () => texts.timeout],
  [/^The app has no Socket Mode connection/, () => texts.notConnected],
  [/^The app has too many unanswered/, () => texts.busy],
  [/^(\S+) refused the connection/, texts.refused],
  [/^Host (\S+) not found/, texts.unknownHost],
  [/^(\S+) closed the connection/, texts.closed],
  [/^The connection to (\S+) failed/, texts.unreachable],
  [/^(\S+) is unreachable/, texts.unreachable],
]

/** Undefined for an attempt that succeeded. An error without a translation keeps the node's words. */
export function failureOf({ status, error }) {
  if (status >= 200 && status < 300) return undefined
  if (status === 401 || status === 403) return texts.signature(status)
  if (status) return status === 404 ? texts.noListener : texts.status(status)
  for (const [pattern, sentence] of sentences) {
    const match = pattern.exec(error)
    if (match) return sentence(...match.slice(1))
  }
  return error
}
