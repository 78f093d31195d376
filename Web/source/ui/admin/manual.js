// @ts-check
// The administrator's manual, which the node has built in: `#/admin/manual?page=backup&section=…`.

import { resolve } from "../../state/manual.js"
import { phrases } from "../../all-phrases.js"
import { manualView } from "../help/manual-view.js"
import { element } from "../widgets/element.js"
import { icon } from "../widgets/icons.js"

/** @param {string} page */
export const manualLink = (page) =>
  element("a.manual-link", { href: `#/admin/manual?page=${page}` }, icon("help"), phrases.adminPages.readManual)

/** @param {Record<string, string>} filters */
export const manualPart = ({ page, section }) =>
  manualView(resolve("admin/README.md", `${page || "README"}.md`), section)
