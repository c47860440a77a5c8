/**
 * Sends the stored notices (alert messages) to their channels (destinations such as a webhook). Also sends the periodic
 * messages that some kinds of channel need: pings for a dead man's switch, and repeats of firing alerts.
 *
 * A "receiver" is the server behind a channel.
 *
 * Owns: the status of channels, and notices once they are stored.
 * Watches: notices, channels, the end of incidents (groups of problems with one cause).
 * Never: waits for a receiver inside the loop; records a message as sent before the receiver has accepted it.
 */
import type { Millis } from '../../../lib/clock.js';
import type { TimelineNote } from '../../../model/timeline/types.js';
import type { AlertChannel, Notice } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { CHANNEL_KINDS } from './kinds/table.js';
import { toChannelMessage, buildTestMessage } from './messages.js';
import { ChannelBackoff, PERIODIC_INTERVAL_MS } from './channel-backoff.js';
import { planAttemptResult, getNoticeExpiry, findNextNotice, planNoticeSweep, acceptsNotices } from './queue.js';
import type { ChannelMessage, DeliveryResult, ChannelSender } from './types.js';

interface Options extends LoopOptions {
  send: ChannelSender;
  /** Resolves once a majority has confirmed that this manager leads. */
  confirmLead: () => Promise<void>;
}

/** What this leader knows of one channel beyond the store. Times are monotonic. */
interface ChannelState {
  backoff: ChannelBackoff;
  notBefore: Millis;
  nextPeriodicAt: Millis;
  /** The last attempt, until it is stored. `notice` is missing for pings and repeats. */
  unrecorded?: { outcome: DeliveryResult; notice: Notice | undefined; now: Millis } | undefined;
}

/** The loop's key for dropping undeliverable notices. The other keys are ids of channels. */
const SWEEP_KEY = 'sweep';

export class AlertDeliveryLoop extends KeyedLoop<Options> {
  readonly name = 'deliverer';
  readonly #states = new Map<string, ChannelState>();

  override async stop(): Promise<void> {
    await super.stop();
    this.#states.clear();
  }

  protected enqueueAll(): void {
    this.enqueue(SWEEP_KEY);
    for (const id of this.#states.keys()) this.enqueue(id);
    for (const { id } of this.options.store.view.alertChannels.values()) this.enqueue(id);
  }

  protected readonly watches: StoreEventHandlers = {
    alert_channel: () => this.enqueueAll(),
    notice: () => this.enqueueAll(),
    incident: ({ action }) => action === 'remove' && this.enqueueAll(),
  };

  /**
   * Sends the channel's next notice, or else its periodic messages. A channel is `stopped` once its receiver has said
   * that the URL will never work again.
   */
  protected async reconcile(key: string): Promise<void> {
    if (key === SWEEP_KEY) return this.#dropUndeliverableNotices();
    const { store, clock } = this.options;
    await this.#storeAttempt(key);
    const channel = store.view.alertChannels.get(key);
    if (!channel) {
      this.#states.delete(key);
      return this.jobs.cancel(key);
    }
    const state = this.#ensureState(channel);
    if (this.jobs.has(key) || state.unrecorded || channel.status.stopped) return;
    if (state.notBefore > clock.monotonic()) return this.enqueueAfter(key, state.notBefore - clock.monotonic());
    const notice = acceptsNotices(channel) ? findNextNotice(store.view, channel) : undefined;
    if (notice) return this.#send(channel, state, [toChannelMessage(store.view, notice)], notice);
    const periodic = this.#listPeriodicMessages(channel);
    if (periodic.length === 0) return;
    if (state.nextPeriodicAt > clock.monotonic())
      return this.enqueueAfter(key, state.nextPeriodicAt - clock.monotonic());
    await this.options.confirmLead();
    this.#send(channel, state, periodic);
  }

  async #dropUndeliverableNotices(): Promise<void> {
    const { store, clock } = this.options;
    await store.update((view) => planNoticeSweep(view, clock.now()), { loop: this.name });
    for (const notice of store.view.notices.values())
      this.enqueueAfter(SWEEP_KEY, getNoticeExpiry(notice) - clock.now());
  }

  #listPeriodicMessages({ spec, status }: AlertChannel): ChannelMessage[] {
    const { store, clock } = this.options;
    if (CHANNEL_KINDS[spec.kind].periodic === 'ping') return [buildTestMessage(store.view, 'ping', clock.now())];
    return status.firing.map((notice) => toChannelMessage(store.view, notice as Notice));
  }

  #send({ id, spec }: AlertChannel, state: ChannelState, messages: readonly ChannelMessage[], notice?: Notice): void {
    const { clock, send } = this.options;
    const startedAt = clock.monotonic();
    const sendAll = async (signal: AbortSignal): Promise<void> => {
      let outcome: DeliveryResult = { result: 'sent' };
      for (const message of messages) {
        outcome = await send(spec, message, signal);
        if (outcome.result === 'failed') break;
      }
      if (signal.aborted) return;
      if (!notice && outcome.result !== 'failed') state.nextPeriodicAt = startedAt + PERIODIC_INTERVAL_MS;
      state.notBefore = clock.monotonic() + state.backoff.nextDelay(outcome);
      state.unrecorded = { outcome, notice, now: clock.now() };
    };
    this.jobs.start(id, sendAll, () => this.enqueue(id));
  }

  async #storeAttempt(id: string): Promise<void> {
    const { store, log } = this.options;
    const [state, channel] = [this.#states.get(id), store.view.alertChannels.get(id)];
    const attempt = state?.unrecorded;
    if (!attempt || !channel) return;
    const { outcome, notice } = attempt;
    const notes = notice && outcome.result === 'sent' ? [buildSentNote(channel, notice)] : [];
    await store.update((view) => planAttemptResult(view, id, attempt), { loop: this.name, notes });
    state.unrecorded = undefined;
    if (outcome.result !== 'sent' && outcome.why !== channel.status.failure)
      log.warn({ channel: channel.spec.name, reason: outcome.why }, 'an alert channel fails');
  }

  #ensureState({ id, spec }: AlertChannel): ChannelState {
    const { random } = this.options;
    return this.#states.getOrInsertComputed(id, () => ({
      backoff: new ChannelBackoff(spec, random),
      notBefore: 0,
      nextPeriodicAt: 0,
    }));
  }
}

/** Returns the entry for the cluster's event history (the timeline). */
const buildSentNote = ({ id, spec }: AlertChannel, { kind, title, labels }: Notice): TimelineNote => ({
  type: 'alert.sent',
  subject: { kind: 'alert_channel', id, name: spec.name },
  stack: labels['stack'] ?? '',
  service: labels['service'] ?? '',
  node: labels['node'] ?? '',
  facts: { channel: spec.name, kind, title },
});
