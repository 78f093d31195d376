// Deletes files one by one. Their message stays.

import { managesChannel } from "../../state/rights.js"
import { remove } from "../../state/rest.js"
import { phrases } from "../../all-phrases.js"
import { confirm } from "../widgets/confirm.js"
import { element, named } from "../widgets/element.js"

export const remainingFiles = ({ files = [] }) => files.filter(({ deleted }) => !deleted)

/** Resolves with whether the user may delete the files that others posted in the channel. */
export const managesFiles = async (channel) => !channel.isDirect && await managesChannel(channel).catch(() => false)

/** A file that is gone already needs no error, for example on a second attempt. */
const deleteFile = (id) =>
  remove(`/v1/files/${id}`).catch((problem) => problem.code === "not_found" || Promise.reject(problem))

/** Resolves with true if the file was deleted. */
export const confirmFileDeletion = (file) =>
  confirm({
    title: phrases.deleteFileQuestion,
    text: phrases.deleteFileAbout,
    content: element("p.file-to-delete", {}, element("strong", {}, named(file.name))),
    verb: phrases.deleteVerb,
    act: () => deleteFile(file.id),
  })

export function chooseFilesToDelete(message) {
  const files = remainingFiles(message)
  if (files.length === 1) return confirmFileDeletion(files[0])
  const boxes = files.map(({ id }) => element("input", { type: "checkbox", value: id }))
  const choices = files.map(({ name }, index) => element("label.check.file-to-delete", {}, boxes[index], named(name)))
  return confirm({
    title: phrases.deleteFiles(files.length),
    text: phrases.deleteFilesAbout,
    content: element("div.stack", {}, choices),
    verb: phrases.deleteVerb,
    async act() {
      const chosen = boxes.filter(({ checked }) => checked)
      if (chosen.length === 0) throw new Error(phrases.selectAFile)
      for (const { value } of chosen) await deleteFile(value)
    },
  })
}
