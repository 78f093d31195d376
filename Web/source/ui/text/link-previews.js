// Cards below a message for the pages that it links to.

import { pageBehind } from "../../state/links.js"
import { element, named } from "../widgets/element.js"
import { fetchedPicture } from "./foreign-picture.js"
import { ownLink } from "./references.js"

const cardsMax = 2
const largest = { width: 400, height: 300 } // Pixels of a linked picture.

/** null where nothing leads out of here. */
export function linkPreviews({ parsed }) {
  const urls = parsed.links.filter(leadsOut).slice(0, cardsMax)
  if (urls.length === 0) return null
  const places = urls.map((url) => {
    const place = element("div.link-place")
    const { page, coming } = pageBehind(url)
    if (page) place.append(card(url, page))
    // A failure to ask costs the card and nothing else; the next row that shows the link asks again.
    coming?.then(({ page }) => page && place.append(card(url, page)), () => {})
    return place
  })
  return element("div.link-previews", {}, places)
}

const leadsOut = (url) =>
  /^https?:/i.test(url) && URL.canParse(url) && new URL(url).origin !== location.origin && !ownLink(url)

function card(url, page) {
  const { title, description, site_name, image_url, is_image } = page
  const link = { href: url, target: "_blank", rel: "noopener noreferrer", dir: "auto" }
  if (is_image) {
    const made = element("a.link-image", link, fetchedPicture(page, title, () => made.remove()))
    const { image_width: width, image_height: height } = page
    made.style.inlineSize = `${Math.round(width * Math.min(1, largest.width / width, largest.height / height))}px`
    return made
  }
  const picture = image_url && fetchedPicture(page, "", () => picture.remove())
  return element(
    "a.link-card.of-page",
    link,
    element("span.quiet", {}, named(site_name)),
    element("strong", {}, title),
    description && element("span.link-about", {}, description),
    picture,
  )
}
