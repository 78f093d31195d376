// During a rolling upgrade, a proxy or a failover can bring this client to a node that lacks its newer routes.

/** For `catch`: uses `fallback()` if the node does not know the route. */
export const ifRouteIsUnknown = (fallback) => (problem) => {
  if (!["not_found", "method_not_allowed"].includes(problem.code)) throw problem
  return fallback()
}
