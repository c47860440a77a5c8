/** Limits of connections and messages between nodes. */
export const rpcLimits = {
  /**
   * The size of one gRPC message. Docker allows 4 MiB of raft payload. A full set of assignments for a large node must
   * fit too.
   */
  message_bytes_max: 16 * 1024 * 1024,
  /**
   * The text of an error over the network, where escaping may triple each byte. Above 64 KiB on the wire, the caller
   * gets no error text at all.
   */
  error_bytes_max: 16 * 1024,
  /** The encoded questions of an error over the network. With its text, they stay below those 64 KiB. */
  error_questions_bytes_max: 12 * 1024,
  /**
   * Buffer between two connections in one program. With the 16 KiB of Node.js, a file that is copied through several
   * programs stalls at each of them after every chunk.
   */
  stream_buffer_bytes: 256 * 1024,
  /**
   * The delay that bulk data (such as copies of images and volumes) may add to a manager's other packets. This is
   * LEDBAT's target delay, and a quarter of an election timeout.
   */
  bulk_delay_ms: 100,
  /**
   * The window of one bulk copy (a transfer of such data): the bytes that it sends between two pings. Four copies with
   * the smallest window occupy a link of 10 Mbit/s for 200 ms. The largest window fills 1 Gbit/s at a round trip of 60
   * ms.
   */
  bulk_window_bytes_min: 32 * 1024,
  bulk_window_bytes_max: 8 * 1024 * 1024,
  /**
   * The longest that other bulk copies pause while a new copy measures its round trip. The pause is limited since the
   * new copy's node may hang.
   */
  bulk_pause_ms_max: 1_000,
  /**
   * The connect timeout for one address of a host name. Node.js then tries the next address, which may be an IPv6
   * address that does not work. Its default of 250 ms is too short for another continent, or if the first packet is
   * lost.
   */
  address_attempt_ms: 2_000,
  /**
   * Connections to one manager's cluster port. Most belong to nodes, which hold two or three each. This and the other
   * limits of connections are lower in a process that may open few files (open-files.ts).
   */
  connections_max: 30_000,
  /**
   * Connections that have not presented a certificate yet, and "strangers": connections without a valid certificate. A
   * joining node needs such a connection for a second. A stranger may make a few calls with a small message: a
   * certificate request with a token, or a request for the root certificate.
   */
  handshakes_max: 2_000,
  strangers_max: 200,
  stranger_calls_max: 4,
  stranger_message_bytes_max: 64 * 1024,
  /** Handshakes that begin in one turn of the event loop. Each takes about 5 ms, for which raft and heartbeats wait. */
  handshakes_per_turn_max: 2,
  /**
   * While new connections keep coming, handshakes are postponed, but for at most this many turns of the event loop.
   * Without this limit, a flood of connections would stop all handshakes.
   */
  handshake_wait_turns_max: 16,
  /** What a client may send before its handshake begins: one TLS record. Our clients send less than 2 KiB. */
  client_hello_bytes_max: 17 * 1024,
  /** Lines per minute in the daemon's log about connections without a valid certificate. */
  stranger_log_lines_max: 20,
} as const;
