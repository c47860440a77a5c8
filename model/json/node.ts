import { X509Certificate } from 'node:crypto';
import { toApiJson } from '../../proto/api-json.js';
import { rootDigest } from '../../proto/join-token.js';
import type { Cluster, Node } from '../../proto/types.js';
import { X509Certificate as DecodedCertificate } from '../../proto/x509.js';

/**
 * The root that signed a node's certificate, and the root that the node trusts. During a rotation, they
 * show clients which nodes are done.
 */
export interface TlsInfoJson extends IssuerJson {
  TrustRoot: string;
}
interface IssuerJson {
  CertIssuerSubject: string;
  CertIssuerPublicKey: string;
}

/**
 * Returns the state that a rotation leads to. With `hasFollowed` false: the state that a node shows until then. The old
 * root is shown as trusted until the end, as in Docker.
 */
export function tlsInfoJson({ certificate, rotation }: Cluster['root_ca'], hasFollowed = true): TlsInfoJson {
  const issuer = (hasFollowed && rotation?.certificate) || certificate;
  return { TrustRoot: certificate.toString(), ...issuerJson(issuer.toString()) };
}

const described = new Map<string, IssuerJson>();

/** Decodes each root only once, since many nodes show the same one. */
function issuerJson(rootPem: string): IssuerJson {
  const known = described.get(rootPem);
  if (known) return known;
  const subject = new DecodedCertificate(rootPem).subjectName.toArrayBuffer();
  const key = new X509Certificate(rootPem).publicKey.export({ type: 'spki', format: 'der' });
  const info = {
    CertIssuerSubject: Buffer.from(subject).toString('base64'),
    CertIssuerPublicKey: key.toString('base64'),
  };
  if (described.size > 1) described.clear(); // there are one or two roots, and a rotation makes the old ones useless
  described.set(rootPem, info);
  return info;
}

/** A node as the Docker API shows it. */
export function nodeJson(node: Node, cluster: Cluster): object {
  const { certificate: _, attachments: _a, attached: _b, spec_version: _c, images: _d, description, ...more } = node;
  const { reboot: _r, host_paths: _h, ...rest } = more;
  if (!description) return toApiJson(rest) as object;
  const { tls_info: tls, listeners: _e, boot_id: _f, host_subnets: _s, ...reported } = description;
  const { paths: _p, data_path_mtu: _m, faults: _t, ...facts } = reported;
  const next = cluster.root_ca.rotation?.certificate.toString();
  const hasFollowed = next !== undefined && tls?.issuer === rootDigest(next);
  const TLSInfo = tlsInfoJson(cluster.root_ca, hasFollowed);
  return { ...(toApiJson(rest) as object), Description: { ...(toApiJson(facts) as object), TLSInfo } };
}
