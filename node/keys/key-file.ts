/**
 * The encryption keys of a manager's files, in manager-keys.json in the state directory.
 *
 * Owns: that file. It contains the data keys that seal (encrypt) the raft log and the node's private key. The data keys
 * are stored in plain text or, with autolock, sealed with the unlock key, which this host keeps only in memory.
 * Writes: the whole file atomically, with a rename. So a new unlock key and the data key that comes with it take effect
 * together or not at all. At every moment exactly one of the two unlock keys opens the file, and with it everything
 * that was sealed before.
 * Never: uses a data key before it is durable in the file, or drops a key that still seals anything.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { getErrorMessage, swarmError, type SwarmError } from '../../lib/errors.js';
import { openSealed, seal, SEAL_KEY_BYTES } from '../../lib/seal.js';
import type { ManagerKeys } from '../../manager/cluster/members/keys.js';
import { KeyRing, generateDataKey, type DataKey } from '../../raft/key-ring.js';
import { writeWithCopy } from '../state/copies.js';

const FILE = 'manager-keys.json';
const FORMAT = 1;
/** Domain separation: distinguishes this use of the unlock key from any other. */
const SEAL_CONTEXT = 'swarm-ts manager keys';

/** Keys in base64, either unencrypted or as JSON that the unlock key has sealed. */
type KeyFileContent = { format: 1; version: number } & (
  | { locked: false; keys: DataKeyText[] }
  | { locked: true; sealed: string }
);
type DataKeyText = { id: string; key: string };
/** Decides how the file is sealed. */
interface LockState {
  unlockKey: Uint8Array | undefined;
  /** The raft index of the cluster object from which the unlock key came. 0: none yet. */
  version: number;
}

export class KeyFile implements ManagerKeys {
  readonly cipher: KeyRing;
  readonly #stateDir: string;
  #lock: LockState;

  /**
   * Returns the keys in the file, or undefined without a file. Throws SWARM_LOCKED if the unlock key is missing,
   * UNLOCK_KEY_WRONG, STATE_DAMAGED.
   */
  static async load(stateDir: string, unlockKey?: Uint8Array): Promise<KeyFile | undefined> {
    const path = join(stateDir, FILE);
    const content = await readKeyFile(path);
    if (!content) return undefined;
    const { version } = content;
    if (!content.locked)
      return new KeyFile(stateDir, parseDataKeys(content.keys, path), { unlockKey: undefined, version });
    if (!unlockKey) throw swarmError('SWARM_LOCKED', {});
    const plaintext = openSealed(unlockKey, SEAL_CONTEXT, Buffer.from(content.sealed, 'base64'));
    if (!plaintext) throw swarmError('UNLOCK_KEY_WRONG', {});
    return new KeyFile(stateDir, parseDataKeys(parseJson(Buffer.from(plaintext).toString(), path), path), {
      unlockKey,
      version,
    });
  }

  /** Like `load`, but without a file it creates one with a new key, locked with `unlockKey` if that is given. */
  static async open(stateDir: string, unlockKey?: Uint8Array): Promise<KeyFile> {
    const loaded = await KeyFile.load(stateDir, unlockKey);
    if (loaded) return loaded;
    const lock = { unlockKey, version: 0 };
    const created = new KeyFile(stateDir, [generateDataKey()], lock);
    await created.#write(created.cipher.keys, lock);
    return created;
  }

  private constructor(stateDir: string, keys: readonly DataKey[], lock: LockState) {
    this.#stateDir = stateDir;
    this.#lock = lock;
    this.cipher = new KeyRing(keys, (next) => this.#write(next, this.#lock));
  }

  /** The unlock key of the file, or undefined if it needs none. */
  get unlockKey(): Uint8Array | undefined {
    return this.#lock.unlockKey;
  }

  /**
   * Seals the file with a new unlock key (undefined turns autolock off), and adds a new data key. `version` is the raft
   * index of the cluster object with that key. Returns false, and changes nothing, if the version is not newer or the
   * key is the same.
   */
  async lockWith(unlockKey: Uint8Array | undefined, version: number): Promise<boolean> {
    if (version <= this.#lock.version || isSameKey(this.#lock.unlockKey, unlockKey)) return false;
    const lock = { unlockKey, version };
    await this.cipher.updateKeys(
      (keys) => [...keys, generateDataKey()],
      async (keys) => {
        await this.#write(keys, lock);
        this.#lock = lock;
      },
    );
    return true;
  }

  async #write(ring: readonly DataKey[], { unlockKey, version }: LockState): Promise<void> {
    const keys = ring.map(({ id, key }) => ({ id, key: Buffer.from(key).toString('base64') }));
    const sealed = unlockKey && Buffer.from(seal(unlockKey, SEAL_CONTEXT, Buffer.from(JSON.stringify(keys))));
    const content: KeyFileContent = sealed
      ? { format: FORMAT, version, locked: true, sealed: sealed.toString('base64') }
      : { format: FORMAT, version, locked: false, keys };
    await writeWithCopy(this.#stateDir, FILE, `${JSON.stringify(content)}\n`);
  }
}

async function readKeyFile(path: string): Promise<KeyFileContent | undefined> {
  let text: string;
  try {
    text = await readFile(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw createDamagedError(path, getErrorMessage(error), error);
  }
  const content = parseJson(text, path) as Partial<
    Record<'format' | 'version' | 'locked' | 'keys' | 'sealed', unknown>
  > | null;
  if (content?.format !== FORMAT)
    throw swarmError('STATE_FORMAT', { path, found: JSON.stringify(content?.format), known: FORMAT });
  const { version, locked, keys, sealed } = content;
  const isComplete = locked === true ? typeof sealed === 'string' : locked === false && Array.isArray(keys);
  if (!isComplete || typeof version !== 'number') throw createDamagedError(path, 'no keys in it');
  return content as KeyFileContent;
}

function parseDataKeys(data: unknown, path: string): DataKey[] {
  const keys = (data as DataKeyText[]).map(({ id, key }) => ({ id, key: Buffer.from(key, 'base64') }));
  if (keys.length === 0 || keys.some(({ id, key }) => !/^[0-9a-f]{8}$/.test(id) || key.length !== SEAL_KEY_BYTES))
    throw createDamagedError(path, 'one of its keys is invalid');
  return keys;
}

function parseJson(text: string, path: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw createDamagedError(path, 'not JSON', error);
  }
}

function createDamagedError(path: string, detail: string, cause?: unknown): SwarmError {
  return swarmError('STATE_DAMAGED', { path, detail }, { cause });
}

function isSameKey(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return a && b ? Buffer.from(a).equals(b) : a === b;
}
