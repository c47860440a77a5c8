import { X509Certificate } from 'node:crypto';
import { toApiJson } from '../../proto/api-json.js';
import { computeRootDigest } from '../../proto/join-token.js';
import type { Cluster, Node } from '../../proto/types.js';
import { X509Certificate as DecodedCertificate } from '../../proto/x509.js';

/**
 * The root CA that signed a node's certificate, and the root CA that the node trusts. During a CA rotation, these show
 * clients which nodes are done.
 */
export interface TlsInfoJson extends IssuerJson {
  TrustRoot: string;
}
interface IssuerJson {
  CertIssuerSubject: string;
  CertIssuerPublicKey: string;
}

/**
 * Returns the TLS info of a node that has completed the current rotation, or with `hasRotated` false, of a node that
 * has not. As in Docker, the old root is shown as trusted until the rotation ends.
 */
export function toTlsInfoJson({ certificate, rotation }: Cluster['root_ca'], hasRotated = true): TlsInfoJson {
  const issuer = (hasRotated && rotation?.certificate) || certificate;
  return { TrustRoot: certificate.toString(), ...toIssuerJson(issuer.toString()) };
}

const issuerCache = new Map<string, IssuerJson>();

/** Decodes each root certificate only once, since many nodes have the same root. */
function toIssuerJson(rootPem: string): IssuerJson {
  const cached = issuerCache.get(rootPem);
  if (cached) return cached;
  const subject = new DecodedCertificate(rootPem).subjectName.toArrayBuffer();
  const key = new X509Certificate(rootPem).publicKey.export({ type: 'spki', format: 'der' });
  const info = {
    CertIssuerSubject: Buffer.from(subject).toString('base64'),
    CertIssuerPublicKey: key.toString('base64'),
  };
  if (issuerCache.size > 1) issuerCache.clear(); // at most two roots are in use at a time
  issuerCache.set(rootPem, info);
  return info;
}

/**
 * Returns a node as the Docker API shows it. The fields that are destructured into names with an underscore are
 * internal, and left out.
 */
export function toNodeJson(node: Node, cluster: Cluster): object {
  const {
    certificate: _,
    attachments: _a,
    attached: _b,
    spec_version: _c,
    images: _d,
    description,
    ...withoutInternals
  } = node;
  const { reboot: _r, host_paths: _h, ...publicFields } = withoutInternals;
  if (!description) return toApiJson(publicFields) as object;
  const { tls_info: tls, listeners: _e, boot_id: _f, host_subnets: _s, ...reported } = description;
  const { paths: _p, data_path_mtu: _m, faults: _t, ...publicDescription } = reported;
  const nextRoot = cluster.root_ca.rotation?.certificate.toString();
  const hasRotated = nextRoot !== undefined && tls?.issuer === computeRootDigest(nextRoot);
  const TLSInfo = toTlsInfoJson(cluster.root_ca, hasRotated);
  return {
    ...(toApiJson(publicFields) as object),
    Description: { ...(toApiJson(publicDescription) as object), TLSInfo },
  };
}
