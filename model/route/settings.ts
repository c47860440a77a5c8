/**
 * The cluster's settings for HTTP routes, with their defaults, and which nodes run the reverse proxy that serves the
 * routes.
 */
import type { Cluster, Issuer, Node } from '../../proto/types.js';

/** A version of HAProxy with long-term support. */
export const DEFAULT_PROXY_IMAGE = 'haproxy:3.2';
export const DEFAULT_ACME_DIRECTORY = 'https://acme-v02.api.letsencrypt.org/directory';
/** A node with this label set to "false" runs no proxy, and gets no private keys of certificates. */
export const PROXY_LABEL = 'swarm-ts.proxy';
/** Every proxy answers requests for this URL path with 200, for any host name, over HTTP and HTTPS. */
export const HEALTH_PATH = '/.well-known/swarm-ts/health';

export const getProxyImage = (cluster: Cluster | undefined): string =>
  cluster?.spec.proxy?.image || DEFAULT_PROXY_IMAGE;

export const getAcmeDirectory = (cluster: Cluster | undefined): string =>
  cluster?.spec.acme?.directory || DEFAULT_ACME_DIRECTORY;

/**
 * Whether this is an ACME authority's staging environment. No browser trusts its certificates, so they never replace
 * other certificates.
 */
export const isStagingDirectory = (directory: string): boolean =>
  /^https:\/\/[^/]*(staging|\.test-api\.pki\.goog)/i.test(directory);

/** Returns the account at the currently configured ACME authority. */
export const findAcmeAccount = (cluster: Cluster | undefined, issuers: Iterable<Issuer>): Issuer | undefined =>
  [...issuers].find(({ directory }) => directory === getAcmeDirectory(cluster));

export const isProxyDisabled = ({ spec }: Node): boolean => spec.labels[PROXY_LABEL]?.toLowerCase() === 'false';

/** Whether the node runs a proxy while there are routes. A drained node runs one too, since DNS still leads to it. */
export const runsProxy = (node: Node): boolean => !isProxyDisabled(node);
