import { encodeBackup, type BackupHeader } from '../backup-file.js';

/** For tests: returns a backup in one buffer, as it is read from a file. */
export async function backupFile(
  facts: Omit<BackupHeader, 'sealed'>,
  objects: Uint8Array,
  unlockKey?: Uint8Array,
): Promise<Buffer> {
  return Buffer.concat(await encodeBackup(facts, [objects], unlockKey));
}
