import type { SecureContextOptions } from 'node:tls';
import type { Cancel } from '../../lib/clock.js';
import type { NodeRole } from '../types.js';
import { toTrustAnchors } from './anchors.js';

/** The certificate and key that prove a node's identity, and the roots that it trusts (roots.ts). All PEM. */
export interface Identity {
  nodeId: string;
  clusterId: string;
  role: NodeRole;
  /** The node's own certificate, followed by any intermediates that link it to a root that other nodes trust. */
  certificatePem: string;
  keyPem: string;
  rootPem: string;
}

/** An identity that can be renewed while servers and clients use it. New connections use the new one. */
export class LiveIdentity {
  #current: Identity;
  readonly #watchers = new Set<(identity: Identity) => void>();

  constructor(identity: Identity) {
    this.#current = identity;
  }
  get current(): Identity {
    return this.#current;
  }
  swap(identity: Identity): void {
    this.#current = identity;
    for (const watcher of [...this.#watchers]) watcher(identity);
  }
  /** Calls `watcher` after each swap. */
  watch(watcher: (identity: Identity) => void): Cancel {
    this.#watchers.add(watcher);
    return () => this.#watchers.delete(watcher);
  }
}

/** TLS settings of a node: its own certificate, and the roots that it trusts. */
export function buildTlsOptions(identity: Identity): SecureContextOptions {
  return {
    cert: identity.certificatePem,
    key: identity.keyPem,
    ca: toTrustAnchors(identity.rootPem),
    minVersion: 'TLSv1.3',
  };
}
