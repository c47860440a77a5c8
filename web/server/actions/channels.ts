/** The web UI's actions for `swarm alert add`, `test` and `rm`. */
import * as v from 'valibot';
import { swarmError } from '../../../lib/errors.js';
import { counted } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import { makeAlertChannel } from '../../../proto/alert-objects.js';
import type { AlertChannelSummary, ChannelKind } from '../../protocol/alerts.js';
import { listChannels } from '../alerts.js';
import { name } from '../row.js';
import { change, planOf, swarm, typed, type Kinds } from './kind.js';

/** Has custom error messages, since the default ones would quote the URL, which is a secret. */
const url = v.pipe(
  v.string('it must be text'),
  v.maxLength(limits.channel_url_bytes_max, `it is longer than ${limits.channel_url_bytes_max} bytes`),
  v.trim(),
);

/** Not validated further here, since the manager rejects unknown kinds. */
const receiver = v.optional(v.custom<ChannelKind>((kind) => typeof kind === 'string' && kind.length < 100));

function named(channels: readonly AlertChannelSummary[], ref: string): AlertChannelSummary {
  const channel = channels.find((each) => each.name === ref);
  if (!channel) throw swarmError('NOT_FOUND', { kind: 'alert channel', ref });
  return channel;
}

export const channelKinds: Kinds<'add-channel' | 'test-channel' | 'remove-channel'> = {
  'add-channel': {
    shape: v.object({ kind: v.literal('add-channel'), url, name: typed(512), receiver }),
    async prepare({ url: address, name: given, receiver: kind = '' }, context) {
      if ((await listChannels(context)).some((each) => each.name === given))
        throw swarmError('NAME_CONFLICT', { kind: 'alert channel', name: given });
      const flags = [...(given === '' ? [] : ['--name', given]), ...(kind === '' ? [] : ['--kind', kind])];
      const effects = [
        { kind: 'start', text: 'sends a test message, and stores the channel only if that arrives' } as const,
      ];
      return {
        plan: planOf(swarm('alert', 'add', ...flags), null, {
          changes: [change('create', 'channel', given, { why: given === '' ? 'named after its kind' : '', effects })],
          notes: ['the URL is stored as a secret, and is never shown again. The command prompts for it'],
        }),
        async run() {
          const request = { url: address, name: given, kind, signing_secret: '', ca_certificate: '' };
          const { channel, signing_secret: secret } = await context.cluster.addAlertChannel(request, context.call);
          const { spec } = makeAlertChannel(channel ?? {});
          const text =
            spec.kind === 'deadman'
              ? `the first ping was delivered. The leader now sends one to ${spec.name} every minute`
              : `a test message was delivered. Alerts now go to channel ${spec.name}`;
          return { text, ...(secret !== '' && { secret }) };
        },
      };
    },
  },

  'test-channel': {
    shape: v.object({ kind: v.literal('test-channel'), channel: name }),
    async prepare({ channel: ref }, context) {
      const { state } = named(await listChannels(context), ref);
      const again = state === 'stopped' ? ['if the test message arrives, the channel gets alerts again'] : [];
      return {
        plan: planOf(swarm('alert', 'test', ref), null, {
          notes: [`a manager sends a test message to ${ref}. All who read this channel will see it`, ...again],
        }),
        async run() {
          await context.cluster.testAlertChannel({ ref }, context.call);
          return { text: `a test message was delivered to ${ref}` };
        },
      };
    },
  },

  'remove-channel': {
    shape: v.object({ kind: v.literal('remove-channel'), channel: name }),
    async prepare({ channel: ref }, context) {
      const channels = await listChannels(context);
      const { kind, waiting } = named(channels, ref);
      const isLast = kind !== 'deadman' && channels.every((each) => each.name === ref || each.kind === 'deadman');
      return {
        plan: planOf(swarm('alert', 'rm', ref), [kind, isLast], {
          changes: [change('remove', 'channel', ref, { why: kind === ref ? '' : kind })],
          notes: ['its URL is deleted. To add the channel again, you need the URL again'],
          warnings: [
            ...(isLast ? ['no other channel gets messages, so nobody will get alerts'] : []),
            ...(waiting > 0 ? [`this drops ${counted(waiting, 'undelivered message')}`] : []),
          ],
        }),
        async run() {
          await context.cluster.removeAlertChannel({ ref }, context.call);
          return { text: `the channel ${ref} is removed` };
        },
      };
    },
  },
};
