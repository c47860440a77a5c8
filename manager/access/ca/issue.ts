/**
 * Creates X.509 certificates: root CAs, node certificates, and certificates for the API. Callers pass the signing root
 * with its key.
 */
import type { webcrypto } from 'node:crypto';
import { isIP } from 'node:net';
import { HOUR, type Millis } from '../../../lib/clock.js';
import { messageOf, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { ROLE_UNITS } from '../../../proto/rpc/certificate.js';
import type { NodeRole } from '../../../proto/types.js';
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  generateKeys,
  KEY_ALGORITHM,
  KeyUsageFlags,
  KeyUsagesExtension,
  Pkcs10CertificateRequest,
  privateKeyToPem,
  SIGNATURE_ALGORITHM,
  signerFromPem,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509Certificate,
  X509CertificateGenerator,
} from '../../../proto/x509.js';

const ROOT_LIFETIME: Millis = 20 * 365 * 24 * HOUR; // as in swarmkit
/**
 * A root must stay valid even if the clock was wrong at its creation. So it is valid from 1970, and its lifetime is
 * counted from this date at the earliest.
 */
const ROOT_AGES_FROM: Millis = Date.UTC(2026, 0);
/**
 * Certificates become valid before they are created, so that a node whose clock is behind can use a new certificate at
 * once.
 */
const BACKDATE: Millis = HOUR;

/** A root CA's certificate, which every node trusts, and its private key, which only managers have. Both in PEM. */
export interface Root {
  certificatePem: string;
  keyPem: string;
}

export interface Subject {
  nodeId: string;
  clusterId: string;
  role: NodeRole;
}

/** Creates a self-signed root that contains the cluster's id. */
export async function createRoot(clusterId: string, now: Millis, random: Random, name = 'swarm-ca'): Promise<Root> {
  const keys = await generateKeys();
  const certificate = await X509CertificateGenerator.createSelfSigned({
    serialNumber: newSerial(random),
    name: [{ O: [clusterId] }, { CN: [name] }],
    notBefore: new Date(0),
    notAfter: new Date(Math.max(now, ROOT_AGES_FROM) + ROOT_LIFETIME),
    signingAlgorithm: SIGNATURE_ALGORITHM,
    keys,
    extensions: [
      new BasicConstraintsExtension(true, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
      await SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { certificatePem: certificatePem(certificate), keyPem: await privateKeyToPem(keys.privateKey) };
}

/**
 * Issues a node certificate for the public key in a certificate signing request (CSR). Ignores everything else in the
 * CSR, since the cluster decides the node's identity. Throws CSR_INVALID.
 */
export async function issue(
  root: Root,
  csr: Uint8Array,
  subject: Subject,
  validity: { now: Millis; lifetime: Millis },
  random: Random,
): Promise<string> {
  const unit = ROLE_UNITS[subject.role];
  return certify(root, await checkRequest(csr), validity, random, {
    name: [{ O: [subject.clusterId] }, { OU: [unit] }, { CN: [subject.nodeId] }],
    usages: [ExtendedKeyUsage.serverAuth, ExtendedKeyUsage.clientAuth],
    names: [
      { type: 'dns', value: subject.nodeId },
      { type: 'dns', value: unit },
    ],
  });
}

/**
 * Issues a client certificate for the Docker API over the network. With `hosts`, issues a server certificate for a
 * manager that serves the API. Throws CSR_INVALID.
 */
export async function issueForApi(
  root: Root,
  csr: Uint8Array,
  { name, hosts }: { name: string; hosts: readonly string[] },
  validity: { now: Millis; lifetime: Millis },
  random: Random,
): Promise<string> {
  const isServer = hosts.length > 0;
  return certify(root, await checkRequest(csr), validity, random, {
    name: [{ CN: [name] }],
    usages: [isServer ? ExtendedKeyUsage.serverAuth : ExtendedKeyUsage.clientAuth],
    names: isServer
      ? hosts.map((value) => ({ type: isIP(value) === 0 ? 'dns' : 'ip', value }))
      : [{ type: 'dns', value: name }],
  });
}

interface Certified {
  name: Record<string, string[]>[];
  usages: ExtendedKeyUsage[];
  names: { type: 'dns' | 'ip'; value: string }[];
}

async function certify(
  root: Root,
  publicKey: Pkcs10CertificateRequest['publicKey'],
  { now, lifetime }: { now: Millis; lifetime: Millis },
  random: Random,
  { name, usages, names }: Certified,
): Promise<string> {
  const { issuerName, signer, keyIdExtension } = await issuerOf(root);
  const certificate = await X509CertificateGenerator.create({
    serialNumber: newSerial(random),
    subject: name,
    issuer: issuerName,
    notBefore: new Date(now - BACKDATE),
    notAfter: new Date(now + lifetime),
    signingAlgorithm: signer.algorithm,
    signingKey: signer.key,
    publicKey,
    extensions: [
      new BasicConstraintsExtension(false, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.digitalSignature | KeyUsageFlags.keyAgreement, true),
      new ExtendedKeyUsageExtension(usages),
      new SubjectAlternativeNameExtension(names),
      await SubjectKeyIdentifierExtension.create(publicKey),
      keyIdExtension,
    ],
  });
  return certificatePem(certificate);
}

/**
 * Parsing a root costs as much as signing with it, and all nodes of a cluster use the same root. So the last one is
 * cached.
 */
let lastIssuer: (Root & { issuer: ReturnType<typeof readIssuer> }) | undefined;

function issuerOf(root: Root): ReturnType<typeof readIssuer> {
  if (lastIssuer?.certificatePem !== root.certificatePem || lastIssuer.keyPem !== root.keyPem)
    lastIssuer = { ...root, issuer: readIssuer(root) };
  return lastIssuer.issuer;
}
async function readIssuer({ certificatePem, keyPem }: Root) {
  const certificate = new X509Certificate(certificatePem);
  const keyIdExtension = new AuthorityKeyIdentifierExtension(await keyIdOf(certificate));
  return { issuerName: certificate.subjectName, signer: await signerFromPem(keyPem), keyIdExtension };
}

/**
 * Returns a certificate with the name and key of `next`, signed by `root`. With it, nodes that know only `root` trust
 * what `next` has signed.
 */
export async function crossSign(next: string, root: Root, random: Random): Promise<string> {
  const [nextCertificate, rootCertificate] = [new X509Certificate(next), new X509Certificate(root.certificatePem)];
  const signer = await signerFromPem(root.keyPem);
  const earlier = (a: Date, b: Date): Date => (a < b ? a : b);
  const certificate = await X509CertificateGenerator.create({
    serialNumber: newSerial(random),
    subject: nextCertificate.subjectName,
    issuer: rootCertificate.subjectName,
    notBefore: nextCertificate.notBefore,
    notAfter: earlier(nextCertificate.notAfter, rootCertificate.notAfter),
    signingAlgorithm: signer.algorithm,
    signingKey: signer.key,
    publicKey: nextCertificate.publicKey,
    extensions: [
      new BasicConstraintsExtension(true, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
      new SubjectKeyIdentifierExtension(await keyIdOf(nextCertificate)),
      new AuthorityKeyIdentifierExtension(await keyIdOf(rootCertificate)),
    ],
  });
  return certificatePem(certificate);
}

/** Returns the key id from the issuer's certificate, whose creator may have hashed the key in another way. */
async function keyIdOf(issuer: X509Certificate): Promise<string> {
  const own = issuer.getExtension(SubjectKeyIdentifierExtension);
  return (own ?? (await SubjectKeyIdentifierExtension.create(issuer.publicKey))).keyId;
}

const invalid = (detail: string, cause?: unknown) => swarmError('CSR_INVALID', { detail }, { cause });

/** Throws CSR_INVALID. */
export function checkCsrSize({ byteLength }: Uint8Array): void {
  if (byteLength > limits.csr_bytes_max)
    throw invalid(`${byteLength} bytes are over the limit of ${limits.csr_bytes_max}`);
}

/**
 * Returns the public key in a CSR, after the CSR's signature has proved that the sender has the private key. Throws
 * CSR_INVALID.
 */
export async function checkRequest(csr: Uint8Array): Promise<Pkcs10CertificateRequest['publicKey']> {
  checkCsrSize(csr);
  let request: Pkcs10CertificateRequest;
  try {
    request = new Pkcs10CertificateRequest(Buffer.from(csr).toString('utf8'));
  } catch (error) {
    throw invalid(`not a PKCS #10 request in PEM: ${messageOf(error)}`, error);
  }
  const { name, namedCurve } = request.publicKey.algorithm as Partial<webcrypto.EcKeyAlgorithm>;
  if (name !== KEY_ALGORITHM.name || namedCurve !== KEY_ALGORITHM.namedCurve) {
    throw invalid(`expected a key on P-256, not ${namedCurve ?? name ?? 'unknown'}`);
  }
  if (!(await request.verify())) throw invalid('its signature is not that of its key');
  return request.publicKey;
}

function certificatePem(certificate: X509Certificate): string {
  return `${certificate.toString('pem')}\n`;
}

/**
 * Returns a serial number of 127 random bits: positive, as RFC 5280, section 4.1.2.2 requires, and without a leading
 * zero octet.
 */
function newSerial(random: Random): string {
  const bytes = Buffer.from(random.bytes(16));
  bytes[0] = ((bytes[0] ?? 0) & 0x7f) | 0x40;
  return bytes.toString('hex');
}
