import type { Cancel } from './clock.js';
import type { Pieces } from './pieces.js';

/**
 * Encrypts the stored log. Several keys can be in use at the same time: each sealed record names its key, so a change
 * of keys need not re-encrypt everything at once.
 */
export interface Cipher {
  /** The key that `seal` currently uses. */
  readonly keyId: string;
  /** Older keys, kept because stored records may still need them. */
  readonly others: readonly string[];
  /** Encrypts `plain` for the record `place`. It can be opened only there. */
  seal(place: string, plain: Uint8Array): Uint8Array;
  /**
   * Throws SealedElse if the key is missing, and SealBroken if the data was not sealed for this place or has changed.
   */
  open(place: string, sealed: Uint8Array): Uint8Array;
  /** Like `seal` and `open`, with the same format, for a record that is too large for one turn of the event loop. */
  sealPieces(place: string, plain: Pieces): Promise<Pieces>;
  openPieces(place: string, sealed: Uint8Array): Promise<Pieces>;
  /** Returns the id of the key that sealed the data, or undefined if the data is too short to contain one. */
  keyIdOf(sealed: Uint8Array): string | undefined;
  /** Creates a new key for `seal`. It is stored durably when this resolves. */
  renew(): Promise<void>;
  /** Removes keys. The caller guarantees that its storage contains no more records of them. */
  forget(keyIds: readonly string[]): Promise<void>;
  /**
   * Registers data elsewhere that this cipher has sealed. `reseal` must seal it again with the current key. It runs
   * before a key is removed.
   */
  alsoSeals(reseal: () => Promise<void>): Cancel;
}

/** The data is sealed with a missing key, so the log and the keys do not belong together. */
export class SealedElse extends Error {
  override readonly name = 'SealedElse';
}

/** The data was changed, or was sealed for another place. */
export class SealBroken extends Error {
  override readonly name = 'SealBroken';
}
