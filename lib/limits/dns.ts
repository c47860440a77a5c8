/** Limits of the records that the leader keeps in DNS. */
export const dns = {
  dns_zones_max: 100,
  /** In each list of a zone's settings. */
  dns_listed_names_max: 100,
  /** With what is said about each, they must fit into one raft entry. */
  dns_names_max: 1_000,
  dns_detail_bytes_max: 300,
  dns_secret_bytes_max: 4_096,
  /** A zone is read as a whole. */
  dns_zone_records_max: 50_000,
  dns_answer_bytes_max: 16 * 1024 * 1024,
  /** One request to a provider. A failover must not wait long for one that hangs. */
  dns_request_ms: 10_000,
  /** The longest pause that a provider can ask for. Cloudflare blocks for five minutes. */
  dns_retry_after_ms_max: 300_000,
  /** In one request. Cloudflare's free plan takes 200, and a DNS message has at most 64 KiB. */
  dns_batch_records_max: 100,
  /** After so many refused requests, the other names wait for the next round. */
  dns_refusals_max: 20,
  /** Of each family, for one name. Both kinds of answer then fit into a datagram of 512 bytes. */
  dns_addresses_max: 8,
  /** A proxy that is back within this time keeps its address. */
  dns_grace_ms: 2_000,
  /** How long an address stays out after a failure. It doubles with each further one. */
  dns_hold_ms: 30_000,
  dns_hold_ms_max: 600_000,
  /** After this time without a failure, the earlier ones are forgotten. */
  dns_quiet_ms: 3_600_000,
  /** For a change to reach all name servers of the zone. */
  dns_spread_ms: 3_000,
  /** Records outlast their route, so that removing and deploying a stack leaves no "no such name" in caches. */
  dns_unused_ms: 300_000,
  /** How often a zone is read without a cause: to repair records, and to notice a revoked credential. */
  dns_check_ms: 300_000,
} as const;
