import { must } from '../../../../lib/assert.js';
import { SimClock, type Millis } from '../../../../lib/clock.js';
import { silentLog } from '../../../../lib/log.js';
import { SeededRandom } from '../../../../lib/random.js';
import { makeAlertChannel, makeNotice } from '../../../../proto/alert-objects.js';
import type { NoticeInput } from '../../../../proto/gen/swarm/v1/Notice.js';
import type { AlertChannel } from '../../../../proto/types.js';
import type { StoreChange } from '../../../store/types.js';
import { localStore } from '../../../testing/store.js';
import { AlertDeliveryLoop } from '../deliverer.js';
import type { AlertChannelSpec, ChannelMessage, DeliveryResult, ChannelSender } from '../types.js';

/** A store with channels in virtual time, whose receivers are functions. */
export class ChannelWorld {
  readonly clock = new SimClock();
  readonly store = localStore(this.clock);
  readonly attempts: { channel: string; second: number; message: ChannelMessage }[] = [];
  /** By the name of a channel. The others take every message. */
  readonly receivers = new Map<string, ChannelSender>();
  confirmLead = (): Promise<void> => Promise.resolve();
  readonly #start = this.clock.now();

  readonly options = {
    store: this.store,
    clock: this.clock,
    random: new SeededRandom(1),
    log: silentLog,
    onFatal: (error: unknown): never => {
      throw error;
    },
    send: (channel: AlertChannelSpec, message: ChannelMessage, signal: AbortSignal): Promise<DeliveryResult> => {
      this.attempts.push({ channel: channel.name, second: (this.clock.now() - this.#start) / 1000, message });
      return this.receivers.get(channel.name)?.(channel, message, signal) ?? Promise.resolve({ result: 'sent' });
    },
  };

  lead(): AlertDeliveryLoop {
    const deliverer = new AlertDeliveryLoop({ ...this.options, confirmLead: () => this.confirmLead() });
    deliverer.start();
    return deliverer;
  }
  write(change: StoreChange): Promise<void> {
    return this.store.update(() => [change]);
  }
  /** Its id is its name. */
  add(name: string, kind: AlertChannelSpec['kind'] = 'webhook', url = ''): Promise<void> {
    const object = makeAlertChannel({ id: name, spec: { name, kind, url } });
    return this.write({ action: 'create', kind: 'alert_channel', object });
  }
  /** Stores a notice for all channels. */
  notify(id: string, more: NoticeInput = {}): Promise<void> {
    const channel_ids = [...this.store.view.alertChannels.values()].map((channel) => channel.id);
    const object = makeNotice({ id, incident_id: id, title: id, text: id, channel_ids, ...more });
    return this.write({ action: 'create', kind: 'notice', object });
  }
  answer(name: string, outcome: DeliveryResult): void {
    this.receivers.set(name, () => Promise.resolve(outcome));
  }
  pass(ms: Millis): Promise<void> {
    return this.clock.advance(ms);
  }
  channel(name: string): AlertChannel {
    return must(this.store.view.alertChannels.get(name), name);
  }
  attemptsAt(name: string): ChannelWorld['attempts'] {
    return this.attempts.filter(({ channel }) => channel === name);
  }
  /** Returns the ids of the messages of all attempts. */
  idsAt(name: string): string[] {
    return this.attemptsAt(name).map(({ message }) => message.id);
  }
}
