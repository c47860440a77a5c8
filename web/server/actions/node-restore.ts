/** The web UI's action for `swarm node restore`. A stack that must go back as a whole has its own action. */
import * as v from 'valibot';
import { formatCount } from '../../../lib/format.js';
import { capitalize } from '../../../lib/human.js';
import { formatRecordName } from '../../../model/volume/host-folder.js';
import { nameSchema } from '../call-handler.js';
import {
  createChange,
  createNoOpAction,
  createPlan,
  formatSwarmCommand,
  type ActionHandlers,
} from './action-handler.js';

export const nodeRestoreActions: ActionHandlers<'restore-nodes'> = {
  'restore-nodes': {
    schema: v.object({ kind: v.literal('restore-nodes'), nodes: v.pipe(v.array(nameSchema), v.maxLength(100)) }),
    async prepare({ nodes: refs }, { cluster, call }) {
      const command = formatSwarmCommand('node', 'restore', ...refs);
      const plan = await cluster.restoreNodes({ refs, dry_run: true, replace: false }, call);
      const volumes = plan.volumes.flatMap(({ volume, node, loss }) =>
        volume ? { ...volume, name: formatRecordName(volume), node, loss } : [],
      );
      if (volumes.length === 0) return createNoOpAction(command, plan.skipped[0] ?? 'no data is left to restore');
      const replace = plan.writers.length > 0;
      const basis = [volumes.map(({ id, generation }) => [id, generation]), replace];
      const writerRisks = replace
        ? plan.writers
        : ['If the lost host is only cut off, what it goes on writing stays behind. Make sure that it is off'];
      return {
        plan: createPlan(command, basis, {
          changes: volumes.map(({ name, node }) =>
            createChange('update', 'volume', name, {
              effects: [{ kind: 'move', text: `restores its last backup on ${node}` }],
            }),
          ),
          notes: ['Data on other nodes stays as it is. If the lost host returns, you choose which copy to keep'],
          losses: [...volumes.map(({ name, loss }) => `${name} loses ${loss}`), ...writerRisks],
          warnings: [...plan.warnings, ...plan.skipped].map(capitalize),
        }),
        async run() {
          const begun = await cluster.restoreNodes({ refs, dry_run: false, replace }, call);
          return { text: `restoring ${formatCount(begun.volumes.length, 'volume')}` };
        },
      };
    },
  },
};
