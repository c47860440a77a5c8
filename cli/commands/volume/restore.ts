import { hasCode, messageOf, swarmError } from '../../../lib/errors.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import type { Volume } from '../../../proto/gen/swarm/v1/Volume.js';
import { unary } from '../../call.js';
import { confirm, type AddCommand } from '../shared.js';
import { addFollowOptions, follow, type FollowFlags } from './follow.js';
import { THROUGH_NODE } from '../backup-target/options.js';

interface Options extends FollowFlags {
  node?: string;
  snapshot?: string;
  target?: string;
  cluster?: string;
  from?: string;
  test?: boolean;
  replace?: boolean;
}

export const addCommand: AddCommand = (command, app) => {
  addFollowOptions(command)
    .argument('<volume>', 'its name, or NODE:NAME if several nodes have separate data')
    .option('--node <node>', 'Restore on this node (default: that of the volume if it is up, else one that fits)')
    .option('--snapshot <id>', 'The backup, as "swarm volume backups VOLUME" lists it (default: the last one)')
    .option('--target <target>', 'The target that has it (default: that of x-backup)')
    .option('--cluster <id>', 'The swarm that has made it (default: this one)')
    .option('--from <volume>', 'The volume of which it was made (default: the same one)')
    .option('--test', 'Restore beside the volume, and discard the result. No task is stopped')
    .option('--replace', 'Do not ask before replacing the data of a volume whose node is up')
    .addHelpText(
      'after',
      `
The volume changes only when the restored data is complete. Its old data is set aside, and never deleted.
If the last backup is suspect, you must choose one with --snapshot.

Examples:
  swarm volume restore --test shop_db
  swarm volume restore --node host-2 shop_db
  swarm volume restore --replace --snapshot 4f2a91c0 shop_db`,
    )
    .action(
      app.action<Options>(async ([ref = ''], options) => {
        const { node = '', snapshot = '', target = '', cluster = '', from = '', test = false } = options;
        const backup = { target, snapshot, cluster_id: cluster, volume_id: from };
        const call = { ...THROUGH_NODE, shownBy: `swarm volume inspect ${shellQuote(ref)}` };
        const request = (replace: boolean): Promise<Volume> =>
          unary(app.control, 'RestoreVolume', { ref, node, backup, test, replace }, call);
        const volume = await request(options.replace ?? false).catch(async (error: unknown) => {
          if (!hasCode(error, 'RESTORE_REPLACES')) throw error;
          if (await confirm(app, `Warning: ${messageOf(error)}. Continue?`)) return request(true);
          throw swarmError('USAGE', { why: 'nothing was restored. To restore without this question, use --replace' });
        });
        return follow(app, [{ volume, ref }], options);
      }),
    );
};
