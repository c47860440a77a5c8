/** The web UI's actions for `swarm stack backup`, `restore` and `cancel`. */
import * as v from 'valibot';
import { must } from '../../../lib/assert.js';
import { swarmError } from '../../../lib/errors.js';
import { awaitDowntimes } from '../../../model/disruption/forecasts.js';
import { describeDowntime } from '../../../model/disruption/words.js';
import { stackOperationDoing } from '../../../model/stack/backup-words.js';
import { stackPolicyOf } from '../../../model/stack/backup.js';
import type { StackOperation } from '../../../proto/types.js';
import { name } from '../row.js';
import { servicesOf } from '../stacks/services.js';
import { change, needless, planOf, swarm, typed, type Kinds } from './kind.js';
import { restorePlanOf, restoreRequestOf } from './restore-plan.js';

export const backupSetKinds: Kinds<'back-up-stack' | 'restore-stack' | 'cancel-stack-operation'> = {
  'back-up-stack': {
    shape: v.object({ kind: v.literal('back-up-stack'), stack: name, accept: v.boolean() }),
    async prepare({ stack, accept }, { cluster, call, mirror }) {
      await mirror.loaded(call.signal);
      const policy = stackPolicyOf(servicesOf(stack, mirror.state));
      if (!policy)
        throw swarmError('STACK_BACKUP_IMPOSSIBLE', { stack, why: 'it is not deployed with a top-level x-backup' });
      const downtimes = await awaitDowntimes(cluster.previewStackBackup({ stack, accept }, call));
      const set = change('create', 'backup set of', stack, {
        effects: [
          {
            kind: 'move',
            text: `stores its volumes, services, secrets, configs, project files and built images in ${policy.target}`,
          },
          {
            kind: 'replace',
            text: 'stops the tasks that use its volumes for a short time, except those of PostgreSQL',
          },
        ],
      });
      return {
        plan: planOf(swarm('stack', 'backup', ...(accept ? ['--accept'] : []), stack), policy.target, {
          changes: [set],
          warnings: [
            ...downtimes.map(describeDowntime),
            ...(accept ? ['this set counts as good however much the data has shrunk, so older sets may expire'] : []),
          ],
        }),
        async run() {
          await cluster.backupStack({ stack, accept }, call);
          return { text: `stack ${stack} is being backed up` };
        },
      };
    },
  },
  'restore-stack': {
    shape: v.object({
      kind: v.literal('restore-stack'),
      stack: name,
      set: v.object({ id: name, cluster: name, target: name }),
      mode: v.picklist(['in-place', 'copy', 'test']),
      copyName: typed(512),
      allowEgress: v.boolean(),
      dropConstraints: v.boolean(),
    }),
    async prepare(action, { cluster, call, mirror }) {
      const request = restoreRequestOf(action);
      const [preview] = await Promise.all([
        cluster.restoreStack({ ...request, dry_run: true }, call),
        mirror.loaded(call.signal),
      ]);
      const set = must(preview.set, 'the set of a plan');
      return {
        plan: restorePlanOf(request, { ...preview, set }, servicesOf(preview.stack, mirror.state)),
        async run() {
          const { operation_id } = await cluster.restoreStack({ ...request, replace: preview.replaces }, call);
          // The restore would now replace something that appeared after the plan, and the user has not agreed to that.
          if (operation_id === '') throw swarmError('PAGE_PLAN_CHANGED', {});
          return {
            text: request.test
              ? `the restore of ${set.stack} is being tested`
              : `stack ${preview.stack} is being restored`,
          };
        },
      };
    },
  },
  'cancel-stack-operation': {
    shape: v.object({ kind: v.literal('cancel-stack-operation'), stack: name, operation: name }),
    async prepare({ stack, operation: id }, { cluster, call }) {
      const command = swarm('stack', 'cancel', stack);
      const operation = (await cluster.listStackBackups({}, call)).stacks.find((each) => each.id === stack)?.operation;
      if (operation?.id !== id) return needless(command, 'this operation has already ended');
      const aftermath = aftermathOf(operation);
      return {
        plan: planOf(command, [id, aftermath], {
          changes: [change('remove', `${operation.kind} of`, stack, { why: stackOperationDoing(operation) })],
          notes: [aftermath],
        }),
        async run() {
          await cluster.cancelStackOperation({ ref: stack }, call);
          return { text: `the ${operation.kind} of ${stack} is being cancelled` };
        },
      };
    },
  },
};

function aftermathOf({ kind, phase }: StackOperation): string {
  if (kind === 'backup') return 'Tasks that were stopped for it start again';
  if (kind === 'test') return 'Its copy is removed';
  return phase === 'preparing' || phase === 'copying'
    ? 'No service or volume has been changed yet'
    : 'It is too late to keep the old data in place: the restored data stays';
}
