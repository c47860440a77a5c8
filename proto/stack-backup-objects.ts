/**
 * Builds the stored objects for backups of whole stacks (stack-backup.proto) from partial input. `canonical` fills in
 * the defaults of all missing fields. A `StackBackup` is the record of one stack's backups, a `BackupSet` is one backup
 * of a stack, and a `StackOperation` makes or restores a backup set.
 */
import type { BackupSetInput } from './gen/swarm/v1/BackupSet.js';
import type { HeldRepositoryInput } from './gen/swarm/v1/HeldRepository.js';
import type { StackBackupInput } from './gen/swarm/v1/StackBackup.js';
import type { StackOperationInput } from './gen/swarm/v1/StackOperation.js';
import { getCodec } from './messages.js';
import type { BackupSet, HeldRepository, StackBackup, StackOperation } from './types.js';

export const makeStackBackup = (input: StackBackupInput): StackBackup =>
  getCodec<StackBackupInput, StackBackup>('StackBackup').canonical({ version: {}, status: {}, ...input });

export const makeStackOperation = (input: StackOperationInput): StackOperation =>
  getCodec<StackOperationInput, StackOperation>('StackOperation').canonical({ set: {}, ...input });

export const makeHeldRepository = (input: HeldRepositoryInput): HeldRepository =>
  getCodec<HeldRepositoryInput, HeldRepository>('HeldRepository').canonical({ version: {}, ...input });

export const makeBackupSet = (input: BackupSetInput): BackupSet =>
  getCodec<BackupSetInput, BackupSet>('BackupSet').canonical(input);
