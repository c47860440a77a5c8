/** Limits of connections and messages between nodes. */
export const rpc = {
  /** One gRPC message. Docker allows 4 MiB of raft payload. A full set of assignments for a large node must fit too. */
  message_bytes_max: 16 * 1024 * 1024,
  /**
   * The text of an error over the network, where each byte may take three. Above 64 KiB on the wire, the caller gets no
   * error text at all.
   */
  error_bytes_max: 16 * 1024,
  /**
   * Buffer between two connections in one program. With the 16 KiB of Node.js, a file that is copied through several
   * programs stops at each of them after every piece.
   */
  stream_buffer_bytes: 256 * 1024,
  /** The delay that bulk data may add to a manager's other packets. That of LEDBAT, and a quarter of an election timeout. */
  bulk_delay_ms: 100,
  /**
   * Bytes of one copy between two pings. Four copies with the smallest window take 200 ms of a link of 10 Mbit/s. The
   * largest fills 1 Gbit/s at a round trip of 60 ms.
   */
  bulk_window_bytes_min: 32 * 1024,
  bulk_window_bytes_max: 8 * 1024 * 1024,
  /** How long the other copies wait while a new one measures its round trip. Its node may hang. */
  bulk_pause_ms_max: 1_000,
  /**
   * The wait for one address of a name. Node.js then gives it up for the next, which may be one of IPv6 that does not
   * work. Its own 250 ms are too short for another continent, and for a first packet that is lost.
   */
  address_attempt_ms: 2_000,
  /**
   * Connections to one manager's cluster port. Most belong to nodes, which hold two or three each. This and the other
   * limits of connections are lower in a process that may open few files (open-files.ts).
   */
  connections_max: 30_000,
  /**
   * Connections that have not shown a certificate yet, and those without a valid one. Joining needs such a connection
   * for a second. Each of the latter may have a few calls with a small message: a certificate request with a token, or
   * a request for the root.
   */
  handshakes_max: 2_000,
  strangers_max: 200,
  stranger_calls_max: 4,
  stranger_message_bytes_max: 64 * 1024,
  /** Handshakes that begin in one turn of the event loop. Each takes about 5 ms, for which raft and heartbeats wait. */
  handshakes_per_turn_max: 2,
  /** Turns for which handshakes wait while new connections keep coming. Without a limit, a flood would stop them all. */
  handshake_wait_turns_max: 16,
  /** What a client may send before its handshake begins: one record of TLS. Ours send less than 2 KiB. */
  client_hello_bytes_max: 17 * 1024,
  /** Lines per minute about such connections in the daemon's log. */
  stranger_log_lines_max: 20,
} as const;
