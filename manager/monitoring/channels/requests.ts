import { X509Certificate } from 'node:crypto';
import { rfc3339, type Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { newId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import type { Call } from '../../../model/cluster-api.js';
import { knownFeatures } from '../../../model/features/features.js';
import { makeAlertChannel } from '../../../proto/alert-objects.js';
import type { AddAlertChannelRequest } from '../../../proto/gen/swarm/v1/AddAlertChannelRequest.js';
import type { AddAlertChannelResponse } from '../../../proto/gen/swarm/v1/AddAlertChannelResponse.js';
import type { AlertChannel } from '../../../proto/types.js';
import { checkAvailable } from '../../rules/objects/levels.js';
import { shownChannel } from '../../rules/objects/redact.js';
import { resolveAlertChannel } from '../../rules/objects/resolve.js';
import { checkCount, invalid, isServiceName, problem } from '../../rules/validate/problem.js';
import type { Store, StoreView } from '../../store/types.js';
import { isSigningSecret, newSigningSecret } from './kinds/webhook.js';
import { testMessage } from './messages.js';
import { queueOf, statusAfter, withStatus } from './queue.js';
import { sender } from './send.js';
import type { ChannelSpec, Outcome } from './types.js';
import { parseChannelUrl } from './url.js';

interface Options {
  store: Store;
  random: Random;
  clock: Clock;
}

/** Handles the API requests for alert channels. A URL is stored only after a test message has reached it. */
export class AlertChannelApi {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  list(): { channels: AlertChannel[]; waiting: Record<string, number> } {
    const { view } = this.#options.store;
    const channels = [...view.alertChannels.values()].map(shownChannel);
    return { channels, waiting: Object.fromEntries(channels.map(({ id }) => [id, queueOf(view, id).length])) };
  }

  get(ref: string): AlertChannel {
    return shownChannel(resolveAlertChannel(this.#options.store.view, ref));
  }

  async add(request: AddAlertChannelRequest, { signal, author = '' }: Call): Promise<AddAlertChannelResponse> {
    const { store, random, clock } = this.#options;
    const given = specOf(store.view, request);
    const made = given.kind === 'webhook' && given.signing_secret === '' ? newSigningSecret(random) : '';
    const spec = { ...given, signing_secret: given.signing_secret || made };
    const object = makeAlertChannel({ id: newId(random), spec, status: { delivered_at: rfc3339(clock.now()) } });
    // These checks come before the test message, since people see that message.
    checkAvailable(knownFeatures, store.view, 'Change', { alert_channel: object });
    checkRoom(store.view, spec);
    const outcome = await this.#sendTest(spec, signal);
    if (outcome.result !== 'sent') throw swarmError('CHANNEL_NOT_ADDED', { kind: spec.kind, why: outcome.why });
    await store.update(
      (view) => {
        checkRoom(view, spec);
        return [{ action: 'create', kind: 'alert_channel', object }];
      },
      { author },
    );
    return { channel: this.get(object.id), signing_secret: made };
  }

  /** Records the outcome, so a success lets a stopped channel get messages again. */
  async test(ref: string, { signal }: Call): Promise<void> {
    const { store, clock } = this.#options;
    const { id, spec } = resolveAlertChannel(store.view, ref);
    const outcome = await this.#sendTest(spec, signal);
    const now = clock.now();
    await store.update((view) => {
      const channel = resolveAlertChannel(view, id);
      const delivered = outcome.result === 'sent' && { delivered_at: rfc3339(now) };
      return withStatus(channel, { ...statusAfter(channel.status, outcome, now), ...delivered });
    });
    if (outcome.result !== 'sent') throw swarmError('CHANNEL_TEST_FAILED', { name: spec.name, why: outcome.why });
  }

  remove(ref: string, { author = '' }: Call): Promise<void> {
    return this.#options.store.update(
      (view) => [{ action: 'remove', kind: 'alert_channel', object: resolveAlertChannel(view, ref) }],
      { author },
    );
  }

  async #sendTest(spec: ChannelSpec, signal: AbortSignal): Promise<Outcome> {
    const { store, clock, random } = this.#options;
    const outcome = await sender(clock)(spec, testMessage(store.view, newId(random), clock.now()), signal);
    if (signal.aborted) throw swarmError('CANCELLED', { why: 'the caller has left' });
    return outcome;
  }
}

function specOf(view: StoreView, request: AddAlertChannelRequest): ChannelSpec {
  const { kind, url } = parseChannelUrl(request.url, request.kind);
  const name = request.name.trim() || freeName(view, kind);
  if (!isServiceName(name))
    throw invalid('name of an alert channel', name, `at most ${limits.name_length_max} letters, digits, "-" and "_"`);
  const secret = request.signing_secret.trim();
  if (secret !== '' && kind !== 'webhook') throw problem(`only a webhook has a signing secret, but this is ${kind}`);
  if (secret !== '' && !isSigningSecret(secret))
    throw problem('a signing secret is "whsec_" followed by 24 to 64 bytes in base64');
  const ca = request.ca_certificate;
  if (ca !== '' && !isCertificate(ca))
    throw problem(`the authority must be a certificate in PEM format, of at most ${limits.channel_ca_bytes_max} bytes`);
  return { name, kind, url, signing_secret: secret, ca_certificate: ca };
}

function freeName({ alertChannels }: StoreView, kind: string): string {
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

function checkRoom({ alertChannels }: StoreView, spec: ChannelSpec): void {
  const others = [...alertChannels.values()];
  const twin = others.find((other) => other.spec.url === spec.url);
  if (twin) throw swarmError('CHANNEL_EXISTS', { name: twin.spec.name });
  if (alertChannels.byName(spec.name)) throw swarmError('NAME_CONFLICT', { kind: 'alert channel', name: spec.name });
  checkCount('alert channels', [...others, spec], limits.alert_channels_max);
}
