// Makes a picture as small as an emoji needs.

import { element } from "../widgets/element.js"

const side = 128 // Pixels, for screens that show two or three for one.
const bytesMax = 512 * 1024
const mayMove = ["image/gif", "image/webp"]

/** `{file, canvas}`: what is uploaded, and how it looks. Rejects what the browser can not show. */
export async function emojiPicture(file) {
  const picture = await createImageBitmap(file)
  const scale = Math.min(1, side / Math.max(picture.width, picture.height))
  const canvas = element("canvas", {
    width: Math.max(1, Math.round(picture.width * scale)),
    height: Math.max(1, Math.round(picture.height * scale)),
  })
  const context = canvas.getContext("2d")
  context.imageSmoothingQuality = "high"
  context.drawImage(picture, 0, 0, canvas.width, canvas.height)
  // The canvas has the first picture of a film only.
  if (mayMove.includes(file.type) && file.size <= bytesMax) return { file, canvas }
  const bytes = await new Promise((resolve) => canvas.toBlob(resolve, "image/png"))
  return { file: new File([bytes], "emoji.png", { type: bytes.type }), canvas }
}
