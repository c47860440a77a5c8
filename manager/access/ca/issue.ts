/**
 * Creates X.509 certificates: root CAs, node certificates, and certificates for the API. Callers pass the signing root
 * with its key.
 */
import type { webcrypto } from 'node:crypto';
import { isIP } from 'node:net';
import { HOUR, type Millis } from '../../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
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
  importSigningKey,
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
const ROOT_LIFETIME_START_MIN: Millis = Date.UTC(2026, 0);
/**
 * Certificates become valid before they are created, so that a node whose clock is behind can use a new certificate at
 * once.
 */
const BACKDATE: Millis = HOUR;

/** A root CA's certificate, which every node trusts, and its private key, which only managers have. Both in PEM. */
export interface RootCaKeyPair {
  certificatePem: string;
  keyPem: string;
}

export interface NodeCertificateSubject {
  nodeId: string;
  clusterId: string;
  role: NodeRole;
}

/** Creates a self-signed root that contains the cluster's id. */
export async function createRoot(
  clusterId: string,
  now: Millis,
  random: Random,
  name = 'swarm-ca',
): Promise<RootCaKeyPair> {
  const keys = await generateKeys();
  const certificate = await X509CertificateGenerator.createSelfSigned({
    serialNumber: generateSerial(random),
    name: [{ O: [clusterId] }, { CN: [name] }],
    notBefore: new Date(0),
    notAfter: new Date(Math.max(now, ROOT_LIFETIME_START_MIN) + ROOT_LIFETIME),
    signingAlgorithm: SIGNATURE_ALGORITHM,
    keys,
    extensions: [
      new BasicConstraintsExtension(true, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
      await SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { certificatePem: toPem(certificate), keyPem: await privateKeyToPem(keys.privateKey) };
}

/**
 * Issues a node certificate for the public key in a certificate signing request (CSR). Ignores everything else in the
 * CSR, since the cluster decides the node's identity. Throws CSR_INVALID.
 */
export async function issueNodeCertificate(
  root: RootCaKeyPair,
  csr: Uint8Array,
  subject: NodeCertificateSubject,
  validity: { now: Millis; lifetime: Millis },
  random: Random,
): Promise<string> {
  const organizationalUnit = ROLE_UNITS[subject.role];
  return signCertificate(root, await verifyCsr(csr), validity, random, {
    name: [{ O: [subject.clusterId] }, { OU: [organizationalUnit] }, { CN: [subject.nodeId] }],
    usages: [ExtendedKeyUsage.serverAuth, ExtendedKeyUsage.clientAuth],
    names: [
      { type: 'dns', value: subject.nodeId },
      { type: 'dns', value: organizationalUnit },
    ],
  });
}

/**
 * Issues a client certificate for the Docker API over the network. With `hosts`, issues a server certificate for a
 * manager that serves the API. Throws CSR_INVALID.
 */
export async function issueApiTlsCertificate(
  root: RootCaKeyPair,
  csr: Uint8Array,
  { name, hosts }: { name: string; hosts: readonly string[] },
  validity: { now: Millis; lifetime: Millis },
  random: Random,
): Promise<string> {
  const isServer = hosts.length > 0;
  return signCertificate(root, await verifyCsr(csr), validity, random, {
    name: [{ CN: [name] }],
    usages: [isServer ? ExtendedKeyUsage.serverAuth : ExtendedKeyUsage.clientAuth],
    names: isServer
      ? hosts.map((value) => ({ type: isIP(value) === 0 ? 'dns' : 'ip', value }))
      : [{ type: 'dns', value: name }],
  });
}

interface CertificateFields {
  name: Record<string, string[]>[];
  usages: ExtendedKeyUsage[];
  names: { type: 'dns' | 'ip'; value: string }[];
}

async function signCertificate(
  root: RootCaKeyPair,
  publicKey: Pkcs10CertificateRequest['publicKey'],
  { now, lifetime }: { now: Millis; lifetime: Millis },
  random: Random,
  { name, usages, names }: CertificateFields,
): Promise<string> {
  const { issuerName, signer, keyIdExtension } = await getCachedIssuer(root);
  const certificate = await X509CertificateGenerator.create({
    serialNumber: generateSerial(random),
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
  return toPem(certificate);
}

/**
 * Parsing a root costs as much as signing with it, and all nodes of a cluster use the same root. So the last one is
 * cached.
 */
let cachedIssuer: (RootCaKeyPair & { issuer: ReturnType<typeof readIssuer> }) | undefined;

function getCachedIssuer(root: RootCaKeyPair): ReturnType<typeof readIssuer> {
  if (cachedIssuer?.certificatePem !== root.certificatePem || cachedIssuer.keyPem !== root.keyPem)
    cachedIssuer = { ...root, issuer: readIssuer(root) };
  return cachedIssuer.issuer;
}
async function readIssuer({ certificatePem, keyPem }: RootCaKeyPair) {
  const certificate = new X509Certificate(certificatePem);
  const keyIdExtension = new AuthorityKeyIdentifierExtension(await getKeyId(certificate));
  return { issuerName: certificate.subjectName, signer: await importSigningKey(keyPem), keyIdExtension };
}

/**
 * Returns a certificate with the name and key of the next root CA, signed by `root`. With it, nodes that know only
 * `root` trust the certificates that the next root has signed.
 */
export async function crossSign(nextRootPem: string, root: RootCaKeyPair, random: Random): Promise<string> {
  const [nextCertificate, rootCertificate] = [
    new X509Certificate(nextRootPem),
    new X509Certificate(root.certificatePem),
  ];
  const signer = await importSigningKey(root.keyPem);
  const minDate = (a: Date, b: Date): Date => (a < b ? a : b);
  const certificate = await X509CertificateGenerator.create({
    serialNumber: generateSerial(random),
    subject: nextCertificate.subjectName,
    issuer: rootCertificate.subjectName,
    notBefore: nextCertificate.notBefore,
    notAfter: minDate(nextCertificate.notAfter, rootCertificate.notAfter),
    signingAlgorithm: signer.algorithm,
    signingKey: signer.key,
    publicKey: nextCertificate.publicKey,
    extensions: [
      new BasicConstraintsExtension(true, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
      new SubjectKeyIdentifierExtension(await getKeyId(nextCertificate)),
      new AuthorityKeyIdentifierExtension(await getKeyId(rootCertificate)),
    ],
  });
  return toPem(certificate);
}

/**
 * Returns the issuer's key id. It is read from the issuer's certificate, if that has one, because the tool that created
 * the certificate may compute key ids in another way than we do.
 */
async function getKeyId(issuer: X509Certificate): Promise<string> {
  const extension = issuer.getExtension(SubjectKeyIdentifierExtension);
  return (extension ?? (await SubjectKeyIdentifierExtension.create(issuer.publicKey))).keyId;
}

const createCsrError = (detail: string, cause?: unknown) => swarmError('CSR_INVALID', { detail }, { cause });

/** Throws CSR_INVALID. */
export function checkCsrSize({ byteLength }: Uint8Array): void {
  if (byteLength > limits.csr_bytes_max)
    throw createCsrError(`${byteLength} bytes are over the limit of ${limits.csr_bytes_max}`);
}

/**
 * Returns the public key in a CSR, after the CSR's signature has proved that the sender has the private key. Throws
 * CSR_INVALID.
 */
export async function verifyCsr(csr: Uint8Array): Promise<Pkcs10CertificateRequest['publicKey']> {
  checkCsrSize(csr);
  let request: Pkcs10CertificateRequest;
  try {
    request = new Pkcs10CertificateRequest(Buffer.from(csr).toString('utf8'));
  } catch (error) {
    throw createCsrError(`not a PKCS #10 request in PEM: ${getErrorMessage(error)}`, error);
  }
  const { name, namedCurve } = request.publicKey.algorithm as Partial<webcrypto.EcKeyAlgorithm>;
  if (name !== KEY_ALGORITHM.name || namedCurve !== KEY_ALGORITHM.namedCurve) {
    throw createCsrError(`expected a key on P-256, not ${namedCurve ?? name ?? 'unknown'}`);
  }
  if (!(await request.verify())) throw createCsrError('its signature is not that of its key');
  return request.publicKey;
}

function toPem(certificate: X509Certificate): string {
  return `${certificate.toString('pem')}\n`;
}

/**
 * Returns a serial number of 127 random bits: positive, as RFC 5280, section 4.1.2.2 requires, and without a leading
 * zero octet.
 */
function generateSerial(random: Random): string {
  const bytes = Buffer.from(random.bytes(16));
  bytes[0] = ((bytes[0] ?? 0) & 0x7f) | 0x40;
  return bytes.toString('hex');
}
