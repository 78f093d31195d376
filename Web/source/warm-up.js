// The first use of `Intl` in a browser's process takes tens of milliseconds. The document names this module by itself, so
// that time passes while the others load.

import "./state/store.js" // First, so that the database opens meanwhile.

new Intl.DateTimeFormat(navigator.language, { timeStyle: "short" }).format()
new Intl.NumberFormat(navigator.language).format(0)
