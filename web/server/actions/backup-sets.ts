/**
 * The web UI's actions for `swarm stack backup`, `restore` and `cancel`. Each returns a plan for the user to confirm,
 * and a function that runs it. A backup set (`set`) is a backup of a whole stack, which is stored in a `target` such as
 * an S3 bucket. The stack file's key `x-backup` configures such backups. `mirror` is the server's cache of the cluster
 * state. With `accept`, a backup counts as good however much the data has shrunk.
 */
import * as v from 'valibot';
import { encodeConsent } from '../../../model/questions/consent.js';
import { fetchStackHistory } from '../../../client/history.js';
import { must } from '../../../lib/assert.js';
import { swarmError } from '../../../lib/errors.js';
import { awaitDowntimes } from '../../../model/disruption/forecasts.js';
import { describeDowntimes } from '../../../model/disruption/format.js';
import { describeStackOperationProgress } from '../../../model/stack/operation-text.js';
import { findStackBackupPolicy } from '../../../model/stack/backup.js';
import { isPartialSet } from '../../../model/stack/partial-set.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import type { StackOperation } from '../../../proto/types.js';
import { nameSchema } from '../call-handler.js';
import { listMirroredStackServices } from '../stacks/services.js';
import {
  createChange,
  createNoOpAction,
  createPlan,
  formatSwarmCommand,
  createTextSchema,
  type ActionHandlers,
} from './action-handler.js';
import { withQuestions } from './consent.js';
import { buildRestorePlan, toRestoreRequest } from './restore-plan.js';

export const backupSetActions: ActionHandlers<'back-up-stack' | 'restore-stack' | 'cancel-stack-operation'> = {
  'back-up-stack': {
    schema: v.object({ kind: v.literal('back-up-stack'), stack: nameSchema, accept: v.boolean() }),
    async prepare({ stack, accept }, { cluster, call, mirror }) {
      await mirror.waitUntilLoaded(call.signal);
      const policy = findStackBackupPolicy(
        listMirroredStackServices(stack, mirror.state),
        await cluster.getCluster({}, call),
      );
      if (!policy)
        throw swarmError('STACK_BACKUP_IMPOSSIBLE', { stack, why: 'it is not deployed, or its backups are off' });
      const downtimes = await awaitDowntimes(cluster.previewStackBackup({ stack, accept }, call));
      const backupSet = createChange('create', 'backup set of', stack, {
        effects: [
          {
            kind: 'move',
            text: `stores its volumes, services, secrets, configs, project files and built images ${isBuiltIn(policy) ? 'on the nodes' : `in ${policy.target}`}`,
          },
          {
            kind: 'replace',
            text: `${policy.method === 'freeze' ? 'freezes' : 'stops'} the tasks that use its volumes for a short time${isBuiltIn(policy) ? '' : ', except those of PostgreSQL'}`,
          },
        ],
      });
      return {
        plan: createPlan(formatSwarmCommand('stack', 'backup', ...(accept ? ['--accept'] : []), stack), policy.target, {
          changes: [backupSet],
          losses: accept ? ['this set counts as good however much the data has shrunk, so older sets may expire'] : [],
          downtimes: describeDowntimes(downtimes),
        }),
        async run() {
          await cluster.backupStack({ stack, accept }, call);
          return { text: `stack ${stack} is being backed up` };
        },
      };
    },
  },
  'restore-stack': {
    schema: v.object({
      kind: v.literal('restore-stack'),
      stack: nameSchema,
      set: v.object({ id: nameSchema, cluster: nameSchema, target: nameSchema }),
      mode: v.picklist(['in-place', 'copy', 'test']),
      copyName: createTextSchema(512),
      allowEgress: v.boolean(),
      dropConstraints: v.boolean(),
    }),
    async prepare(action, context) {
      const { cluster, call, mirror } = context;
      const request = toRestoreRequest(action);
      const [preview] = await Promise.all([
        cluster.restoreStack({ ...request, dry_run: true, allow_partial: true }, call),
        mirror.waitUntilLoaded(call.signal),
      ]);
      const backupSet = must(preview.set, 'the set of a plan');
      // The plan shows what a partial set lacks as a loss, so confirming it is the consent.
      if (isPartialSet(backupSet) && preview.stack === backupSet.stack) request.allow_partial = true;
      const { revisions } = await fetchStackHistory(context, preview.stack, { withServices: false });
      const { questions } = preview;
      // The text of a question tells ages, so it must not be among the warnings, which are part of the plan's basis.
      const warnings = preview.warnings.filter((warning) => !questions.some(({ text }) => text === warning));
      const services = listMirroredStackServices(preview.stack, mirror.state);
      const plan = withQuestions(
        buildRestorePlan(request, { ...preview, warnings, set: backupSet }, services, revisions),
        questions,
        preview.stack,
      );
      return {
        plan,
        async run() {
          const { operation_id } = await cluster.restoreStack(
            { ...request, ...encodeConsent(plan.consent ?? {}), replace: preview.replaces },
            call,
          );
          // No operation was started: the restore would now replace something that appeared after the plan, and the
          // user has not agreed to that.
          if (operation_id === '') throw swarmError('PAGE_PLAN_CHANGED', {});
          return {
            text: request.test
              ? `the restore of ${backupSet.stack} is being tested`
              : `stack ${preview.stack} is being restored`,
          };
        },
      };
    },
  },
  'cancel-stack-operation': {
    schema: v.object({ kind: v.literal('cancel-stack-operation'), stack: nameSchema, operation: nameSchema }),
    async prepare({ stack, operation: id }, { cluster, call }) {
      const command = formatSwarmCommand('stack', 'cancel', stack);
      const operation = (await cluster.listStackBackups({}, call)).stacks.find(
        (candidate) => candidate.id === stack,
      )?.operation;
      if (operation?.id !== id) return createNoOpAction(command, 'this operation has already ended');
      const cancelEffect = describeCancelEffect(operation);
      return {
        plan: createPlan(command, [id, cancelEffect], {
          changes: [
            createChange('remove', `${operation.kind} of`, stack, { why: describeStackOperationProgress(operation) }),
          ],
          notes: [cancelEffect],
        }),
        async run() {
          await cluster.cancelStackOperation({ ref: stack }, call);
          return { text: `the ${operation.kind} of ${stack} is being cancelled` };
        },
      };
    },
  },
};

function describeCancelEffect({ kind, phase }: StackOperation): string {
  if (kind === 'backup') return 'Tasks that were stopped for it start again';
  if (kind === 'test') return 'Its copy is removed';
  return phase === 'preparing' || phase === 'copying'
    ? 'No service or volume has been changed yet'
    : 'It is too late to keep the old data in place: the restored data stays';
}
