/**
 * Creates the cluster object with its root CA, and finds the root that signs certificates. During a root rotation there
 * are two roots: the current one, and the new one that will replace it.
 */
import { nanosToMillis, type Millis, type Nanos } from '../../../lib/clock.js';
import { generateId } from '../../../lib/id.js';
import type { Random } from '../../../lib/random.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import type { ClusterSpecInput } from '../../../proto/gen/swarm/v1/ClusterSpec.js';
import { computeRootDigest } from '../../../proto/join-token.js';
import { makeCluster } from '../../../proto/objects.js';
import { splitCertificates } from '../../../proto/rpc/roots.js';
import type { Cluster } from '../../../proto/types.js';
import { createRoot, type RootCaKeyPair } from './issue.js';
import { rotateJoinToken } from './tokens.js';
import { isAutolockEnabled, generateUnlockKey } from './unlock-key.js';

// Docker's defaults (docker swarm update --help), except for the heartbeat: with Docker's 5 s, a lost node's tasks
// would wait for 15 s. One message a second from each of a hundred nodes is a negligible load for a manager.
const DEFAULT_CERT_EXPIRY: Nanos = 90 * 24 * 3600e9;
const DEFAULT_HEARTBEAT_PERIOD: Nanos = 1e9;
const DEFAULT_TASK_HISTORY_LIMIT = 5;

/**
 * Returns a new cluster that is not stored yet. Values that `spec` leaves out, or sets to zero where zero makes no
 * sense, get their defaults. Two fields that Docker lacks: `on_loss` says whether a task waits for the lost node that
 * has its volume ('wait'), or starts on another node without the data ('empty'). `feature_level` is a number that says
 * which options all managers support.
 */
export async function createCluster(options: {
  spec: ClusterSpecInput;
  now: Millis;
  random: Random;
  addressing?: Pick<Cluster, 'default_addr_pool' | 'subnet_size' | 'data_path_port'>;
}): Promise<Cluster> {
  const { spec, now, random, addressing } = options;
  const { network_encryption: encryption = 'unset' } = spec;
  const id = generateId(random);
  const root = await createRoot(id, now, random);
  const digest = computeRootDigest(root.certificatePem);
  return makeCluster({
    id,
    spec: {
      ...spec,
      name: 'default',
      task_history_retention_limit: spec.task_history_retention_limit ?? DEFAULT_TASK_HISTORY_LIMIT,
      heartbeat_period: spec.heartbeat_period || DEFAULT_HEARTBEAT_PERIOD,
      node_cert_expiry: spec.node_cert_expiry || DEFAULT_CERT_EXPIRY,
      on_loss: spec.on_loss === 'empty' ? 'empty' : 'wait',
      network_encryption: encryption === 'unset' ? 'required' : encryption,
    },
    root_ca: {
      certificate: Buffer.from(root.certificatePem),
      key: Buffer.from(root.keyPem),
      digest,
      worker_join_token: rotateJoinToken(digest, random),
      manager_join_token: rotateJoinToken(digest, random),
    },
    unlock_key: isAutolockEnabled(spec) ? generateUnlockKey(random) : Buffer.alloc(0),
    feature_level: FEATURE_LEVEL,
    ...addressing,
  });
}

/** Returns the current root, whose digest is in the join tokens. */
export function getClusterRoot({ root_ca }: Cluster): RootCaKeyPair {
  return { certificatePem: root_ca.certificate.toString('utf8'), keyPem: root_ca.key.toString('utf8') };
}

export interface CertificateSigner extends RootCaKeyPair {
  /** The cross-signed certificate that is sent along with each issued certificate. Empty except during a rotation. */
  chainPem: string;
  /**
   * URLs of the external CAs that sign with this root. If there are none, the managers have the root's key and sign
   * themselves.
   */
  urls: readonly string[];
}

/** Returns the signer of the current root, even during a rotation. Nodes that support only one root need it. */
export function getCurrentRootSigner(cluster: Cluster): CertificateSigner {
  const root = getClusterRoot(cluster);
  return { ...root, chainPem: '', urls: listExternalCaUrls(cluster, root.certificatePem) };
}

/** Returns the signer of node certificates: the new root during a rotation, else the current root. */
export function getActiveSigner(cluster: Cluster): CertificateSigner {
  const { rotation } = cluster.root_ca;
  if (!rotation) return getCurrentRootSigner(cluster);
  const [certificatePem, keyPem] = [rotation.certificate.toString('utf8'), rotation.key.toString('utf8')];
  const chainPem = rotation.cross_signed.toString('utf8');
  return { certificatePem, keyPem, chainPem, urls: listExternalCaUrls(cluster, certificatePem) };
}

/** Returns the URLs of the external CAs that sign with this root. */
export function listExternalCaUrls({ spec }: Pick<Cluster, 'spec'>, rootPem: string): string[] {
  const root = normalizePem(rootPem);
  return spec.external_cas
    .filter(({ ca_cert }) => normalizePem(ca_cert.toString('utf8')) === root)
    .map(({ url }) => url);
}
/** Removes whitespace and the text that openssl writes around a certificate. */
const normalizePem = (pem: string): string => splitCertificates(pem).join('').replace(/\s/g, '');

/** Returns the roots that nodes must trust, in PEM, the signing one first. */
export function getTrustedRootsPem(cluster: Cluster): string {
  return [...new Set([getActiveSigner(cluster).certificatePem, getClusterRoot(cluster).certificatePem])].join('');
}

/** Returns the validity of a certificate that is issued in this cluster at `now`. */
export function getCertificateValidity({ spec }: Cluster, now: Millis): { now: Millis; lifetime: Millis } {
  return { now, lifetime: nanosToMillis(spec.node_cert_expiry || DEFAULT_CERT_EXPIRY) };
}
