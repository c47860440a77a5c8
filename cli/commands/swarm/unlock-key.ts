/**
 * `swarm unlock-key`: shows or rotates the key with which a manager is unlocked after a restart, if the swarm has
 * autolock.
 */
import { swarmError } from '../../../lib/errors.js';
import type { AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .option('-q, --quiet', 'Only display the unlock key')
    .option('--rotate', 'Rotate unlock key')
    .action(
      app.action<{ quiet?: boolean; rotate?: boolean }>(async (_, { quiet, rotate }) => {
        if (rotate) {
          const { spec, version } = await app.cluster.getCluster({});
          const request = { version: version.index, spec, rotate_unlock_key: true };
          // If the response is lost, the client cannot tell whether the rotation was applied, since the cluster object
          // does not contain the key. So `isApplied` says no, and the error tells the user to run `checkCommand`.
          await app.cluster.updateCluster(request, { isApplied: () => false, checkCommand: 'swarm unlock-key' });
          if (!quiet) app.io.out('Successfully rotated manager unlock key.\n\n');
        }
        const { unlock_key: key } = await app.cluster.getUnlockKey({});
        if (key === '') throw swarmError('NO_UNLOCK_KEY', {});
        app.io.out(quiet ? `${key}\n` : formatUnlockInstructions(key));
      }),
    );
};

/** The text is the same as Docker's. */
export function formatUnlockInstructions(key: string): string {
  return (
    'To unlock a swarm manager after it restarts, run the `swarm unlock`\n' +
    `command and provide the following key:\n\n    ${key}\n\n` +
    'Remember to store this key in a password manager, since without it you\nwill not be able to restart the manager.\n'
  );
}
