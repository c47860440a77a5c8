/** What the leader needs of a method of backups. methods.ts lists them. */
import type { BackupSource, ContainerCommand } from '../../model/volume/calls/backup.js';
import type { BackupPolicy, Volume } from '../../proto/types.js';

export interface Occasion {
  volume: Volume;
  policy: BackupPolicy;
  /** Returns the command for the task of the policy's service. Throws BACKUP_IMPOSSIBLE. */
  inTask: (command: string[]) => ContainerCommand;
}

export interface MethodDriver {
  /** For the progress of a backup. */
  step: string;
  /** Returns what a backup stores. Throws BACKUP_IMPOSSIBLE. */
  source(occasion: Occasion): BackupSource;
}
