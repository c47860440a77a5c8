import { Mutex } from '../../lib/mutex.js';
import type { LiveIdentity, Identity } from '../../proto/rpc/identity.js';
import type { KeyRing } from '../../raft/key-ring.js';
import { saveIdentity } from './files.js';

/**
 * Persists this node's key and certificate, one write at a time: after renewals, and when the encryption key changes.
 */
export class IdentityStore {
  readonly #stateDir: string;
  readonly #live: LiveIdentity;
  #keyRing: KeyRing | undefined;
  readonly #writes = new Mutex();

  /**
   * `live` holds the identity that connections currently use. `ring` has the keys with which the private key on the
   * disk is currently sealed.
   */
  constructor(stateDir: string, live: LiveIdentity, ring?: KeyRing) {
    this.#stateDir = stateDir;
    this.#live = live;
    this.#useKeyRing(ring);
  }
  /** Writes `identity` durably, then uses it. */
  save(identity: Identity): Promise<void> {
    return this.#writes.run(async () => {
      await saveIdentity(this.#stateDir, identity, this.#keyRing);
      this.#live.swap(identity);
    });
  }
  /** Durably writes the trusted root CA certificates, then uses them. */
  trust(rootPem: string): Promise<void> {
    return this.#writes.run(async () => {
      const identity = { ...this.#live.current, rootPem };
      await saveIdentity(this.#stateDir, identity, this.#keyRing);
      this.#live.swap(identity);
    });
  }
  /** Seals the private key with `ring` from now on. Undefined: writes it unencrypted. */
  async sealWith(ring: KeyRing | undefined): Promise<void> {
    if (ring === this.#keyRing) return;
    await this.#writes.run(async () => {
      await saveIdentity(this.#stateDir, this.#live.current, ring);
      this.#useKeyRing(ring);
    });
  }
  /**
   * Also registers a callback that the key ring calls before it drops an old key. The callback encrypts the file again
   * with the current key.
   */
  #useKeyRing(ring: KeyRing | undefined): void {
    this.#keyRing = ring;
    ring?.registerResealer(() =>
      this.#writes.run(async () => {
        if (this.#keyRing === ring) await saveIdentity(this.#stateDir, this.#live.current, ring);
      }),
    );
  }
}
