import type { Cancel } from './clock.js';
import type { BufferList } from './pieces.js';

/**
 * Encrypts ("seals") and decrypts ("opens") the records of the stored raft log. Several keys can be in use at the same
 * time: each sealed record names its key, so a key rotation need not re-encrypt everything at once.
 */
export interface Cipher {
  /** The key that `seal` currently uses. */
  readonly keyId: string;
  /** Older keys, kept because stored records may still need them. */
  readonly previousKeyIds: readonly string[];
  /** Encrypts `plain`, and binds it to `recordId`: it can only be opened with the same id. */
  seal(recordId: string, plain: Uint8Array): Uint8Array;
  /**
   * Throws MissingSealKeyError if the key is missing, and BrokenSealError if the data was sealed for another record or
   * was modified.
   */
  open(recordId: string, sealed: Uint8Array): Uint8Array;
  /**
   * Like `seal` and `open`, with the same format, for a record that is too large for one turn of the event loop.
   */
  sealPieces(recordId: string, plain: BufferList): Promise<BufferList>;
  openPieces(recordId: string, sealed: Uint8Array): Promise<BufferList>;
  /** Returns the id of the key that sealed the data, or undefined if the data is too short to contain one. */
  readKeyId(sealed: Uint8Array): string | undefined;
  /** Creates a new key for `seal`. It is stored durably when this resolves. */
  rotateKey(): Promise<void>;
  /** Removes keys. The caller guarantees that its storage contains no more records sealed with them. */
  removeKeys(keyIds: readonly string[]): Promise<void>;
  /**
   * Registers another store of data that this cipher has sealed. `reseal` is called before a key is removed, and must
   * re-encrypt that data with the current key.
   */
  registerResealer(reseal: () => Promise<void>): Cancel;
}

/** The data is sealed with a missing key, so the log and the keys do not belong together. */
export class MissingSealKeyError extends Error {
  override readonly name = 'MissingSealKeyError';
}

/** The data was modified, or was sealed for another record. */
export class BrokenSealError extends Error {
  override readonly name = 'BrokenSealError';
}
