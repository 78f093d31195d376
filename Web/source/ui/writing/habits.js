// @ts-check
// Rewrites what people type from habit into what the server understands. The server's own rules stay as they are, so that
// stored messages and those of bots keep their meaning.

import { lazy } from "../../lazy.js"
import { customEmoji } from "../../state/custom-emoji.js"
import { standardEmoji, withTone } from "../../state/standard-emoji.js"
import { skinTone } from "../emoji/emoji.js"
import { proseOf } from "./full-names.js"
import { isTooLong, markdownLink } from "./text.js"

const linksMax = 50 // The server shows the marks of any others.

// Most endings also end the names of files or fields, as in `setup.py` and `logger.info`. Some make a link only with a path.
const endings = "com|org|net|edu|gov|io|de|fr|nl|eu|ch|jp|cn|br|uk|au|nz"
const pathEndings = "ai|app|at|be|ca|co|dev|es|fm|gg|gl|info|it|ly|me|ms|se|so|tv|us|xyz"
// These end logins, units and images, as in `root@db.internal`, `getty@tty1.service` or `logo@dark.png`.
const noMail =
  /(?!(?:internal|local|localdomain|lan|home|corp|prod|staging|service|socket|timer|target|png|jpe?g|gif|svg|webp)\b)/
    .source
const host = /[A-Za-z\d][a-z\d-]{0,62}\.(?:[a-z\d][a-z\d-]{0,62}\.){0,7}/.source
// Chinese, Japanese and Thai go on without a space, so their letters belong to an address only after one of its marks.
// No sign may match two alternatives, or an unclosed parenthesis would take exponential time.
const inPath =
  /[!#-'+-;=?-Z^_a-z~]|(?![A-Za-z\u0e00-\u0eff\u2e80-\u{10ffff}])[\p{L}\p{M}]|(?<=[/=_#?&+-]|[\u0e00-\u0eff]\.)[\u0e00-\u0eff\u3041-\ud7ff]+(?![\u0e00-\u0eff\u3041-\ud7ff])/u
    .source
const path = `[/?#](?:${inPath}|\\((?:${inPath})*\\)|\\[\\w*\\])*(?<![.,:;!?'_~])`
const link =
  /\[(?:\\.|[^\][\n\\]|\[[^\][\n]*\])*\]\([^\s)]{0,2048}\)|<[^\s<>]*>|(?:[a-z]{2,12}:\/\/|mailto:|[Ww]ww\.)\S*/
const start = /(?<![\w@/\\.:=#$%&+À-ɏ-]|\w['’])/
const kinds = [
  /(@[Ee]veryone)(?![._-]*[\wÀ-ɏ])/.source,
  /:([\w+-]{1,64}):(?![\w:])/.source,
  `([A-Za-z\\d][\\w.'+-]{0,63}@(?!\\dx\\.)${host}${noMail}[a-z]{2,24})(?![\\w@/-]|[.:]\\S*\\w)`,
  `(${host}(?:${endings}|(?:${pathEndings})(?=/))(?::\\d{2,5})?(?![\\wÀ-ɏ@(-]|\\.\\w)(?:${path})?)`,
]
const habit = lazy(() => new RegExp(`${link.source}|${start.source}(?:${kinds.join("|")})`, "gu"))

/**
 * `@everyone` becomes `@channel`, an address a link, and an emoji's name gets the user's skin tone. Code and quotes stay,
 * and so does what the `original` of an edit has. For a bot, addresses and emoji stay too.
 * @type {(text: string, original?: string, isForBot?: boolean) => string}
 */
export function withHabits(text, original = "", isForBot = false) {
  let [written, at, links] = ["", 0, text.match(/:\/\/(?:www\.)?|mailto:|www\./gi)?.length ?? 0]
  for (const { 0: whole, 1: everyone, 2: emoji, 3: mail, 4: address, index } of proseOf(text).matchAll(habit())) {
    if (original.includes(whole) || isForBot && !everyone) continue
    const isLink = (mail || address) && (links += 1) <= linksMax
    const url = mail ? `mailto:${mail}` : `https://${whole[0].toLowerCase()}${whole.slice(1)}`
    const meant = everyone ? "@channel" : emoji ? tonedEmoji(emoji) : isLink && markdownLink(whole, url)
    if (!meant) continue
    written += text.slice(at, index) + meant
    at = index + whole.length
  }
  written += text.slice(at)
  return isTooLong(written) ? text : written
}

/** @param {string} name */
function tonedEmoji(name) {
  const entry = skinTone() > 1 && !customEmoji.get(name) && standardEmoji.entry(standardEmoji.character(name) ?? "")
  return entry && entry.toned && withTone(entry, skinTone())
}
