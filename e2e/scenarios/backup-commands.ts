/** For steps that the scenarios of upgrades also run with earlier releases, whose commands for backups differ. */
import type { Cluster } from './cluster.js';

/** Returns the words that begin the commands for backup targets, and that back up the managers. */
export async function findBackupCommands(cluster: Cluster): Promise<{ target: string[]; managerBackup: string[] }> {
  const { code } = await cluster.trySwarm('backup-target', 'ls');
  return code === 0
    ? { target: ['backup-target'], managerBackup: ['manager', 'backup'] }
    : { target: ['volume', 'target'], managerBackup: ['backup'] };
}
