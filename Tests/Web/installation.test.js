import assert from "node:assert/strict"
import { settingsText } from "../../Web/source/state/installation.js"

const settings = [{ name: "mail-from", value: "A <a@b.c>" }, { name: "mail-password", value: "p", isSecret: true }]

Deno.test("settings are written in the form that the installation takes", () => {
  for (const kind of ["package", "container", "environment"]) {
    assert.equal(settingsText(kind, settings), "ROOST_MAIL_FROM=A <a@b.c>\nROOST_MAIL_PASSWORD=p")
  }
  assert.deepEqual(JSON.parse(`{${settingsText("file", settings)}}`), {
    "mail-from": "A <a@b.c>",
    "mail-password": "p",
  })
})

Deno.test("a secret is neither an option nor a value in a manifest", () => {
  assert.equal(settingsText("arguments", settings), "ROOST_MAIL_PASSWORD=p roost serve … \\\n  --mail-from 'A <a@b.c>'")
  assert.deepEqual(settingsText("kubernetes", settings).split("\n"), [
    "- name: ROOST_MAIL_FROM",
    '  value: "A <a@b.c>"',
    "- name: ROOST_MAIL_PASSWORD",
    "  valueFrom: {secretKeyRef: {name: SECRET, key: mail-password}}",
  ])
})
