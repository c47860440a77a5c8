/** `swarm manager recovery-key`, and how `init` and `manager restore` hand that key over and get it back. */
import { getErrorMessage, ignoreCodes, SwarmError } from '../../../lib/errors.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { parseBackupKey, readBackupObjects, type ClusterBackupFile } from '../../../proto/backup-file.js';
import type { App } from '../../app.js';
import { ContextStore } from '../../endpoint/contexts.js';
import { printWarning } from '../../render/warning.js';
import type { AddCommand } from '../shared.js';

const PURPOSE = 'If the only manager is lost, "swarm manager restore" on a worker brings the swarm back.';

export const addCommand: AddCommand = (command, app) => {
  command
    .option('-q, --quiet', 'Only display the recovery key')
    .option('--rotate', 'Replace the recovery key')
    .addHelpText(
      'after',
      "\nThe workers of a swarm with one manager keep that manager's backup, sealed with this key. A swarm without a key gets one.\n" +
        'Whoever has the key and root on a worker can read all secrets.',
    )
    .action(
      app.action<{ quiet?: boolean; rotate?: boolean }>(async (_, { quiet, rotate = false }) => {
        const { recovery_key: key, cluster_id } = await app.cluster.issueRecoveryKey({ rotate });
        app.io.out(quiet ? `${key}\n` : formatInstructions(key));
        const saved = new ContextStore(app.io.env);
        if (saved.findRecoveryKey(cluster_id) !== undefined) await saved.saveRecoveryKey(cluster_id, key);
      }),
    );
};

const formatInstructions = (key: string): string =>
  `${PURPOSE}\nIt needs this recovery key. Store it outside the swarm, such as in a password manager:\n\n    ${key}\n\n`;

/**
 * Gives the user the key of a new swarm, on standard error, since scripts read the output of `init`. On the manager's
 * own host, a saved key would be lost with it. A failure is only a warning, since the swarm exists by now.
 */
export async function handOverRecoveryKey(app: App, { isRemote }: { isRemote: boolean }): Promise<void> {
  const { io } = app;
  try {
    const { recovery_key: key, cluster_id } = await app.cluster.issueRecoveryKey({ rotate: false });
    const path = isRemote ? await trySave(app, cluster_id, key) : undefined;
    io.err(path ? `${PURPOSE}\nIt needs the recovery key, which is saved in ${path}.\n\n` : formatInstructions(key));
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    const text = `you have no recovery key yet: ${getErrorMessage(error)}. Get it with "swarm manager recovery-key"`;
    printWarning(io, createWarning('recovery_key_missing', text));
  }
}

const trySave = ({ io }: App, clusterId: string, key: string): Promise<string | undefined> =>
  new ContextStore(io.env).saveRecoveryKey(clusterId, key).catch(ignoreCodes('FILE_UNWRITABLE'));

/**
 * Returns the key that opens a sealed backup: the saved one, or else the one that the user enters. Throws the errors of
 * `parseBackupKey` and `readBackupObjects`.
 */
export async function obtainBackupKey({ io }: App, backup: ClusterBackupFile, file: string): Promise<string> {
  const { workerCopy, cluster } = backup.header;
  const check = (key: string): string => {
    readBackupObjects(backup, file, parseBackupKey(backup.header, key));
    return key;
  };
  const saved = workerCopy && new ContextStore(io.env).findRecoveryKey(cluster);
  try {
    if (saved) return check(saved);
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    io.err('The recovery key that is saved on this machine does not open the backup.\n');
  }
  const name = workerCopy ? 'recovery' : 'unlock';
  return check((await io.readSecret(`The backup is sealed. Please enter the ${name} key of its swarm: `)).trim());
}
