/** Limits of the Docker API and the other servers of a daemon. */
export const apiLimits = {
  /** Exec ids of other nodes' containers that a manager remembers. Clients inspect an exec until it has exited. */
  programs_known_max: 10_000,
  /**
   * Connections to the TLS port of the Docker API (`swarmd --api`) that have not presented a certificate yet. A client
   * needs some milliseconds.
   */
  api_handshakes_max: 500,
  /**
   * Connections of administrators to one socket or port. A dashboard may hold one or two connections for each
   * container.
   */
  admin_connections_max: 30_000,
  /** Connections to the port of `--metrics`. Each Prometheus server needs one. */
  metrics_connections_max: 100,
  /**
   * Idle and active connections to the read-only socket, which serves the Docker API's reads without credentials. A
   * monitoring tool may follow every container.
   */
  read_only_idle_max: 256,
  read_only_requests_max: 512,
  /**
   * The size of the URL and headers of a request to the read-only socket, which needs no credentials. A filter with a
   * thousand ids fits.
   */
  read_only_header_bytes_max: 64 * 1024,
  /**
   * Pipelined requests on one connection without credentials, such as to the read-only socket or the metrics port. Most
   * clients wait for each response.
   */
  pipelined_requests_max: 8,
  /** Pipelined requests on one connection of an administrator. */
  admin_pipelined_requests_max: 256,
  /**
   * How long a standalone container (from `docker run`) may wait for this node to create the overlay network that it
   * joins. The engine creates one network at a time, besides its other work.
   */
  attach_wait_ms: 60_000,
  /** The same wait on a worker, which cannot know whether the network will exist. */
  attach_guess_ms: 5_000,
  /**
   * Unread events that are buffered for one client of the Docker API. Even a thousand stalled clients must not exhaust
   * the memory.
   */
  api_unread_bytes_max: 256 * 1024,
  /**
   * Headers of a request to the Docker API. Docker has the same limit: builds send all of the user's credentials and
   * the build arguments in headers.
   */
  api_header_bytes_max: 1024 * 1024,
  /** Nesting depth of the JSON in a request. Recursive code could overflow the stack. Real requests need ten levels. */
  json_depth_max: 64,
  /**
   * The number of values in a request's JSON. The size alone is not limit enough: three bytes, `{},`, can expand to a
   * whole message with all its defaults.
   */
  json_values_max: 100_000,
  /**
   * Bind mounts of the Docker API's Unix sockets in one container. Each is compared with all other mounts. Real
   * containers have one or two.
   */
  socket_mounts_max: 16,
  /** Names and addresses of a manager that serves the Docker API over the network. */
  api_hosts_max: 100,
} as const;
