/** Limits of routes, and of the proxies that serve them. */
export const routes = {
  /** Routes in the whole cluster. Every proxy has all of them, and their certificates, in memory. */
  routes_max: 5_000,
  /** Networks whose X-Forwarded-For the proxies pass on. Large providers publish a few hundred. */
  trusted_networks_max: 1_000,
  /** Networks that one route allows. */
  route_networks_max: 1_000,
  /** Users in one secret. HAProxy tries each hash at every reload. */
  route_users_max: 100,
  /** The cost of bcrypt. HAProxy serves nobody else on a thread while it hashes: about 15 ms at this cost. */
  route_bcrypt_cost_max: 8,
  /** The rounds of SHA-256 and SHA-512 crypt that take about as long. */
  route_crypt_rounds_max: 20_000,
  /** Wrong passwords that one visitor may try in a minute, on each node. Each costs the proxy a hash. */
  route_wrong_passwords_max: 20,
  /** Requests in the rate limit of a route. */
  route_rate_max: 1_000_000,
  /** Visitors that one limit keeps track of, with about 100 bytes for each. Then it forgets the oldest. */
  route_visitors_max: 100_000,
  /** Bytes of a maintenance page. In base64, it must fit into the 16 KB of one command to HAProxy's master. */
  maintenance_page_bytes_max: 10 * 1024,
  /** Bytes of all maintenance pages with their hosts. They are a part of the cluster's object. */
  maintenance_bytes_max: 256 * 1024,
  /** Milliseconds that a task may work on its open requests, WebSockets included, before it is told to stop. */
  route_drain_ms: 30_000,
  /** Milliseconds for which a proxy holds the requests of a service without a task. Balancers commonly wait as long. */
  route_hold_ms: 60_000,
  /** Requests that a proxy holds for one route. */
  route_held_max: 1_000,
  /** The same for all routes together. Each takes buffers and five sockets. */
  proxy_held_max: 5_000,
  /** Held requests that a proxy sends ahead of the answers. Python's and BusyBox's servers queue 6 and 10 connections. */
  route_release_window: 4,
  /** Milliseconds after the end of a hold by which all its requests are sent, however slowly tasks answer. */
  route_release_ms: 10_000,
  /** Milliseconds for which a WebSocket or a stream of gRPC may be quiet, unless its route has a timeout. */
  route_stream_idle_ms: 3_600_000,
  /** Milliseconds of the longest timeout of a route. A connection to a visitor who has vanished stays so long. */
  route_timeout_ms_max: 24 * 3_600_000,
  /** Bytes of the headers of one request or response that always pass. Some logins split a token over many cookies. */
  route_header_bytes: 32 * 1024,
  /** The number of such headers. */
  route_headers: 200,
  /** Bytes of a path that the request log keeps. */
  request_log_path_bytes_max: 1024,
  /** Bytes of logged requests that a proxy holds while swarmd is busy or away: about 10,000 requests. */
  request_log_buffer_bytes: 2 * 1024 * 1024,
  /** Milliseconds that an ACME authority has for one answer. */
  acme_request_ms: 60_000,
  /** Bytes of one such answer. */
  acme_answer_bytes_max: 256 * 1024,
  /** Bytes that are kept of the reason that it gives for a failure. */
  acme_problem_bytes_max: 600,
  /** Milliseconds of the longest wait for which it can ask. The longest limit of Let's Encrypt is one of a week. */
  acme_retry_after_ms_max: 7 * 86_400_000,
  /** Milliseconds that a name server or an address has to answer the leader's own check of a name. */
  name_check_ms: 3_000,
  /** Bytes of a site's chain and key. They must fit into one buffer of HAProxy. */
  proxy_pem_bytes_max: 15_000,
  /** Milliseconds from one reload of a proxy to the next. Changes in that time share one. */
  proxy_reload_gap_ms: 1_000,
  /** Milliseconds for which a proxy's worker keeps its connections after a reload or a new image. */
  proxy_old_worker_ms: 3_600_000,
  /** Reloads after which an old worker is ended earlier. Each has all routes and certificates in memory. */
  proxy_old_workers_max: 20,
  /** Milliseconds in which a proxy must start or reload. */
  proxy_start_ms: 60_000,
  /** Milliseconds in which a proxy must answer a command. */
  proxy_answer_ms: 20_000,
  /** Milliseconds after which a proxy that answers nothing is replaced. That ends its connections. */
  proxy_hang_ms: 10_000,
} as const;
