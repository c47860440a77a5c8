/** Limits of the DNS server that each node runs for its containers. The prefix `name_` stands for name server. */
export const nameServerLimits = {
  /**
   * DNS queries of containers that a node has forwarded to other name servers, in total and per container. Each query
   * holds a socket for a few seconds at most, and a process can have some thousands of sockets. With the limit per
   * container ("asker"), a container that floods the server still leaves room for the others.
   */
  name_forwards_max: 1_000,
  name_forwards_per_asker_max: 100,
  /**
   * TCP connections to the DNS server, in total over the gateway addresses on which it listens. Only long answers need
   * TCP, and only briefly.
   */
  name_connections_max: 1_000,
  /** The size of one DNS query. A name has at most 255 bytes, and the optional records are no longer than that. */
  name_query_bytes_max: 4 * 1024,
  /**
   * Bytes of a DNS answer over UDP. This size passes any link without fragments, as agreed for the DNS flag day of
   * 2020.
   */
  name_udp_bytes_max: 1_232,
} as const;
