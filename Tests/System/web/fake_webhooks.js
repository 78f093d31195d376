// Answers for /v1/webhooks/outgoing in the place of the node, with deliveries in every state.
{
  const real = globalThis.fetch
  const hooks = []
  const deliveries = []
  const sent = (globalThis.sent = []) // What the page asked for: [method, path, body].
  const now = () => new Date().toISOString()
  const id = (kind) => `${kind}_${crypto.randomUUID().replaceAll("-", "").slice(0, 26)}`
  const withoutSecret = ({ secret: _, ...hook }) => hook

  const deliver = (state, attempts, response) => ({
    id: id("dlv"),
    type: "message.created",
    channel_id: hooks[0].channel_ids?.[0] ?? "chn_x",
    seq: 1,
    at: now(),
    state,
    next_attempt_at: state === "waiting" ? now() : null,
    attempts: attempts.map(([status, error]) => ({ at: now(), status, error, duration_ms: 35 })),
    response,
  })

  const queue = () => ({
    queued: 4,
    in_flight: 0,
    retrying: 1,
    next_retry_at: now(),
    throttled_until: now(),
    throttle_reason: "rate_limited",
    complete: true,
  })

  const routes = {
    "GET /v1/webhooks/outgoing": ({ query }) => {
      const channel = query.get("channel_id")
      const items = hooks.filter(({ channel_ids }) => !channel || !channel_ids || channel_ids.includes(channel))
      return [200, { items: items.map(withoutSecret), next_cursor: null }]
    },
    "POST /v1/webhooks/outgoing": ({ body, me }) => {
      if (!body.url.startsWith("https:")) return [422, { code: "validation_failed", detail: "url must begin with https:" }]
      const made = { id: id("whk"), enabled: true, disabled_reason: null, created_by: me, created_at: now(), ...body }
      hooks.push({ ...made, secret: "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw" })
      deliveries.push(
        deliver("delivered", [[200, null]], "ok"),
        deliver("waiting", [[503, null]], "<h1>Service Unavailable</h1>"),
        deliver("failed", [[null, "The connection was refused."], [500, null]], ""),
      )
      return [201, hooks.at(-1)]
    },
    "GET /v1/webhooks/outgoing/ID": ({ hook }) => [200, { ...withoutSecret(hook), queue: queue() }],
    "PATCH /v1/webhooks/outgoing/ID": ({ hook, body }) => {
      if ("enabled" in body) hook.disabled_reason = body.enabled ? null : "Paused by hand."
      return [200, withoutSecret(Object.assign(hook, body))]
    },
    "DELETE /v1/webhooks/outgoing/ID": ({ hook }) => (hooks.splice(hooks.indexOf(hook), 1), [204]),
    "POST /v1/webhooks/outgoing/ID/rotate": ({ hook }) => [200, Object.assign(hook, { secret: "whsec_another" })],
    "POST /v1/webhooks/outgoing/ID/ping": () => [200, { status: 200, error: null, duration_ms: 41, response: "pong" }],
    "POST /v1/webhooks/outgoing/ID/redeliver": () => [202, { count: 1 }],
    "GET /v1/webhooks/outgoing/ID/deliveries": ({ query }) => {
      const state = query.get("state")
      return [200, { items: deliveries.filter((each) => !state || each.state === state), next_cursor: null }]
    },
    "GET /v1/webhooks/outgoing/ID/deliveries/ID": ({ delivery }) => {
      const { type, at } = delivery
      return [200, { ...delivery, payload: { type, timestamp: at, data: { message: { text: "Cast off" } } } }]
    },
    "POST /v1/webhooks/outgoing/ID/deliveries/ID/redeliver": ({ delivery }) => [
      202,
      Object.assign(delivery, { state: "waiting" }),
    ],
  }

  globalThis.fetch = async (address, request = {}) => {
    const { pathname: path, searchParams: query } = new URL(address, location.href)
    const { method = "GET" } = request
    const answer = routes[`${method} ${path.replace(/\/(whk|dlv)_\w+/g, "/ID")}`]
    if (!answer) return real(address, request)
    const body = request.body && JSON.parse(request.body)
    const me = await (await real("/v1/users/me", { headers: request.headers })).json()
    if (method !== "GET") sent.push([method, path, body])
    const [status, content] = answer({
      path,
      query,
      body,
      me: me.id,
      hook: hooks.find((hook) => path.includes(hook.id)),
      delivery: deliveries.find((delivery) => path.includes(delivery.id)),
    })
    return new Response(content && JSON.stringify(content), { status })
  }
}
