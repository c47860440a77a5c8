/**
 * The file that `swarm manager backup` writes. It has three parts:
 *
 *   swarm-ts backup 1 sha256:<64 hexadecimal digits>      the format, and the digest of everything after this line
 *   {"cluster":"…", …}                                    a description of the content, as JSON in one line
 *   the cluster's objects                                 a StoreSnapshot (store.proto), which may be encrypted
 *
 * So `tail -n +2 FILE | sha256sum` verifies the digest, and `head -n 2 FILE` shows what the file is.
 */
import { createHash } from 'node:crypto';
import { getErrorMessage, swarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import { processInTurns, countPiecesBytes, type BufferList } from '../lib/pieces.js';
import { openSealed, sealPieces } from '../lib/seal.js';
import { migrateBackupHeader } from './migrations/backup-header.js';
import { parseRecoveryKey, parseUnlockKey } from './unlock-key.js';

const FORMAT = 1;
const MAGIC = 'swarm-ts backup';
const NEWLINE = 10;
/** Limit for each of the two lines. A file with longer ones is not a backup. */
const LINE_BYTES_MAX = 4096;
export const HEAD_BYTES_MAX = 2 * LINE_BYTES_MAX;

/** The JSON description of a backup, which can be read without decrypting its objects. */
export interface BackupHeader {
  /** Id of the cluster. */
  readonly cluster: string;
  /** Version of swarm-ts. */
  readonly version: string;
  /** RFC 3339. */
  readonly created: string;
  /** Raft index of the last change in the backup. */
  readonly index: number;
  /** Node id of the manager that created it. */
  readonly node: string;
  /** Whether the objects are sealed: with the cluster's recovery key in a worker copy, and else with its unlock key. */
  readonly sealed: boolean;
  /** What a worker must know without the key (model/node/worker-copies.ts). Addresses are host:port. */
  readonly workerCopy?: {
    readonly managerAddr: string;
    readonly workerAddrs: readonly string[];
    /** `Cluster.recovered_at`. */
    readonly recoveredAt: string;
  };
  /** Number of objects of each kind. */
  readonly contents: {
    readonly nodes: number;
    readonly services: number;
    readonly tasks: number;
    readonly secrets: number;
    readonly configs: number;
  };
}

export interface ClusterBackupFile {
  readonly header: BackupHeader;
  /** SHA-256, hexadecimal. */
  readonly digest: string;
  /** The encoded objects. Encrypted if `facts.sealed` is set. */
  readonly payload: Uint8Array;
}

/**
 * Returns the bytes of a backup. `key` (32 bytes) seals (encrypts) the objects. Throws LIMIT_REACHED.
 */
export async function encodeBackup(
  facts: Omit<BackupHeader, 'sealed'>,
  objects: BufferList,
  key?: Uint8Array,
): Promise<BufferList> {
  const payload = key ? await sealPieces(key, getSealContext(facts), objects) : objects;
  const body = [Buffer.from(`${JSON.stringify({ ...facts, sealed: key !== undefined })}\n`), ...payload];
  const hash = createHash('sha256');
  await processInTurns(body, (part) => hash.update(part));
  const file = [Buffer.from(`${MAGIC} ${FORMAT} sha256:${hash.digest('hex')}\n`), ...body];
  checkBackupSize(countPiecesBytes(file));
  return file;
}

/**
 * Checks the whole file. `path` names it in errors. Throws BACKUP_FOREIGN (it is no backup), BACKUP_FORMAT,
 * BACKUP_DAMAGED, LIMIT_REACHED.
 */
export function decodeBackup(file: Uint8Array, path: string): ClusterBackupFile {
  checkBackupSize(file.length);
  const bytes = Buffer.from(file.buffer, file.byteOffset, file.byteLength);
  const [firstLine, body] = splitLine(bytes);
  const match =
    firstLine === undefined ? null : new RegExp(`^${MAGIC} (\\d{1,9})(?: sha256:([0-9a-f]{64}))?`).exec(firstLine);
  const [matchedText, format, expected] = match ?? [];
  if (format === undefined) throw swarmError('BACKUP_FOREIGN', { path, detail: `it does not begin with "${MAGIC}"` });
  if (format !== String(FORMAT)) throw swarmError('BACKUP_FORMAT', { path, found: format, known: FORMAT });
  if (expected === undefined || matchedText !== firstLine)
    throw swarmError('BACKUP_FOREIGN', { path, detail: 'its first line is damaged' });
  const actual = createHash('sha256').update(body).digest('hex');
  if (actual !== expected) throw swarmError('BACKUP_DAMAGED', { path, found: actual, expected });
  const [header, payload] = splitLine(body);
  return { header: parseBackupHeader(header, path), digest: actual, payload };
}

/** Returns the header from the first `HEAD_BYTES_MAX` of a file, without checking the rest. Throws BACKUP_FOREIGN. */
export function peekBackupHeader(head: Buffer, path: string): BackupHeader {
  const [, body] = splitLine(head);
  return parseBackupHeader(splitLine(body)[0], path);
}

/** Returns undefined for "". Throws UNLOCK_KEY_FORMAT, RECOVERY_KEY_FORMAT. */
export function parseBackupKey({ workerCopy }: BackupHeader, text: string): Uint8Array | undefined {
  if (text === '') return undefined;
  return workerCopy ? parseRecoveryKey(text) : parseUnlockKey(text);
}

/**
 * Returns the StoreSnapshot in a backup. Throws BACKUP_SEALED or RECOVERY_KEY_MISSING if it needs a key, and
 * BACKUP_KEY_WRONG or RECOVERY_KEY_WRONG.
 */
export function readBackupObjects({ header, payload }: ClusterBackupFile, path: string, key?: Uint8Array): Uint8Array {
  if (!header.sealed) return payload;
  const facts = { path, cluster: header.cluster };
  if (!key) throw swarmError(header.workerCopy ? 'RECOVERY_KEY_MISSING' : 'BACKUP_SEALED', facts);
  const objects = openSealed(key, getSealContext(header), payload);
  if (!objects) throw swarmError(header.workerCopy ? 'RECOVERY_KEY_WRONG' : 'BACKUP_KEY_WRONG', facts);
  return objects;
}

/** Throws LIMIT_REACHED if a backup of this size is too large. */
export function checkBackupSize(bytes: number): void {
  const limit = limits.backup_bytes_max;
  if (bytes > limit) throw swarmError('LIMIT_REACHED', { what: `the size of a backup in bytes`, limit });
}

/** The additional authenticated data that binds the sealed objects to their cluster. */
const getSealContext = ({ cluster }: Pick<BackupHeader, 'cluster'>): string => `swarm-ts backup of ${cluster}`;

/** Returns the first line without its newline (undefined if there is none), and the remaining bytes. */
function splitLine(bytes: Buffer): [string | undefined, Buffer] {
  const end = bytes.subarray(0, LINE_BYTES_MAX).indexOf(NEWLINE);
  return end < 0 ? [undefined, bytes] : [bytes.toString('latin1', 0, end), bytes.subarray(end + 1)];
}

/** The digest was already verified, so a bad header means that the file was written that way, not damaged later. */
function parseBackupHeader(header: string | undefined, path: string): BackupHeader {
  try {
    const facts = JSON.parse(header ?? '') as Partial<BackupHeader> | null;
    if (typeof facts?.cluster === 'string' && typeof facts.index === 'number' && facts.contents)
      return migrateBackupHeader(facts as BackupHeader);
  } catch (error) {
    throw swarmError('BACKUP_FOREIGN', { path, detail: `its second line cannot be read: ${getErrorMessage(error)}` });
  }
  throw swarmError('BACKUP_FOREIGN', { path, detail: 'its second line does not list its contents' });
}
