// A channel's members with their presence. Finds and adds people, removes members, and changes their roles.

import { ifRouteIsUnknown } from "../log/older-nodes.js"
import { me, people } from "../log/people.js"
import { get, put, remove } from "../log/rest.js"
import { isModerator, managesChannel } from "../log/rights.js"
import { phrases } from "../all-phrases.js"
import { attempt } from "./actions.js"
import { notLoaded } from "./admin/paged-list.js"
import { select } from "./admin/select.js"
import { isComposing } from "./composing.js"
import { confirm } from "./confirm.js"
import { openDialog } from "./dialog.js"
import { element } from "./element.js"
import { followPresence, personLink } from "./person-facts.js"
import { isTouch } from "./writing.js"

const rowsPerStep = 100
const listedMembersMax = 1_000 // In a larger channel, a search asks for each person that it finds.
const olderNodeMembersMax = 5_000 // An older node can only list them.
const typingPause = 150
const roles = { member: phrases.member, owner: phrases.owner }
const { compare } = new Intl.Collator()

/** The roles of a channel's members by user id, loaded page by page. */
class Roster {
  roles = new Map()
  isComplete = false
  #cursor = null
  #lookups = new Map() // user id → the promise of its request

  constructor(channel) {
    this.path = `/v1/channels/${channel.id}/members`
  }

  async load(count) {
    while (!this.isComplete && this.roles.size < count) {
      const { items, next_cursor } = await get(this.path, { limit: 200, ...(this.#cursor && { cursor: this.#cursor }) })
      for (const { user_id, role } of items) this.roles.set(user_id, role)
      this.#cursor = next_cursor
      this.isComplete = !next_cursor
    }
  }

  /** Adds those of these people who are members. */
  async lookUp(ids) {
    if (this.isComplete) return
    const request = (id) =>
      get(`${this.path}/${id}`).then(({ role }) => this.roles.set(id, role), (problem) => {
        if (problem.code === "not_found") return
        this.#lookups.delete(id)
        throw problem
      })
    for (const id of ids) if (!this.roles.has(id) && !this.#lookups.has(id)) this.#lookups.set(id, request(id))
    await Promise.all(ids.map((id) => this.#lookups.get(id)))
  }
}

export function openMembers(channel) {
  const roster = new Roster(channel)
  const mayAdd = !channel.isDirect && !channel.archived_at && me.role !== "guest"
  const list = element("ul.people")
  const more = element("button.secondary", { type: "button", hidden: true, onclick: showMore }, phrases.showMore)
  const label = mayAdd ? phrases.findOrAddPeople : phrases.findPeople
  const search = element("input", {
    type: "search",
    name: "person",
    "aria-label": label,
    placeholder: label,
    autocomplete: "off",
    autofocus: !isTouch(),
    oninput() {
      clearTimeout(timer)
      timer = setTimeout(draw, typingPause)
    },
    async onkeydown(event) {
      if (event.key !== "Enter" || isComposing(event) || !search.value.trim()) return
      clearTimeout(timer)
      const typed = search.value
      await draw()
      const candidates = list.querySelectorAll("button.add")
      if (search.value === typed && list.childElementCount === 1) candidates[0]?.click()
      else if (search.value === typed) candidates[0]?.focus()
    },
  })
  let mayManage = null
  let shownCount = rowsPerStep
  let timer = null
  let turn = 0

  async function draw() {
    const asked = (turn += 1)
    const query = search.value.trim().replace(/^@/, "")
    const ids = await attempt(query ? matches(query) : firstMembers())
    if (asked !== turn) return
    more.hidden = !ids || Boolean(query) || (roster.isComplete && shownCount >= roster.roles.size)
    if (!ids) return list.replaceChildren(notLoaded(draw))
    list.replaceChildren(...ids.map((id) => (roster.roles.has(id) ? memberRow(id) : candidateRow(id))))
    if (!ids.length) list.append(element("li.quiet", {}, phrases.nobodyFound))
  }

  async function load(count) {
    await roster.load(count)
    const role = roster.roles.get(me.id)
    if (channel.isDirect || channel.archived_at) mayManage = false
    else mayManage ??= role && !isModerator() ? role === "owner" : await managesChannel(channel)
  }

  /** The server lists members by id, so each step is sorted by name on its own and earlier rows stay in place. */
  async function firstMembers() {
    await load(shownCount + 1)
    const ids = [...roster.roles.keys()].slice(0, shownCount)
    await people.know(ids)
    const sorted = []
    while (ids.length) {
      sorted.push(...ids.splice(0, rowsPerStep).sort((one, other) => compare(people.name(one), people.name(other))))
    }
    return sorted
  }

  async function matches(query) {
    const listed = channel.member_count > listedMembersMax ? 1 : listedMembersMax
    const [found] = await Promise.all([people.search(query), load(listed)])
    const ids = found.map(({ id }) => id)
    await roster.lookUp(ids).catch(ifRouteIsUnknown(() => roster.load(olderNodeMembersMax)))
    return ids.filter((id) => mayAdd || roster.roles.has(id))
  }

  async function showMore() {
    const first = list.childElementCount
    shownCount += rowsPerStep
    await draw()
    list.children[first]?.querySelector("a").focus()
  }

  /** Without a role, an existing member keeps theirs. */
  async function save(id, role) {
    const member = await attempt(put(`${roster.path}/${id}`, { role }))
    if (member) roster.roles.set(id, member.role)
    return member
  }

  function memberRow(id) {
    const name = people.name(id)
    const link = personLink(id)
    if (!mayManage || id === me.id) {
      return element("li", {}, link, roster.roles.get(id) === "owner" && element("span.quiet", {}, phrases.owner))
    }
    const onchange = async ({ target }) => {
      await save(id, target.value)
      target.value = roster.roles.get(id)
    }
    const act = async () => {
      await remove(`${roster.path}/${id}`)
      roster.roles.delete(id)
      draw()
    }
    const text = phrases.removeFrom(name, channel.sign)
    const ask = () => confirm({ title: phrases.removeNamed(name), text, verb: phrases.remove, act })
    return element(
      "li",
      {},
      link,
      select(roles, roster.roles.get(id), { "aria-label": phrases.roleOf(name), onchange }),
      element("button.link", { type: "button", "aria-label": phrases.removeNamed(name), onclick: ask }, phrases.remove),
    )
  }

  function candidateRow(id) {
    const add = async () => {
      const text = search.value
      search.select() // The next name replaces this one.
      search.focus()
      if (!(await save(id))) return
      if (search.value === text) search.value = ""
      draw()
    }
    const properties = { type: "button", onclick: add, "aria-label": phrases.addPerson(people.name(id)) }
    return element("li", {}, personLink(id), element("button.secondary.add", properties, phrases.add))
  }

  followPresence(list)
  openDialog(phrases.membersOf(channel.sign), () => element("div.fields", {}, search, list, more), {
    className: "members",
  })
  draw()
}
