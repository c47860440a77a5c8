import type { LiveIdentity, Identity } from '../../proto/rpc/identity.js';
import type { KeyRing } from '../../raft/key-ring.js';
import { saveIdentity } from './files.js';

/** Writes this node's identity, one write at a time: after renewals, and when the key that seals it changes. */
export class IdentityStore {
  readonly #stateDir: string;
  readonly #live: LiveIdentity;
  #ring: KeyRing | undefined;
  #queue: Promise<void> = Promise.resolve();

  /** `ring`: seals the private key on the disk at present. */
  constructor(stateDir: string, live: LiveIdentity, ring?: KeyRing) {
    this.#stateDir = stateDir;
    this.#live = live;
    this.#follow(ring);
  }
  /** Writes `identity` durably, then uses it. */
  save(identity: Identity): Promise<void> {
    return this.#exclusively(async () => {
      await saveIdentity(this.#stateDir, identity, this.#ring);
      this.#live.swap(identity);
    });
  }
  /** Trusts only these roots, after writing them durably. */
  trust(rootPem: string): Promise<void> {
    return this.#exclusively(async () => {
      const identity = { ...this.#live.current, rootPem };
      await saveIdentity(this.#stateDir, identity, this.#ring);
      this.#live.swap(identity);
    });
  }
  /** Seals the private key with `ring` from now on. Undefined: writes it unencrypted. */
  async sealWith(ring: KeyRing | undefined): Promise<void> {
    if (ring === this.#ring) return;
    await this.#exclusively(async () => {
      await saveIdentity(this.#stateDir, this.#live.current, ring);
      this.#follow(ring);
    });
  }
  #follow(ring: KeyRing | undefined): void {
    this.#ring = ring;
    ring?.alsoSeals(() =>
      this.#exclusively(async () => {
        if (this.#ring === ring) await saveIdentity(this.#stateDir, this.#live.current, ring);
      }),
    );
  }
  #exclusively(write: () => Promise<void>): Promise<void> {
    const written = this.#queue.then(write);
    this.#queue = written.then(
      () => undefined,
      () => undefined, // the caller of this write gets the error
    );
    return written;
  }
}
