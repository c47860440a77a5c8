/**
 * Limits of the specifications of services and other objects, and of the Go templates in them. A template's "action" is
 * the part between {{ and }}.
 */
export const specLimits = {
  /**
   * Nesting depth of a template's actions and parentheses. Real templates need three or four levels. Without a limit,
   * the call stack could overflow.
   */
  template_depth_max: 64,
  /**
   * Tokens of a whole template, and of one action. Parsing a template blocks the manager that stores it. Real actions
   * have a handful of tokens.
   */
  template_tokens_max: 50_000,
  template_action_tokens_max: 1_000,
  /**
   * Values and loop entries that one expansion reads, and characters that it writes, including intermediate results.
   * Nested loops over labels could grow without end.
   */
  template_steps_max: 100_000,
  template_output_max: 4 * 1024 * 1024,
  /** A name becomes a DNS label (RFC 1035, section 2.3.4). */
  name_length_max: 63,
  /** Name of a secret or config. Docker has the same limit, so names can be used in both. */
  payload_name_length_max: 64,
  /**
   * Data of a secret, and of a config. These are Docker's limits, and below the size of a raft entry. Data of exactly
   * this size is refused.
   */
  secret_bytes_max: 500 * 1024,
  config_bytes_max: 1000 * 1024,
  /** Labels of one object, keys and values. Together with the data of a config, they fit into one raft entry. */
  labels_bytes_max: 128 * 1024,
  /**
   * A service's specification. It is stored together with the previous specification, for a rollback. Both must fit
   * into one raft entry with the fields that the leader adds to the service.
   */
  service_spec_bytes_max: 700_000,
  /**
   * Tasks of one service. More than any cluster runs, and few enough that a typing error does not fill the managers'
   * memory.
   */
  service_tasks_max: 1_000_000,
  /** Placement constraints of one service. The scheduler compares each of them with each node. */
  constraints_max: 256,
  /**
   * Spread preferences of one service. Each preference subdivides the node groups of the previous one, as racks
   * subdivide zones. No data centre has this many levels.
   */
  preferences_max: 16,
  /**
   * Published ports of one service. Each is an entry in the nftables maps of every node, and a media server may need
   * some thousands. The ports are stored twice, in the service's specification and in its endpoint. So
   * `service_port_words_max` also limits the total length of their names and addresses.
   */
  service_ports_max: 3_000,
  service_port_words_max: 16 * 1024,
  /** Networks of one service. Each of its tasks has an interface in each of them. */
  service_networks_max: 64,
  /** Additional names of a service in one network. */
  network_aliases_max: 64,
  /** Networks of a cluster. Many times more than one host can have in the default address pool. */
  networks_max: 10_000,
  /** Other services that one service may depend on, and so wait for. */
  dependencies_max: 100,
} as const;
