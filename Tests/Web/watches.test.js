import assert from "node:assert/strict"
import { joinWatches, watches } from "../../Web/source/state/watches.js"

Deno.test("a watch replaces only that of its own tab", () => {
  watches.clear()
  joinWatches("", { user_ids: ["ada"], channel_ids: ["one"] })
  joinWatches("other", { user_ids: ["ben"], channel_ids: ["two"] })
  assert.deepEqual(joinWatches("other", { user_ids: ["kim", "ada"], channel_ids: ["three"], profiles: true }), {
    user_ids: ["kim", "ada"],
    channel_ids: ["three", "one"],
    profiles: true,
  })
})

Deno.test("a tab that names no channels gets the typing of all", () => {
  watches.clear()
  joinWatches("old", { user_ids: [] })
  assert.equal(joinWatches("", { user_ids: [], channel_ids: ["one"] }).channel_ids, undefined)
})

Deno.test("at the limit the newest watch counts", () => {
  watches.clear()
  joinWatches("", { user_ids: [] })
  joinWatches("other", { user_ids: Array.from({ length: 1000 }, (_, number) => `user ${number}`) })
  const { user_ids } = joinWatches("", { user_ids: ["ada"] })
  assert.deepEqual([user_ids[0], user_ids.length], ["ada", 1000])
})
