/**
 * Limits of the networks of a node. Overlay traffic between two nodes is VXLAN, inside a WireGuard tunnel where
 * possible. A "path" is the network path to one other node, which a node tests with UDP probes. A node's description is
 * what it reports about itself to the managers.
 */
export const networkLimits = {
  /**
   * Bytes of text for the differences between one node's desired and actual network state, which `swarm network verify`
   * reports. Enough for a thousand differences, and a hundred nodes fit into one answer.
   */
  network_differences_bytes_max: 128 * 1024,
  /**
   * Paths to other nodes that a node probes every 5 s. With more peers, each waits longer for its turn, and the traffic
   * stays the same.
   */
  network_paths_per_turn: 16,
  /**
   * Paths that a node probes at once because they seem broken, or for a command. All nodes may do so together, and
   * Linux answers at most 50 datagrams in a burst (net.ipv4.icmp_msgs_burst).
   */
  network_paths_probed_max: 32,
  /** Broken paths in a node's description, which is stored. More paths would not reveal another cause. */
  network_paths_reported_max: 16,
  /**
   * The sustained rate at which all nodes together may report changes of broken paths. Each report is a write to raft.
   */
  network_path_reports_per_second: 10,
  /** Milliseconds without a first handshake after which two nodes use plain VXLAN. WireGuard tries every 5 s. */
  tunnel_handshake_ms: 20_000,
  /**
   * Milliseconds for which a node still accepts plain VXLAN after the first WireGuard handshake. Its peer checks for a
   * handshake every 6 s.
   */
  tunnel_switch_ms: 10_000,
  /** Additional addresses of a node that its peers try. Each attempt takes 6 s, and every node gets all of them. */
  tunnel_addresses_max: 4,
  /**
   * The number of peers up to which all nodes send WireGuard keepalives. With more peers, only nodes behind NAT send
   * keepalives. Each peer costs a handshake every two minutes.
   */
  tunnel_keepalive_peers_max: 100,
  /**
   * Tunnel states, one for each peer, that a node remembers before it forgets those of removed nodes. Twice the size of
   * the largest swarm.
   */
  tunnel_pairs_max: 10_000,
  /**
   * Peers on plain VXLAN that a node lists in its description. All descriptions are stored, so they must not grow with
   * the swarm.
   */
  plain_peers_reported_max: 8,
  /**
   * How many "detours" a node lists in its description. A detour is a tunnel that reaches a peer at another address
   * than the peer's main address for overlay traffic.
   */
  tunnel_detours_reported_max: 8,
  /**
   * Milliseconds that a system program, such as `ip` or `nft`, may take. A large batch of changes takes a few hundred
   * milliseconds.
   */
  network_command_ms: 30_000,
  /**
   * The maximum output of a system program. An nftables table of 10,000 services with 10 backends each has about 20 MB.
   */
  network_command_output_bytes_max: 256 * 1024 * 1024,
  /**
   * Milliseconds between two checks of the networks' state, while the kernel reports changes. Each check repairs any
   * drift.
   */
  network_check_period_ms: 10_000,
  /**
   * The same interval while the kernel reports no changes, or if checks are slow, as with thousands of services. Drift
   * must not last longer.
   */
  network_check_period_max_ms: 60_000,
  /**
   * Milliseconds after a container's exit during which the node closes each connection to its address as soon as the
   * connection sends data. The address is reused only much later, except by standalone containers.
   */
  network_gone_ms: 600_000,
  /**
   * Addresses of exited containers that the node remembers for `network_gone_ms`: as many as a whole /16 network has.
   */
  network_gone_max: 65_536,
  /**
   * Connections removed from the conntrack table in one pass, at a few milliseconds each. The others expire by
   * themselves.
   */
  network_forgotten_max: 1_000,
  /**
   * TCP connections to unreachable tasks that a node resets in one batch. This bounds the nftables table and the burst
   * of packets. The other connections follow in later batches.
   */
  network_resets_max: 2_000,
  /**
   * Milliseconds for which containers' DNS lookups wait while swarmd, which answers them, is stopped. After that,
   * lookups fail at once. Longer than a slow restart.
   */
  name_server_wait_ms: 30_000,
  /**
   * Milliseconds that a container may wait for an address that a stopping container still uses. Longer than any stop
   * takes after its SIGKILL.
   */
  address_release_ms: 60_000,
} as const;
