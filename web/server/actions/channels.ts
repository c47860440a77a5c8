/**
 * The web UI's actions for `swarm alert add`, `test` and `rm`. Each returns a plan for the user to confirm, and a
 * function that runs it. The second argument of `createPlan` has the facts that must be unchanged when the user
 * confirms. A channel is a URL that alerts are sent to. A channel of the kind `deadman` (a dead man's switch) gets a
 * regular ping instead of alerts.
 */
import * as v from 'valibot';
import { swarmError } from '../../../lib/errors.js';
import { formatCount } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import { describeChannelMessages } from '../../../model/health/channel-state.js';
import { makeAlertChannel } from '../../../proto/alert-objects.js';
import type { AlertChannelSummary, AlertReceiverKind } from '../../protocol/alerts.js';
import { listChannels } from '../alerts.js';
import { nameSchema } from '../call-handler.js';
import {
  createChange,
  createPlan,
  formatSwarmCommand,
  createTextSchema,
  type ActionHandlers,
} from './action-handler.js';

/** Has custom error messages, since the default ones would quote the URL, which is a secret. */
const urlSchema = v.pipe(
  v.string('it must be text'),
  v.maxLength(limits.channel_url_bytes_max, `it is longer than ${limits.channel_url_bytes_max} bytes`),
  v.trim(),
);

/** Not validated further here, since the manager rejects unknown kinds. */
const receiverSchema = v.optional(v.custom<AlertReceiverKind>((kind) => typeof kind === 'string' && kind.length < 100));

function requireChannel(channels: readonly AlertChannelSummary[], ref: string): AlertChannelSummary {
  const channel = channels.find((candidate) => candidate.name === ref);
  if (!channel) throw swarmError('NOT_FOUND', { kind: 'alert channel', ref });
  return channel;
}

export const channelActions: ActionHandlers<'add-channel' | 'test-channel' | 'remove-channel'> = {
  'add-channel': {
    schema: v.object({
      kind: v.literal('add-channel'),
      url: urlSchema,
      name: createTextSchema(512),
      receiver: receiverSchema,
      deploys: v.optional(createTextSchema(limits.page_path_max)),
    }),
    async prepare({ url: channelUrl, name: channelName, receiver: kind = '', deploys = '' }, context) {
      if ((await listChannels(context)).some((candidate) => candidate.name === channelName))
        throw swarmError('NAME_CONFLICT', { kind: 'alert channel', name: channelName });
      const deploy_stacks = deploys.split(',').flatMap((stack) => stack.trim() || []);
      const flags = [
        ...(channelName === '' ? [] : ['--name', channelName]),
        ...(kind === '' ? [] : ['--kind', kind]),
        ...deploy_stacks.flatMap((stack) => ['--deploys', stack]),
      ];
      const effects = [
        { kind: 'start', text: 'sends a test message, and stores the channel only if that arrives' } as const,
      ];
      return {
        plan: createPlan(formatSwarmCommand('alert', 'add', ...flags), null, {
          changes: [
            createChange('create', 'channel', channelName, {
              why: channelName === '' ? 'named after its kind' : '',
              effects,
            }),
          ],
          notes: ['the URL is stored as a secret, and is never shown again. The command prompts for it'],
        }),
        async run() {
          const request = {
            url: channelUrl,
            name: channelName,
            kind,
            signing_secret: '',
            ca_certificate: '',
            deploy_stacks,
          };
          const { channel, signing_secret: secret } = await context.cluster.addAlertChannel(request, context.call);
          const { spec } = makeAlertChannel(channel ?? {});
          const text =
            spec.kind === 'deadman'
              ? `the first ping was delivered. The leader now sends one to ${spec.name} every minute`
              : `a test message was delivered. Channel ${spec.name} now gets ${describeChannelMessages(spec)}`;
          return { text, ...(secret !== '' && { secret }) };
        },
      };
    },
  },

  'test-channel': {
    schema: v.object({ kind: v.literal('test-channel'), channel: nameSchema }),
    async prepare({ channel: ref }, context) {
      const { state } = requireChannel(await listChannels(context), ref);
      const resumeNote = state === 'stopped' ? ['if the test message arrives, the channel gets alerts again'] : [];
      return {
        plan: createPlan(formatSwarmCommand('alert', 'test', ref), null, {
          notes: [`a manager sends a test message to ${ref}. All who read this channel will see it`, ...resumeNote],
        }),
        async run() {
          await context.cluster.testAlertChannel({ ref }, context.call);
          return { text: `a test message was delivered to ${ref}` };
        },
      };
    },
  },

  'remove-channel': {
    schema: v.object({ kind: v.literal('remove-channel'), channel: nameSchema }),
    async prepare({ channel: ref }, context) {
      const channels = await listChannels(context);
      const { kind, waiting } = requireChannel(channels, ref);
      const forAlerts = channels.filter((channel) => channel.kind !== 'deadman' && channel.deployStacks.length === 0);
      const isLastAlertChannel = forAlerts.length === 1 && forAlerts[0]?.name === ref;
      return {
        plan: createPlan(formatSwarmCommand('alert', 'rm', ref), [kind, isLastAlertChannel], {
          changes: [createChange('remove', 'channel', ref, { why: kind === ref ? '' : kind })],
          notes: ['its URL is deleted. To add the channel again, you need the URL again'],
          warnings: [
            ...(isLastAlertChannel ? ['no other channel gets messages, so nobody will get alerts'] : []),
            ...(waiting > 0 ? [`this drops ${formatCount(waiting, 'undelivered message')}`] : []),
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
