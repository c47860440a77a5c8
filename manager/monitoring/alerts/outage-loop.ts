/**
 * After an election, records how long the cluster had no leader, and notifies the alert channels once.
 *
 * Owns: `Cluster.last_outage`.
 * Watches: the all-clear notices of managers that reported the outage while it lasted.
 * Writes: the cluster, and a notice for the channels that got no such report.
 */
import { parseTime, rfc3339, type Millis } from '../../../lib/clock.js';
import { formatSpan } from '../../../lib/format.js';
import { capital } from '../../../lib/human.js';
import { newId } from '../../../lib/id.js';
import { OUTAGES_LEVEL } from '../../../model/features/table.js';
import { activeSilences } from '../../../model/health/muting.js';
import { lengthOf, outageText, WAS_DOWN } from '../../../model/health/outage.js';
import { timesOf } from '../../../model/health/times.js';
import { leaderlessUntil } from '../../../model/node/reboot.js';
import { makeNotice } from '../../../proto/alert-objects.js';
import type { Downtime } from '../../../proto/gen/swarm/v1/Downtime.js';
import type { Notice } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import type { Watches } from '../../store/watches.js';
import { takesMessages } from '../channels/queue.js';
import { NOTE_EVERY, type Contact, type Gap } from './contact.js';

const KEY = 'cluster';
/**
 * Longer than an election, and than a restart of the only manager, even if that manager crashed just before it would
 * have saved its last contact with a leader.
 */
const OUTAGE_MIN: Millis = 20_000;
/** Time for the other managers to store their all-clears. */
const TELL_AFTER: Millis = 20_000;

export class OutageLoop extends KeyedLoop<LoopOptions & { contact: Pick<Contact, 'gap' | 'forget'> }> {
  readonly name = 'outages';
  /**
   * When each channel last got the all-clear of a `no_leader` alert. A notice is removed as soon as it is delivered.
   */
  readonly #cleared = new Map<string, string>();
  #leadsSince: Millis = 0;

  override start(): void {
    this.#leadsSince = this.options.clock.monotonic();
    super.start();
  }
  protected enqueueAll(): void {
    for (const notice of this.options.store.view.notices.values()) this.#see(notice);
    this.enqueue(KEY);
  }
  protected readonly watches: Watches = { notice: ({ object }) => this.#see(object) };
  #see({ rule, channel_ids, created_at }: Notice): void {
    if (rule === 'no_leader') for (const id of channel_ids) this.#cleared.set(id, created_at);
  }

  protected async reconcile(): Promise<void> {
    const { store, clock, contact } = this.options;
    const gap = await contact.gap();
    if (gap && gap.to - gap.from >= OUTAGE_MIN) await store.update((view) => recording(view, gap));
    contact.forget();
    if (store.view.cluster()?.last_outage?.is_told !== false) return;
    const early = this.#leadsSince + TELL_AFTER - clock.monotonic();
    if (early > 0) return this.enqueueAfter(KEY, early);
    await store.update((view) => this.#telling(view));
  }

  #telling(view: StoreView): StoreChange[] {
    const { clock, random } = this.options;
    const outage = view.cluster()?.last_outage;
    if (!outage) return [];
    const isSilenced = activeSilences({ view, now: clock.now() }).some(({ scope }) => scope === 'cluster');
    const channel_ids = [...view.alertChannels.values()]
      .filter((channel) => takesMessages(channel) && (this.#cleared.get(channel.id) ?? '') < outage.from)
      .map(({ id }) => id);
    const told = storing(view, { ...outage, is_told: true });
    if (isSilenced || channel_ids.length === 0 || lengthOf(outage) < timesOf(view.cluster()).delay) return told;
    return [...told, { action: 'create', kind: 'notice', object: noticeOf(outage, newId(random), channel_ids) }];
  }
}

/**
 * An outage that closely follows one that is not reported yet is merged with it. The outage of a planned reboot is not
 * reported.
 */
function recording(view: StoreView, gap: Gap): StoreChange[] {
  const last = view.cluster()?.last_outage;
  if (clusterLevel(view) < OUTAGES_LEVEL || last?.to === rfc3339(gap.to)) return [];
  const isSame = last?.is_told === false && gap.from - parseTime(last.to) < 2 * TELL_AFTER;
  const is_told = !isSame && gap.to <= (leaderlessUntil(view) ?? 0);
  return storing(view, { from: isSame ? last.from : lastSignOfLife(view, gap), to: rfc3339(gap.to), is_told });
}

/**
 * Returns the start of the outage. The last contact is only saved periodically, so the start is moved past any change
 * made just after it: the timeline must not show a change during the outage.
 */
function lastSignOfLife({ nodes, services, tasks }: StoreView, { from }: Gap): string {
  const nextNote = rfc3339(from + NOTE_EVERY);
  let last = rfc3339(from);
  for (const table of [nodes, services, tasks])
    for (const { updated_at } of table.values()) if (updated_at > last && updated_at < nextNote) last = updated_at;
  return last;
}

function storing(view: StoreView, last_outage: Downtime): StoreChange[] {
  const cluster = view.cluster();
  return cluster ? [{ action: 'update', kind: 'cluster', object: { ...cluster, last_outage } }] : [];
}

const noticeOf = (outage: Downtime, id: string, channel_ids: string[]): Notice =>
  makeNotice({
    id,
    incident_id: id,
    kind: 'resolved',
    rule: WAS_DOWN,
    severity: 'critical',
    since: outage.from,
    title: `The swarm was down for ${formatSpan(lengthOf(outage))}`,
    text: `${capital(outageText(outage))}. Containers on hosts that stayed up kept running, but none was replaced.\nUse "swarm timeline --problems" to see what was affected.`,
    channel_ids,
  });
