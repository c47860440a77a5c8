/**
 * Limits of HTTP routes, and of the proxies that serve them. Like an Ingress rule, a route sends the requests for a
 * host name and a path to a service. Each node runs HAProxy as its proxy, and the leader gets the certificates through
 * ACME.
 */
export const routeLimits = {
  /** Routes in the whole cluster. Every proxy has all of them, and their certificates, in memory. */
  routes_max: 5_000,
  /**
   * Trusted IP ranges, such as a CDN's, whose X-Forwarded-For header the proxies pass on. Large providers publish a few
   * hundred.
   */
  trusted_networks_max: 1_000,
  /** IP ranges in the allowlist of one route. */
  route_networks_max: 1_000,
  /** Users in one secret for HTTP basic authentication. HAProxy tries each hash at every reload. */
  route_users_max: 100,
  /** The highest bcrypt cost. HAProxy blocks a thread while it hashes: about 15 ms at this cost. */
  route_bcrypt_cost_max: 8,
  /** The rounds of SHA-256 and SHA-512 crypt that take about as long as that bcrypt cost. */
  route_crypt_rounds_max: 20_000,
  /** Wrong passwords that one client may try in a minute, on each node. Each costs the proxy a hash. */
  route_wrong_passwords_max: 20,
  /** Requests in the rate limit of a route. */
  route_rate_max: 1_000_000,
  /** Clients that one rate limit tracks, at about 100 bytes each. Beyond that, the oldest are evicted. */
  route_visitors_max: 100_000,
  /** Bytes of a maintenance page. In base64, it must fit into the 16 KB of one command to HAProxy's master. */
  maintenance_page_bytes_max: 10 * 1024,
  /**
   * Bytes of all maintenance pages with their host names. They are stored in the cluster object, which raft replicates
   * as a whole.
   */
  maintenance_bytes_max: 256 * 1024,
  /** Milliseconds that a task may work on its open requests, WebSockets included, before it is told to stop. */
  route_drain_ms: 30_000,
  /**
   * Milliseconds for which a replaced task keeps requests that make progress. It holds its reservations meanwhile, and
   * runs an old version.
   */
  route_transfer_ms_max: 600_000,
  /**
   * Milliseconds for which a proxy holds the requests of a service without a task. Load balancers commonly wait as
   * long.
   */
  route_hold_ms: 60_000,
  /** Milliseconds that a site's open requests get to finish, before a service that it needs is told to stop. */
  route_dependency_drain_ms: 10_000,
  /** Requests that a proxy holds (queues until a task is back) for one route. */
  route_held_max: 1_000,
  /** Requests that a proxy holds for all routes together. Each takes buffers and five sockets. */
  proxy_held_max: 5_000,
  /**
   * When held requests are released, how many may await their response at once. Python's and BusyBox's servers queue
   * only 6 and 10 connections.
   */
  route_release_window: 4,
  /** Milliseconds after tasks return by which all held requests are released, however slowly tasks answer. */
  route_release_ms: 10_000,
  /** Milliseconds for which a WebSocket or a gRPC stream may be idle, unless its route has a timeout. */
  route_stream_idle_ms: 3_600_000,
  /**
   * Milliseconds of the longest timeout of a route. A connection to a client that has vanished stays open this long.
   */
  route_timeout_ms_max: 24 * 3_600_000,
  /**
   * Bytes of the headers of one request or response that are always accepted. Some logins split a token over many
   * cookies.
   */
  route_header_bytes: 32 * 1024,
  /** The number of headers that are always accepted. */
  route_headers: 200,
  /** Bytes of a URL path that the request log keeps. */
  request_log_path_bytes_max: 1024,
  /** Bytes of logged requests that a proxy holds while swarmd is busy or not running: about 10,000 requests. */
  request_log_buffer_bytes: 2 * 1024 * 1024,
  /** Milliseconds that an ACME authority has for one response. */
  acme_request_ms: 60_000,
  /** Bytes of one ACME response. */
  acme_answer_bytes_max: 256 * 1024,
  /** Bytes that are stored of an ACME authority's reason for a failure. */
  acme_problem_bytes_max: 600,
  /**
   * The longest Retry-After that an ACME authority can request. The longest rate limit of Let's Encrypt lasts a week.
   */
  acme_retry_after_ms_max: 7 * 86_400_000,
  /** Milliseconds that a DNS server or a host has to answer when the leader checks where a route's host name points. */
  name_check_ms: 3_000,
  /** Bytes of a TLS certificate chain and its key. They must fit into one buffer of HAProxy. */
  proxy_pem_bytes_max: 15_000,
  /** Milliseconds from one reload of a proxy to the next. Changes in that time share one reload. */
  proxy_reload_gap_ms: 1_000,
  /** Milliseconds for which an old HAProxy worker process keeps its connections after a reload or a new image. */
  proxy_old_worker_ms: 3_600_000,
  /**
   * Reloads after which an old HAProxy worker process is stopped early. Each worker holds all routes and certificates
   * in memory.
   */
  proxy_old_workers_max: 20,
  /** Milliseconds in which a proxy must start or reload. */
  proxy_start_ms: 60_000,
  /** Milliseconds in which a proxy must answer a command. */
  proxy_answer_ms: 20_000,
  /** Milliseconds after which an unresponsive proxy is replaced. That closes its connections. */
  proxy_hang_ms: 10_000,
} as const;
