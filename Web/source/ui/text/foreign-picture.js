// A picture on another site. A node fetches it, so the site learns nothing of who reads here.

import { pictureBehind } from "../../state/links.js"
import { signedURLHere } from "../../state/nodes.js"
import { element } from "../widgets/element.js"

/** Empty until the node has the picture. Shows `fallback` if there is none. */
export function foreignPicture(url, { alt = "", className = "", fallback = null } = {}) {
  const place = element("span.foreign-picture")
  if (className) place.className += ` ${className}`
  const fail = () => place.replaceChildren(fallback ?? "")
  const show = ({ page }) => (page ? place.append(fetchedPicture(page, alt, fail)) : fail())
  const known = /^https?:\/\//i.test(url) ? pictureBehind(url) : { page: null }
  if (known.coming) known.coming.then(show, fail)
  else show(known)
  return place
}

/** The `img` for a response with `image_url`. */
export function fetchedPicture({ image_url, image_width, image_height }, alt, fail) {
  const src = signedURLHere(image_url)
  const picture = element("img", { alt, width: image_width, height: image_height, loading: "lazy", src })
  picture.addEventListener("error", fail)
  return picture
}
