/**
 * The keys that seal (encrypt and authenticate) the raft log. A sealed record consists of the key's id (4 random
 * bytes), a nonce (12 random bytes), the ciphertext and its tag. The creator of the ring decides where the keys are
 * stored.
 */
import { randomBytes } from 'node:crypto';
import { must } from '../lib/assert.js';
import { BrokenSealError, MissingSealKeyError, type Cipher } from '../lib/cipher.js';
import type { Cancel } from '../lib/clock.js';
import type { BufferList } from '../lib/pieces.js';
import { openPieces, openSealed, seal, SEAL_KEY_BYTES, SEAL_OVERHEAD_BYTES, sealPieces } from '../lib/seal.js';

const ID_BYTES = 4;

export interface DataKey {
  /** Eight random hexadecimal digits, which distinguish the key from those of other logs. */
  readonly id: string;
  readonly key: Uint8Array;
}

export function generateDataKey(): DataKey {
  return { id: randomBytes(ID_BYTES).toString('hex'), key: randomBytes(SEAL_KEY_BYTES) };
}

const createSealBrokenError = (recordId: string, keyId: string): Error =>
  new BrokenSealError(`${recordId} is not what was sealed for it with key ${keyId}`);

export class KeyRing implements Cipher {
  readonly #persist: (keys: readonly DataKey[]) => Promise<void>;
  readonly #resealers = new Set<() => Promise<void>>();
  /** The last key is the current one. */
  #keys: readonly DataKey[];
  #queue: Promise<void> = Promise.resolve();

  /** `persist` durably replaces the stored keys. A key is not used before it is stored. */
  constructor(keys: readonly DataKey[], persist: (keys: readonly DataKey[]) => Promise<void>) {
    this.#keys = keys;
    this.#persist = persist;
  }
  get keys(): readonly DataKey[] {
    return this.#keys;
  }
  get keyId(): string {
    return this.#currentKey.id;
  }
  get previousKeyIds(): readonly string[] {
    return this.#keys.slice(0, -1).map(({ id }) => id);
  }
  seal(recordId: string, plaintext: Uint8Array): Uint8Array {
    const { id, key } = this.#currentKey;
    return Buffer.concat([Buffer.from(id, 'hex'), seal(key, recordId, plaintext)]);
  }
  open(recordId: string, sealed: Uint8Array): Uint8Array {
    const { id, key } = this.#findKey(recordId, sealed);
    const plaintext = openSealed(key, recordId, sealed.subarray(ID_BYTES));
    if (!plaintext) throw createSealBrokenError(recordId, id);
    return plaintext;
  }
  /** Like `seal`, for large data that is given as a list of buffers. */
  async sealPieces(recordId: string, plaintext: BufferList): Promise<BufferList> {
    const { id, key } = this.#currentKey;
    return [Buffer.from(id, 'hex'), ...(await sealPieces(key, recordId, plaintext))];
  }
  async openPieces(recordId: string, sealed: Uint8Array): Promise<BufferList> {
    const { id, key } = this.#findKey(recordId, sealed);
    const plaintext = await openPieces(key, recordId, sealed.subarray(ID_BYTES));
    if (!plaintext) throw createSealBrokenError(recordId, id);
    return plaintext;
  }
  readKeyId(sealed: Uint8Array): string | undefined {
    if (sealed.length < ID_BYTES + SEAL_OVERHEAD_BYTES) return undefined;
    return Buffer.from(sealed.subarray(0, ID_BYTES)).toString('hex');
  }
  rotateKey(): Promise<void> {
    return this.updateKeys((keys) => [...keys, generateDataKey()]);
  }
  async removeKeys(keyIds: readonly string[]): Promise<void> {
    for (const reseal of this.#resealers) await reseal();
    await this.updateKeys((keys) => keys.filter(({ id }, i) => i === keys.length - 1 || !keyIds.includes(id)));
  }
  /**
   * Registers a function that encrypts the caller's own data again with the current key. It is called before old keys
   * are removed.
   */
  registerResealer(reseal: () => Promise<void>): Cancel {
    this.#resealers.add(reseal);
    return () => void this.#resealers.delete(reseal);
  }
  /**
   * Replaces the keys with the result of `update`, and stores them. Updates run one at a time. `persist` overrides the
   * function that was given to the constructor.
   */
  updateKeys(update: (keys: readonly DataKey[]) => readonly DataKey[], persist = this.#persist): Promise<void> {
    const change = this.#queue.then(async () => {
      const keys = update(this.#keys);
      await persist(keys);
      this.#keys = keys;
    });
    this.#queue = change.then(
      () => undefined,
      () => undefined, // the caller gets the error; the next change starts from the stored keys
    );
    return change;
  }
  #findKey(recordId: string, sealed: Uint8Array): DataKey {
    const id = this.readKeyId(sealed);
    if (id === undefined) throw new BrokenSealError(`${recordId} has ${sealed.length} bytes, which is too few`);
    const key = this.#keys.find((candidate) => candidate.id === id);
    if (key) return key;
    throw new MissingSealKeyError(
      `${recordId} is sealed with key ${id}, here is ${this.#keys.map(({ id }) => id).join()}`,
    );
  }
  get #currentKey(): DataKey {
    return must(this.#keys.at(-1), 'a key');
  }
}
