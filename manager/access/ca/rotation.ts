/**
 * The steps of a root CA rotation. A rotation begins with a new root, cross-signed by the current one. From then on,
 * managers sign with the new root, and nodes trust both. It completes when every node uses a certificate of the new
 * root: the old root is then removed, and the join tokens name the new one. A rotation that begins meanwhile replaces
 * the new root. The functions are pure, except for the creation of keys.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { DAY, parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { getErrorMessage, swarmError, type SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { computeRotationProgress } from '../../../model/node/root-rotation.js';
import type { NewRoot } from '../../../proto/gen/swarm/v1/NewRoot.js';
import type { RootRotation } from '../../../proto/gen/swarm/v1/RootRotation.js';
import { makeCluster } from '../../../proto/objects.js';
import { splitCertificates, isSignedBy } from '../../../proto/rpc/roots.js';
import type { Cluster, Node } from '../../../proto/types.js';
import {
  BasicConstraintsExtension,
  importSigningKey,
  X509Certificate as ParsedCertificate,
} from '../../../proto/x509.js';
import { listExternalCaUrls } from './cluster.js';
import { createRoot, type RootCaKeyPair } from './issue.js';
import { signNextRoot, type CertificateSigningOptions } from './sign.js';
import { rotateJoinToken } from './tokens.js';

/**
 * The minimum remaining lifetime of a user's root, as in swarmkit. A root that expires sooner would soon have to be
 * rotated again.
 */
const LIFETIME_MIN: Millis = 365 * DAY;

/**
 * Returns a rotation to the requested root. `cluster` must already have its new specification. Throws ROOT_INVALID,
 * EXTERNAL_CA.
 */
export async function beginRotation(
  cluster: Cluster,
  newRoot: NewRoot,
  options: CertificateSigningOptions,
): Promise<RootRotation> {
  const { now, random } = options;
  const isUserSupplied = newRoot.certificate.length > 0 || newRoot.key.length > 0;
  const next = isUserSupplied ? await parseUserRoot(cluster, newRoot, now) : await createRoot(cluster.id, now, random);
  const crossSigned = await signNextRoot(cluster, next, options);
  return {
    certificate: Buffer.from(next.certificatePem),
    key: Buffer.from(next.keyPem),
    cross_signed: Buffer.from(crossSigned),
  };
}

/**
 * Returns the cluster after its rotation. Undefined if there is no rotation, or if some nodes have no certificate of
 * the new root yet (`uncertified`).
 */
export function completeRotation(cluster: Cluster, nodes: Iterable<Node>, random: Random): Cluster | undefined {
  const { rotation } = cluster.root_ca;
  if (!rotation) return undefined;
  const { digest, uncertified } = computeRotationProgress(cluster, nodes);
  if (uncertified.length > 0) return undefined;
  const { certificate, key } = rotation;
  const tokens = {
    worker_join_token: rotateJoinToken(digest, random),
    manager_join_token: rotateJoinToken(digest, random),
  };
  return makeCluster({ ...cluster, root_ca: { certificate, key, digest, ...tokens, rotation: null } });
}

const createRootError = (detail: string, cause?: unknown): SwarmError =>
  swarmError('ROOT_INVALID', { detail }, { cause });

/** Validates a root that a user has supplied, and returns it in the format of generated roots. Throws ROOT_INVALID. */
async function parseUserRoot(cluster: Cluster, { certificate, key }: NewRoot, now: Millis): Promise<RootCaKeyPair> {
  if (certificate.length === 0) throw createRootError('its certificate is missing');
  if (certificate.length + key.length > limits.root_bytes_max)
    throw createRootError(`certificate and key are over the limit of ${limits.root_bytes_max} bytes`);
  const [pem = '', ...extraPems] = splitCertificates(certificate.toString('utf8'));
  if (pem === '' || extraPems.length > 0) throw createRootError('expected one certificate in PEM');
  let parsed: X509Certificate;
  try {
    parsed = new X509Certificate(pem);
  } catch (error) {
    throw createRootError(`its certificate cannot be read: ${getErrorMessage(error)}`, error);
  }
  const problem = findRootProblem(parsed, now);
  if (problem !== undefined) throw createRootError(problem);
  const certificatePem = parsed.toString();
  if (key.length === 0) {
    if (listExternalCaUrls(cluster, certificatePem).length > 0) return { certificatePem, keyPem: '' };
    throw createRootError('its key is missing, and no external CA signs with it');
  }
  const keyPem = key.toString('utf8');
  await importSigningKey(keyPem);
  const privateKey = createPrivateKey(keyPem);
  if (!parsed.checkPrivateKey(privateKey)) throw createRootError('the key is not that of the certificate');
  return { certificatePem, keyPem: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString() };
}

function findRootProblem(root: X509Certificate, now: Millis): string | undefined {
  if (!root.ca) return 'it may not sign certificates';
  if (!isSignedBy(root, root)) return 'it is not signed by itself';
  if (now < parseTime(root.validFrom)) return `it is not valid before ${formatRfc3339(parseTime(root.validFrom))}`;
  if (parseTime(root.validTo) < now + LIFETIME_MIN)
    return `it ends at ${formatRfc3339(parseTime(root.validTo))}, within a year`;
  // The next rotation needs an intermediate certificate between this root and the nodes' certificates.
  const constraints = new ParsedCertificate(root.raw).getExtension(BasicConstraintsExtension);
  return constraints?.pathLength === 0 ? 'it allows no issuer below it (pathlen:0)' : undefined;
}
