/** Limits of routes, and of the proxies that serve them. */
export const routes = {
  /** Routes in the whole cluster. Every proxy has all of them, and their certificates, in memory. */
  routes_max: 5_000,
  /** Networks whose X-Forwarded-For the proxies pass on. Large providers publish a few hundred. */
  trusted_networks_max: 1_000,
  /** Milliseconds that a task may work on its open requests, WebSockets included, before it is told to stop. */
  route_drain_ms: 30_000,
} as const;
