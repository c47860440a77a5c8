/**
 * Issues the TLS certificates with which a manager serves the web UI. The manager signs with the cluster's root CA from
 * its own copy of the cluster store, so it needs no quorum.
 */
import { DAY, type Clock, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import type { Random } from '../../../lib/random.js';
import { createNodeCsr, generateKeys, privateKeyToPem } from '../../../proto/x509.js';
import type { Store } from '../../store/types.js';
import { getActiveSigner } from '../ca/cluster.js';
import { createRoot, issueApiTlsCertificate, type RootCaKeyPair } from '../ca/issue.js';

const LIFETIME: Millis = 30 * DAY;

/** In PEM, as TLS servers take them. */
export interface WebUiKeyPair {
  cert: string;
  key: string;
}

interface SigningDependencies {
  clock: Clock;
  random: Random;
}

export class WebUiCertificateIssuer {
  readonly #options: SigningDependencies & { store: Store };

  constructor(options: SigningDependencies & { store: Store }) {
    this.#options = options;
  }

  /**
   * The signing root and its chain, which change when the root is rotated. Undefined if this manager has no state yet.
   */
  get issuer(): string | undefined {
    const cluster = this.#options.store.view.cluster();
    const signer = cluster && getActiveSigner(cluster);
    return signer && signer.certificatePem + signer.chainPem;
  }

  /**
   * Issues a certificate for these host names, signed by the root CA that also signs the nodes' certificates. It has no
   * node role and is valid only for TLS servers, so nobody can use it to pose as a node. Throws PAGE_CERTIFICATE
   * ("page" means the web UI).
   */
  async issue(hosts: readonly string[]): Promise<WebUiKeyPair> {
    const cluster = this.#options.store.view.cluster();
    const signer = cluster && getActiveSigner(cluster);
    if (!signer?.keyPem) {
      const why = 'the managers do not have the key of the root. Start swarmd with --ui-cert and --ui-key';
      throw swarmError('PAGE_CERTIFICATE', { why });
    }
    const { cert, key } = await issueKeyPair(signer, hosts, this.#options);
    return { cert: cert + signer.chainPem, key };
  }
}

/**
 * Returns a certificate that nobody trusts. With it, a host without a manager can still tell a browser why it has no
 * web UI.
 */
export async function createPlaceholderCertificate(
  hosts: readonly string[],
  options: SigningDependencies,
): Promise<WebUiKeyPair> {
  const root = await createRoot('swarm-ts', options.clock.now(), options.random, 'no manager runs on this host');
  return issueKeyPair(root, hosts, options);
}

async function issueKeyPair(
  root: RootCaKeyPair,
  hosts: readonly string[],
  { clock, random }: SigningDependencies,
): Promise<WebUiKeyPair> {
  const keys = await generateKeys();
  const csr = Buffer.from(await createNodeCsr(keys));
  const validity = { now: clock.now(), lifetime: LIFETIME };
  const cert = await issueApiTlsCertificate(root, csr, { name: 'swarm-ts page', hosts }, validity, random);
  return { cert, key: await privateKeyToPem(keys.privateKey) };
}
