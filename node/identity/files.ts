/**
 * This node's identity on disk, in <state-dir>/certificates. Key and certificate share one file, which only its owner
 * can read. So a renewal is a single rename, and no crash leaves a key beside another key's certificate. On a manager
 * the key is sealed (encrypted, see node/keys/), so that the files of a locked manager (autolock) let nobody act as a
 * manager. `writeWithCopy` also keeps a spare copy of each file.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { Cipher } from '../../lib/cipher.js';
import { parseTime, formatRfc3339, type Millis } from '../../lib/clock.js';
import { getErrorMessage, swarmError, type SwarmError } from '../../lib/errors.js';
import { describeClockReading, formatUtcMinute } from '../../model/node/clock-skew.js';
import { readNodeCertificate } from '../../proto/rpc/certificate.js';
import type { Identity } from '../../proto/rpc/identity.js';
import { splitCertificates, findIssuingRoot } from '../../proto/rpc/roots.js';
import { writeWithCopy } from '../state/copies.js';

const FOLDER = 'certificates';
const ROOT_FILE = 'swarm-root-ca.crt';
const NODE_FILE = 'swarm-node.pem';
const SEALED_BEGIN = '-----BEGIN SEALED PRIVATE KEY-----';
const SEALED_END = '-----END SEALED PRIVATE KEY-----';

/** `cipher`: encrypts the private key. */
export async function saveIdentity(stateDir: string, identity: Identity, cipher?: Cipher): Promise<void> {
  const key = cipher ? sealKey(identity.keyPem, cipher) : identity.keyPem;
  await writeWithCopy(stateDir, `${FOLDER}/${ROOT_FILE}`, identity.rootPem);
  await writeWithCopy(stateDir, `${FOLDER}/${NODE_FILE}`, `${key}${identity.certificatePem}`);
}

/** Returns the node id in the certificate, which is never sealed, or undefined without a file. Throws STATE_DAMAGED. */
export async function readCertifiedNodeId(stateDir: string): Promise<string | undefined> {
  const path = join(stateDir, FOLDER, NODE_FILE);
  const pem = await readIfExists(path);
  if (pem === undefined) return undefined;
  try {
    return readNodeCertificate(new X509Certificate(splitCertificates(pem)[0] ?? '')).nodeId;
  } catch (error) {
    throw swarmError('STATE_DAMAGED', { path, detail: getErrorMessage(error) }, { cause: error });
  }
}

/** Whether the private key is sealed. */
export async function isIdentitySealed(stateDir: string): Promise<boolean> {
  return (await readIfExists(join(stateDir, FOLDER, NODE_FILE)))?.includes(SEALED_BEGIN) === true;
}

/**
 * Returns undefined if there is no identity. `cipher` decrypts the private key if it is sealed. Throws STATE_DAMAGED,
 * but accepts an expired certificate: see `findExpiredError`.
 */
export async function loadIdentity(stateDir: string, cipher?: Cipher): Promise<Identity | undefined> {
  const nodePath = join(stateDir, FOLDER, NODE_FILE);
  const rootPath = join(stateDir, FOLDER, ROOT_FILE);
  const [pem, rootPem] = await Promise.all([readIfExists(nodePath), readIfExists(rootPath)]);
  if (pem === undefined) return undefined;
  if (rootPem === undefined) throw swarmError('STATE_DAMAGED', { path: rootPath, detail: 'the file is missing' });
  return parseIdentity(unsealKey(pem, nodePath, cipher), rootPem, nodePath);
}

/** Returns an error if the certificate has expired. */
export function findExpiredError(identity: Identity, now: Millis): SwarmError | undefined {
  const { notAfter } = readNodeCertificate(new X509Certificate(identity.certificatePem));
  return now > notAfter ? swarmError('CERTIFICATE_EXPIRED', { at: formatRfc3339(notAfter) }) : undefined;
}

/** Returns an error if the certificate is not valid yet. */
export function findNotYetValidError(identity: Identity, time: Millis): SwarmError | undefined {
  const { notBefore } = readNodeCertificate(new X509Certificate(identity.certificatePem));
  const detail = `${describeClockReading({ host: hostname(), time })}, but its certificate is not valid before ${formatUtcMinute(notBefore)}`;
  return time < notBefore ? swarmError('CLOCK_WRONG', { detail }) : undefined;
}

function sealKey(keyPem: string, cipher: Cipher): string {
  const sealed = Buffer.from(cipher.seal(NODE_FILE, Buffer.from(keyPem))).toString('base64');
  return `${SEALED_BEGIN}\n${sealed.replace(/.{64}/g, '$&\n')}\n${SEALED_END}\n`;
}

/** Returns the file's text, with the private key decrypted if it was sealed. */
function unsealKey(pem: string, path: string, cipher: Cipher | undefined): string {
  const begin = pem.indexOf(SEALED_BEGIN);
  const end = pem.indexOf(SEALED_END);
  if (begin < 0 || end < 0) return pem;
  const createDamagedError = (detail: string, cause?: unknown): SwarmError =>
    swarmError('STATE_DAMAGED', { path, detail }, { cause });
  if (!cipher) throw createDamagedError('the key is sealed, and the key file is missing');
  try {
    const sealed = Buffer.from(pem.slice(begin + SEALED_BEGIN.length, end), 'base64');
    return Buffer.from(cipher.open(NODE_FILE, sealed)).toString() + pem.slice(end + SEALED_END.length);
  } catch (error) {
    throw createDamagedError(getErrorMessage(error), error);
  }
}

function parseIdentity(pem: string, rootPem: string, path: string): Identity {
  const [keyPem] = /-----BEGIN PRIVATE KEY-----[^]*?-----END PRIVATE KEY-----\n/.exec(pem) ?? [];
  const certificatePem = splitCertificates(pem).join('');
  const createDamagedError = (detail: string, cause?: unknown): SwarmError =>
    swarmError('STATE_DAMAGED', { path, detail }, { cause });
  if (!keyPem || !certificatePem) throw createDamagedError('no key and certificate in PEM');
  let problem: string | undefined;
  try {
    const certificate = new X509Certificate(certificatePem);
    problem = findIdentityProblem(certificate, keyPem, rootPem, splitCertificates(certificatePem).slice(1));
    const { nodeId, clusterId, role } = readNodeCertificate(certificate);
    if (!problem) return { nodeId, clusterId, role, certificatePem, keyPem, rootPem };
  } catch (error) {
    throw createDamagedError(getErrorMessage(error), error);
  }
  throw createDamagedError(problem);
}

function findIdentityProblem(
  certificate: X509Certificate,
  keyPem: string,
  rootPem: string,
  intermediates: readonly string[],
): string | undefined {
  if (!certificate.checkPrivateKey(createPrivateKey(keyPem))) return "the key is not the certificate's";
  const parse = (pem: string): X509Certificate => new X509Certificate(pem);
  // Verify the chain as of the certificate's start. Expiry is checked when the certificate is used.
  const validFrom = parseTime(certificate.validFrom);
  if (findIssuingRoot(certificate, splitCertificates(rootPem), intermediates.map(parse), validFrom) === undefined)
    return `the root in ${ROOT_FILE} has not signed it`;
  return undefined;
}

async function readIfExists(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw swarmError('STATE_DAMAGED', { path, detail: getErrorMessage(error) }, { cause: error });
  }
}
