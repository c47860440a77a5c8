/**
 * The web UI's actions for `swarm alert silence` and `swarm alert unsilence`. A silence suppresses alerts for a time.
 * Each action returns a plan for the user to confirm, and a function that runs it. The plan depends on the existing
 * silence's end (`until`): if that changes before the user confirms, the action is refused. The `target` is a text such
 * as "service/web", or "" for the whole cluster.
 */
import * as v from 'valibot';
import { nanosToMillis, parseTime } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { formatSpan } from '../../../lib/format.js';
import { parseDuration } from '../../../lib/units.js';
import { validateSilence, describeSilenceScope } from '../../../model/health/muting.js';
import { makeSilence } from '../../../proto/alert-objects.js';
import type { Silence } from '../../../proto/types.js';
import type { WebUiCallContext } from '../context.js';
import {
  createChange,
  createNoOpAction,
  createPlan,
  formatSwarmCommand,
  createTextSchema,
  type ActionHandlers,
} from './action-handler.js';

const targetSchema = createTextSchema(512);
const toOperands = (ref: string): string[] => (ref === '' ? [] : [ref]);
const formatTarget = (ref: string): string => (ref === '' ? 'the whole cluster' : ref.replace('/', ' '));

async function findSilence({ cluster, call }: WebUiCallContext, ref: string): Promise<Silence | undefined> {
  const silences = (await cluster.getHealth({}, call)).silences.map(makeSilence);
  return silences.find(({ id }) => id === ref) ?? silences.find(({ name }) => name === ref);
}

const formatTimeLeft = ({ until }: Silence, { clock }: WebUiCallContext): string =>
  formatSpan(parseTime(until) - clock.now());

export const silenceActions: ActionHandlers<'silence' | 'end-silence'> = {
  silence: {
    schema: v.object({
      kind: v.literal('silence'),
      target: targetSchema,
      duration: createTextSchema(100),
      comment: createTextSchema(10_000),
    }),
    async prepare({ target: ref, duration: durationText, comment }, context) {
      const duration = parseDuration(durationText);
      if (duration === undefined)
        throw swarmError('INVALID_FIELD', {
          field: 'duration',
          value: durationText,
          expected: 'write it as 30m, 2h or 1h30m',
        });
      validateSilence(duration, comment);
      const existing = await findSilence(context, ref);
      const flags = ['--for', durationText, ...(comment === '' ? [] : ['--comment', comment])];
      const length = formatSpan(nanosToMillis(duration));
      const differences = [
        { key: 'ends in', old: existing ? formatTimeLeft(existing, context) : null, new: length },
        { key: 'comment', old: existing?.comment || null, new: comment || null },
      ].filter((difference) => difference.old !== difference.new);
      const scopeNote =
        ref === ''
          ? 'no alerts are sent, unless the managers lose their majority'
          : 'no alerts are sent about it, or about services that fail with it';
      return {
        plan: createPlan(formatSwarmCommand('alert', 'silence', ...toOperands(ref), ...flags), existing?.until, {
          changes: [createChange(existing ? 'update' : 'create', 'silence of', formatTarget(ref), { differences })],
          notes: [`${scopeNote}. Problems that remain are reported when the silence ends`],
        }),
        async run() {
          const silence = await context.cluster.setSilence({ target: ref, duration, comment }, context.call);
          return { text: `no alerts about ${describeSilenceScope(silence)} for ${length}` };
        },
      };
    },
  },

  'end-silence': {
    schema: v.object({ kind: v.literal('end-silence'), target: targetSchema }),
    async prepare({ target: ref }, context) {
      const command = formatSwarmCommand('alert', 'unsilence', ...toOperands(ref));
      const existing = await findSilence(context, ref);
      if (!existing) return createNoOpAction(command, `there is no silence of ${formatTarget(ref)}`);
      return {
        plan: createPlan(command, existing.until, {
          changes: [
            createChange('remove', 'silence of', describeSilenceScope(existing), {
              why: `${formatTimeLeft(existing, context)} left`,
            }),
          ],
          notes: ['alerts are sent again, also about what is wrong now'],
        }),
        async run() {
          await context.cluster.endSilence({ target: ref }, context.call);
          return { text: `the silence of ${describeSilenceScope(existing)} has ended` };
        },
      };
    },
  },
};
