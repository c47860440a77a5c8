/** The web UI's actions for `swarm alert silence` and `swarm alert unsilence`. */
import * as v from 'valibot';
import { nanosToMillis, parseTime } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { formatSpan } from '../../../lib/format.js';
import { parseDuration } from '../../../lib/units.js';
import { checkSilence, silencedText } from '../../../model/health/muting.js';
import { makeSilence } from '../../../proto/alert-objects.js';
import type { Silence } from '../../../proto/types.js';
import type { Context } from '../context.js';
import { change, needless, planOf, swarm, typed, type Kinds } from './kind.js';

const target = typed(512);
const operands = (ref: string): string[] => (ref === '' ? [] : [ref]);
const shown = (ref: string): string => (ref === '' ? 'the whole cluster' : ref.replace('/', ' '));

async function silenceOf({ cluster, call }: Context, ref: string): Promise<Silence | undefined> {
  const silences = (await cluster.getHealth({}, call)).silences.map(makeSilence);
  return silences.find(({ id }) => id === ref) ?? silences.find(({ name }) => name === ref);
}

const restOf = ({ until }: Silence, { clock }: Context): string => formatSpan(parseTime(until) - clock.now());

export const silenceKinds: Kinds<'silence' | 'end-silence'> = {
  silence: {
    shape: v.object({ kind: v.literal('silence'), target, duration: typed(100), comment: typed(10_000) }),
    async prepare({ target: ref, duration: span, comment }, context) {
      const duration = parseDuration(span);
      if (duration === undefined)
        throw swarmError('INVALID_FIELD', { field: 'duration', value: span, expected: 'write it as 30m, 2h or 1h30m' });
      checkSilence(duration, comment);
      const old = await silenceOf(context, ref);
      const flags = ['--for', span, ...(comment === '' ? [] : ['--comment', comment])];
      const length = formatSpan(nanosToMillis(duration));
      const differences = [
        { key: 'ends in', old: old ? restOf(old, context) : null, new: length },
        { key: 'comment', old: old?.comment || null, new: comment || null },
      ].filter((each) => each.old !== each.new);
      const covered =
        ref === ''
          ? 'no alerts are sent, unless the managers lose their majority'
          : 'no alerts are sent about it, or about services that fail with it';
      return {
        plan: planOf(swarm('alert', 'silence', ...operands(ref), ...flags), old?.until, {
          changes: [change(old ? 'update' : 'create', 'silence of', shown(ref), { differences })],
          notes: [`${covered}. Problems that remain are reported when the silence ends`],
        }),
        async run() {
          const silence = await context.cluster.setSilence({ target: ref, duration, comment }, context.call);
          return { text: `no alerts about ${silencedText(silence)} for ${length}` };
        },
      };
    },
  },

  'end-silence': {
    shape: v.object({ kind: v.literal('end-silence'), target }),
    async prepare({ target: ref }, context) {
      const command = swarm('alert', 'unsilence', ...operands(ref));
      const old = await silenceOf(context, ref);
      if (!old) return needless(command, `there is no silence of ${shown(ref)}`);
      return {
        plan: planOf(command, old.until, {
          changes: [change('remove', 'silence of', silencedText(old), { why: `${restOf(old, context)} left` })],
          notes: ['alerts are sent again, also about what is wrong now'],
        }),
        async run() {
          await context.cluster.endSilence({ target: ref }, context.call);
          return { text: `the silence of ${silencedText(old)} has ended` };
        },
      };
    },
  },
};
