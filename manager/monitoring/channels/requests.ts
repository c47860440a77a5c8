import { X509Certificate } from 'node:crypto';
import { formatRfc3339, type Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import type { ClusterCall } from '../../../model/cluster-api.js';
import { validateStackName } from '../../../model/stack/name.js';
import { makeAlertChannel } from '../../../proto/alert-objects.js';
import type { AddAlertChannelRequest } from '../../../proto/gen/swarm/v1/AddAlertChannelRequest.js';
import type { AddAlertChannelResponse } from '../../../proto/gen/swarm/v1/AddAlertChannelResponse.js';
import type { AlertChannel } from '../../../proto/types.js';
import { redactAlertChannel } from '../../rules/objects/redact.js';
import { resolveAlertChannel } from '../../rules/objects/resolve.js';
import { checkCount, fieldError, isNameComponent, specError } from '../../rules/validate/errors.js';
import type { Store, StoreView } from '../../store/types.js';
import { withKnownDeploys } from './deploy-notice-loop.js';
import { CHANNEL_KINDS } from './kinds/table.js';
import { isSigningSecret, generateSigningSecret } from './kinds/webhook.js';
import { buildTestMessage } from './messages.js';
import { listQueuedNotices, computeChannelStatus, planStatusUpdate } from './queue.js';
import { createChannelSender } from './send.js';
import type { AlertChannelSpec, DeliveryResult } from './types.js';
import { parseChannelUrl } from './url.js';

interface Options {
  store: Store;
  random: Random;
  clock: Clock;
}

/**
 * Handles the API requests for alert channels: the receivers of alerts, such as webhooks. A channel is stored only
 * after a test message has reached its URL.
 */
export class AlertChannelApi {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Returns the channels without their secrets, and in `waiting` the number of queued notifications by channel id. */
  list(): { channels: AlertChannel[]; waiting: Record<string, number> } {
    const { view } = this.#options.store;
    const channels = [...view.alertChannels.values()].map(redactAlertChannel);
    return {
      channels,
      waiting: Object.fromEntries(channels.map(({ id }) => [id, listQueuedNotices(view, id).length])),
    };
  }

  get(ref: string): AlertChannel {
    return redactAlertChannel(resolveAlertChannel(this.#options.store.view, ref));
  }

  async add(request: AddAlertChannelRequest, { signal, author = '' }: ClusterCall): Promise<AddAlertChannelResponse> {
    const { store, random, clock } = this.#options;
    const requested = parseChannelSpec(store.view, request);
    const generatedSecret =
      requested.kind === 'webhook' && requested.signing_secret === '' ? generateSigningSecret(random) : '';
    const spec = { ...requested, signing_secret: requested.signing_secret || generatedSecret };
    const object = makeAlertChannel({
      id: generateId(random),
      spec,
      status: { delivered_at: formatRfc3339(clock.now()) },
    });
    // Check before sending the test message, so that nobody gets a message for a channel that is then refused.
    checkCanAdd(store.view, spec);
    const outcome = await this.#sendTest(spec, signal);
    if (outcome.result !== 'sent') throw swarmError('CHANNEL_NOT_ADDED', { kind: spec.kind, why: outcome.why });
    await store.update(
      (view) => {
        checkCanAdd(view, spec);
        return [{ action: 'create', kind: 'alert_channel', object: withKnownDeploys(view, object) }];
      },
      { author },
    );
    return { channel: this.get(object.id), signing_secret: generatedSecret };
  }

  /**
   * Sends a test message, and records the outcome. A success revives a channel that was stopped because its receiver
   * had rejected the URL for good.
   */
  async test(ref: string, { signal }: ClusterCall): Promise<void> {
    const { store, clock } = this.#options;
    const { id, spec } = resolveAlertChannel(store.view, ref);
    const outcome = await this.#sendTest(spec, signal);
    const now = clock.now();
    await store.update((view) => {
      const channel = resolveAlertChannel(view, id);
      const delivered = outcome.result === 'sent' && { delivered_at: formatRfc3339(now) };
      return planStatusUpdate(channel, { ...computeChannelStatus(channel.status, outcome, now), ...delivered });
    });
    if (outcome.result !== 'sent') throw swarmError('CHANNEL_TEST_FAILED', { name: spec.name, why: outcome.why });
  }

  remove(ref: string, { author = '' }: ClusterCall): Promise<void> {
    return this.#options.store.update(
      (view) => [{ action: 'remove', kind: 'alert_channel', object: resolveAlertChannel(view, ref) }],
      { author },
    );
  }

  async #sendTest(spec: AlertChannelSpec, signal: AbortSignal): Promise<DeliveryResult> {
    const { store, clock, random } = this.#options;
    const outcome = await createChannelSender(clock)(
      spec,
      buildTestMessage(store.view, generateId(random), clock.now()),
      signal,
    );
    if (signal.aborted) throw swarmError('CANCELLED', { why: 'the caller has left' });
    return outcome;
  }
}

function parseChannelSpec(view: StoreView, request: AddAlertChannelRequest): AlertChannelSpec {
  const { kind, url } = parseChannelUrl(request.url, request.kind);
  const name = request.name.trim() || pickUnusedName(view, kind);
  if (!isNameComponent(name))
    throw fieldError(
      'name of an alert channel',
      name,
      `at most ${limits.name_length_max} letters, digits, "-" and "_"`,
    );
  const secret = request.signing_secret.trim();
  if (secret !== '' && kind !== 'webhook') throw specError(`only a webhook has a signing secret, but this is ${kind}`);
  if (secret !== '' && !isSigningSecret(secret))
    throw specError('a signing secret is "whsec_" followed by 24 to 64 bytes in base64');
  const ca = request.ca_certificate;
  if (ca !== '' && !isCertificate(ca))
    throw specError(
      `the authority must be a certificate in PEM format, of at most ${limits.channel_ca_bytes_max} bytes`,
    );
  const deploy_stacks = [...new Set(request.deploy_stacks.map(validateStackName))];
  checkCount('stacks of a channel', deploy_stacks, limits.channel_stacks_max);
  if (deploy_stacks.length > 0 && CHANNEL_KINDS[kind].periodic)
    throw specError(`a channel of the kind ${kind} cannot take deploys, since it shows no single messages`);
  return { name, kind, url, signing_secret: secret, ca_certificate: ca, deploy_stacks };
}

function pickUnusedName({ alertChannels }: StoreView, kind: string): string {
  let name = kind;
  for (let number = 2; alertChannels.byName(name); number++) name = `${kind}-${number}`;
  return name;
}

export function isCertificate(pem: string): boolean {
  if (pem.length > limits.channel_ca_bytes_max || pem.includes('PRIVATE KEY')) return false;
  try {
    return new X509Certificate(pem).raw.length > 0;
  } catch {
    return false;
  }
}

/** One URL may be a channel for alerts, and another for deploys. */
const sharesMessages = ({ deploy_stacks: a }: AlertChannelSpec, { deploy_stacks: b }: AlertChannelSpec): boolean =>
  a.length + b.length === 0 || a.some((stack) => b.includes(stack));

function checkCanAdd({ alertChannels }: StoreView, spec: AlertChannelSpec): void {
  const others = [...alertChannels.values()];
  const duplicate = others.find((other) => other.spec.url === spec.url && sharesMessages(other.spec, spec));
  if (duplicate) throw swarmError('CHANNEL_EXISTS', { name: duplicate.spec.name });
  if (alertChannels.byName(spec.name)) throw swarmError('NAME_CONFLICT', { kind: 'alert channel', name: spec.name });
  checkCount('alert channels', [...others, spec], limits.alert_channels_max);
}
