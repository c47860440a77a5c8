/**
 * Limits of the DNS records that the leader maintains at DNS providers. They point the host names of HTTP routes at the
 * nodes whose reverse proxy works.
 */
export const dnsLimits = {
  dns_zones_max: 100,
  /** The number of DNS names in each of the lists in a zone's settings. */
  dns_listed_names_max: 100,
  /**
   * DNS names whose records the leader maintains. Together with the status of each, they must fit into one raft entry.
   */
  dns_names_max: 1_000,
  dns_detail_bytes_max: 300,
  dns_secret_bytes_max: 4_096,
  /** Records in one zone. They are limited since a zone is read as a whole. */
  dns_zone_records_max: 50_000,
  dns_answer_bytes_max: 16 * 1024 * 1024,
  /** The timeout of one request to a provider. A failover must not wait long for a request that hangs. */
  dns_request_ms: 10_000,
  /** The longest Retry-After that a provider can request. Cloudflare blocks for five minutes. */
  dns_retry_after_ms_max: 300_000,
  /** Records in one request. Cloudflare's free plan accepts 200, and a DNS message has at most 64 KiB. */
  dns_batch_records_max: 100,
  /** After this many rejected requests, the other DNS names wait for the zone's next synchronization. */
  dns_refusals_max: 20,
  /**
   * Addresses of one DNS name, for each IP family. The A and the AAAA response then each fit into a datagram of 512
   * bytes.
   */
  dns_addresses_max: 8,
  /** A node whose reverse proxy fails, but recovers within this time, keeps its address in DNS. */
  dns_grace_ms: 2_000,
  /**
   * How long a node's address stays out of DNS after its proxy has failed. The time doubles with each further failure.
   */
  dns_hold_ms: 30_000,
  dns_hold_ms_max: 600_000,
  /** After this time without a failure, earlier failures are forgotten. */
  dns_quiet_ms: 3_600_000,
  /** The time for a change to propagate to all name servers of the zone. */
  dns_spread_ms: 3_000,
  /**
   * Records are kept this long after their route is removed, so that removing and redeploying a stack leaves no
   * NXDOMAIN in caches.
   */
  dns_unused_ms: 300_000,
  /** How often a zone is read even if nothing has changed: to repair records, and to notice a revoked credential. */
  dns_check_ms: 300_000,
} as const;
