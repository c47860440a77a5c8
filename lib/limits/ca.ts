/** Limits of certificates and their authorities. */
export const caLimits = {
  /** The size of a certificate request, which anybody may send. A request for a P-256 key has about 400 bytes. */
  csr_bytes_max: 16 * 1024,
  /**
   * The number of root certificates that a node trusts. A node normally has one, two during a root rotation, and three
   * if another rotation begins meanwhile.
   */
  node_roots_max: 8,
  /** The size of the certificate and key of a root CA that a user provides. With RSA and 4096 bits, they have 6 KiB. */
  root_bytes_max: 32 * 1024,
  /** The number of endpoints of external CAs. If one fails, another is used. */
  external_cas_max: 16,
  /** The size of an external CA's response. swarmkit has the same limit. */
  external_ca_answer_bytes_max: 128 * 1024,
} as const;
