/**
 * The keys that seal (encrypt and authenticate) the raft log. A sealed record consists of the key's id (4 random
 * bytes), a nonce (12 random bytes), the ciphertext and its tag. The creator of the ring decides where the keys are
 * stored.
 */
import { randomBytes } from 'node:crypto';
import { must } from '../lib/assert.js';
import { SealBroken, SealedElse, type Cipher } from '../lib/cipher.js';
import type { Cancel } from '../lib/clock.js';
import type { Pieces } from '../lib/pieces.js';
import { openPieces, openSealed, seal, SEAL_KEY_BYTES, SEALED_BYTES_MORE, sealPieces } from '../lib/seal.js';

const ID_BYTES = 4;

export interface DataKey {
  /** Eight random hexadecimal digits, which distinguish the key from those of other logs. */
  readonly id: string;
  readonly key: Uint8Array;
}

export function newDataKey(): DataKey {
  return { id: randomBytes(ID_BYTES).toString('hex'), key: randomBytes(SEAL_KEY_BYTES) };
}

const broken = (place: string, keyId: string): Error =>
  new SealBroken(`${place} is not what was sealed for it with key ${keyId}`);

export class KeyRing implements Cipher {
  readonly #keep: (keys: readonly DataKey[]) => Promise<void>;
  readonly #resealers = new Set<() => Promise<void>>();
  /** The last key is the current one. */
  #keys: readonly DataKey[];
  #queue: Promise<void> = Promise.resolve();

  /** `persist` durably replaces the stored keys. A key is not used before it is stored. */
  constructor(keys: readonly DataKey[], keep: (keys: readonly DataKey[]) => Promise<void>) {
    this.#keys = keys;
    this.#keep = keep;
  }
  get keys(): readonly DataKey[] {
    return this.#keys;
  }
  get keyId(): string {
    return this.#present.id;
  }
  get others(): readonly string[] {
    return this.#keys.slice(0, -1).map(({ id }) => id);
  }
  seal(place: string, plain: Uint8Array): Uint8Array {
    const { id, key } = this.#present;
    return Buffer.concat([Buffer.from(id, 'hex'), seal(key, place, plain)]);
  }
  open(place: string, sealed: Uint8Array): Uint8Array {
    const { id, key } = this.#keyOf(place, sealed);
    const plain = openSealed(key, place, sealed.subarray(ID_BYTES));
    if (!plain) throw broken(place, id);
    return plain;
  }
  async sealPieces(place: string, plain: Pieces): Promise<Pieces> {
    const { id, key } = this.#present;
    return [Buffer.from(id, 'hex'), ...(await sealPieces(key, place, plain))];
  }
  async openPieces(place: string, sealed: Uint8Array): Promise<Pieces> {
    const { id, key } = this.#keyOf(place, sealed);
    const plain = await openPieces(key, place, sealed.subarray(ID_BYTES));
    if (!plain) throw broken(place, id);
    return plain;
  }
  keyIdOf(sealed: Uint8Array): string | undefined {
    if (sealed.length < ID_BYTES + SEALED_BYTES_MORE) return undefined;
    return Buffer.from(sealed.subarray(0, ID_BYTES)).toString('hex');
  }
  renew(): Promise<void> {
    return this.change((keys) => [...keys, newDataKey()]);
  }
  async forget(keyIds: readonly string[]): Promise<void> {
    for (const reseal of this.#resealers) await reseal();
    await this.change((keys) => keys.filter(({ id }, i) => i === keys.length - 1 || !keyIds.includes(id)));
  }
  alsoSeals(reseal: () => Promise<void>): Cancel {
    this.#resealers.add(reseal);
    return () => void this.#resealers.delete(reseal);
  }
  /**
   * Replaces the keys with the result of `update`, and stores them. Updates run one at a time. `persist` overrides the
   * function that was given to the constructor.
   */
  change(decide: (keys: readonly DataKey[]) => readonly DataKey[], keep = this.#keep): Promise<void> {
    const change = this.#queue.then(async () => {
      const keys = decide(this.#keys);
      await keep(keys);
      this.#keys = keys;
    });
    this.#queue = change.then(
      () => undefined,
      () => undefined, // the caller gets the error; the next change starts from the stored keys
    );
    return change;
  }
  #keyOf(place: string, sealed: Uint8Array): DataKey {
    const id = this.keyIdOf(sealed);
    if (id === undefined) throw new SealBroken(`${place} has ${sealed.length} bytes, which is too few`);
    const key = this.#keys.find((each) => each.id === id);
    if (key) return key;
    throw new SealedElse(`${place} is sealed with key ${id}, here is ${this.#keys.map(({ id }) => id).join()}`);
  }
  get #present(): DataKey {
    return must(this.#keys.at(-1), 'a key');
  }
}
