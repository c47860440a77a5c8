/**
 * Sends the stored notices (alert messages) to their channels. Also sends the periodic messages that some kinds need:
 * pings for a dead man's switch, and repeats of firing alerts.
 *
 * Owns: the status of channels, and notices once they are stored.
 * Watches: notices, channels, the end of incidents.
 * Never: waits for a receiver inside the loop; records a message as sent before the receiver has accepted it.
 */
import type { Millis } from '../../../lib/clock.js';
import type { Note } from '../../../model/timeline/types.js';
import type { AlertChannel, Notice } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { Watches } from '../../store/watches.js';
import { KINDS } from './kinds/table.js';
import { messageOfNotice, testMessage } from './messages.js';
import { Pace, REGULAR_MS } from './pace.js';
import { afterAttempt, expiryOf, nextNotice, sweep, takesMessages } from './queue.js';
import type { Message, Outcome, Send } from './types.js';

interface Options extends LoopOptions {
  send: Send;
  /** Resolves once a majority has confirmed that this manager leads. */
  confirmLead: () => Promise<void>;
}

/** What this leader knows of one channel beyond the store. Times are monotonic. */
interface ChannelState {
  pace: Pace;
  notBefore: Millis;
  regularAt: Millis;
  /** The last attempt, until it is stored. `notice` is missing for pings and repeats. */
  unrecorded?: { outcome: Outcome; notice: Notice | undefined; now: Millis } | undefined;
}

/** The loop's key for dropping undeliverable notices. The other keys are ids of channels. */
const SWEEP = 'sweep';

export class Deliverer extends KeyedLoop<Options> {
  readonly name = 'deliverer';
  readonly #states = new Map<string, ChannelState>();

  override async stop(): Promise<void> {
    await super.stop();
    this.#states.clear();
  }

  protected enqueueAll(): void {
    this.enqueue(SWEEP);
    for (const id of this.#states.keys()) this.enqueue(id);
    for (const { id } of this.options.store.view.alertChannels.values()) this.enqueue(id);
  }

  protected readonly watches: Watches = {
    alert_channel: () => this.enqueueAll(),
    notice: () => this.enqueueAll(),
    incident: ({ action }) => action === 'remove' && this.enqueueAll(),
  };

  protected async reconcile(key: string): Promise<void> {
    if (key === SWEEP) return this.#sweep();
    const { store, clock } = this.options;
    await this.#record(key);
    const channel = store.view.alertChannels.get(key);
    if (!channel) {
      this.#states.delete(key);
      return this.jobs.cancel(key);
    }
    const state = this.#stateOf(channel);
    if (this.jobs.has(key) || state.unrecorded || channel.status.stopped) return;
    if (state.notBefore > clock.monotonic()) return this.enqueueAfter(key, state.notBefore - clock.monotonic());
    const notice = takesMessages(channel) ? nextNotice(store.view, channel) : undefined;
    if (notice) return this.#send(channel, state, [messageOfNotice(store.view, notice)], notice);
    const regular = this.#regularMessages(channel);
    if (regular.length === 0) return;
    if (state.regularAt > clock.monotonic()) return this.enqueueAfter(key, state.regularAt - clock.monotonic());
    await this.options.confirmLead();
    this.#send(channel, state, regular);
  }

  async #sweep(): Promise<void> {
    const { store, clock } = this.options;
    await store.update((view) => sweep(view, clock.now()), { loop: this.name });
    for (const notice of store.view.notices.values()) this.enqueueAfter(SWEEP, expiryOf(notice) - clock.now());
  }

  #regularMessages({ spec, status }: AlertChannel): Message[] {
    const { store, clock } = this.options;
    if (KINDS[spec.kind].regularly === 'ping') return [testMessage(store.view, 'ping', clock.now())];
    return status.firing.map((notice) => messageOfNotice(store.view, notice as Notice));
  }

  #send({ id, spec }: AlertChannel, state: ChannelState, messages: readonly Message[], notice?: Notice): void {
    const { clock, send } = this.options;
    const began = clock.monotonic();
    const sendAll = async (signal: AbortSignal): Promise<void> => {
      let outcome: Outcome = { result: 'sent' };
      for (const message of messages) {
        outcome = await send(spec, message, signal);
        if (outcome.result === 'failed') break;
      }
      if (signal.aborted) return;
      if (!notice && outcome.result !== 'failed') state.regularAt = began + REGULAR_MS;
      state.notBefore = clock.monotonic() + state.pace.after(outcome);
      state.unrecorded = { outcome, notice, now: clock.now() };
    };
    this.jobs.start(id, sendAll, () => this.enqueue(id));
  }

  async #record(id: string): Promise<void> {
    const { store, log } = this.options;
    const [state, channel] = [this.#states.get(id), store.view.alertChannels.get(id)];
    const attempt = state?.unrecorded;
    if (!attempt || !channel) return;
    const { outcome, notice } = attempt;
    const notes = notice && outcome.result === 'sent' ? [sentNote(channel, notice)] : [];
    await store.update((view) => afterAttempt(view, id, attempt), { loop: this.name, notes });
    state.unrecorded = undefined;
    if (outcome.result !== 'sent' && outcome.why !== channel.status.failure)
      log.warn({ channel: channel.spec.name, reason: outcome.why }, 'an alert channel fails');
  }

  #stateOf({ id, spec }: AlertChannel): ChannelState {
    const { random } = this.options;
    const state = this.#states.get(id) ?? {
      pace: new Pace(spec, random),
      notBefore: 0,
      regularAt: 0,
    };
    this.#states.set(id, state);
    return state;
  }
}

const sentNote = ({ id, spec }: AlertChannel, { kind, title, labels }: Notice): Note => ({
  type: 'alert.sent',
  subject: { kind: 'alert_channel', id, name: spec.name },
  stack: labels['stack'] ?? '',
  service: labels['service'] ?? '',
  node: labels['node'] ?? '',
  facts: { channel: spec.name, kind, title },
});
