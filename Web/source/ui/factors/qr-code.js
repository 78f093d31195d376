// Draws a QR code that the server has encoded.

const namespace = "http://www.w3.org/2000/svg"
const quietZone = 4

/** `rows` are strings with "1" for a dark module. */
export function qrCode(rows, label) {
  const size = rows.length + 2 * quietZone
  const runs = rows.flatMap((row, y) =>
    [...row.matchAll(/1+/g)].map(({ 0: run, index: x }) => `M${x} ${y}h${run.length}v1H${x}z`)
  )
  const path = document.createElementNS(namespace, "path")
  path.setAttribute("d", runs.join(""))
  const image = document.createElementNS(namespace, "svg")
  const attributes = { class: "qr-code", role: "img", viewBox: `${-quietZone} ${-quietZone} ${size} ${size}` }
  for (const [name, value] of Object.entries(attributes)) image.setAttribute(name, value)
  image.setAttribute("aria-label", label)
  image.append(path)
  return image
}
