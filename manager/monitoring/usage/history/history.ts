/**
 * The history of resource usage that one manager keeps on its disk. It runs on every manager, not only on the leader.
 * The data is kept in blocks, at two resolutions ("tiers"). A tier's `step` is the time between two data points, and
 * its `span` the time that one block covers. A `UsagePlace` identifies a block by its start and its step.
 *
 * The leader sums up the usage of each minute, and sends it once to the other managers. A manager that has missed a
 * minute fetches it from the others ("catches up"). The history writes only to its own database, needs no quorum, and
 * never stops the manager when it fails.
 */
import { MINUTE, type Millis } from '../../../../lib/clock.js';
import { hasCode, swarmError } from '../../../../lib/errors.js';
import { HistoryCatchUp, type CatchUpOptions } from '../../../../lib/history/catch-up.js';
import type { OpenHistoryDb } from '../../../../lib/history/sealed-db.js';
import type { ClusterApi } from '../../../../model/cluster-api.js';
import type { UsageBlock } from '../../../../proto/gen/swarm/v1/UsageBlock.js';
import type { UsagePlace } from '../../../../proto/gen/swarm/v1/UsagePlace.js';
import { findCallerRejection } from '../../../rules/objects/callers.js';
import type { StoreView } from '../../../store/types.js';
import type { MinuteUsage } from '../minute.js';
import { runUsageQuery } from './answer.js';
import { UsageArchive, ONE_MINUTE } from './archive.js';
import { UsagePointBlock, roundDown, TIERS } from './block.js';
import { createBlockFetcher, type UsagePeerCalls } from './copies.js';
import { buildMinuteBlock } from './minute-block.js';
import { parseUsageQuery } from './query.js';

export interface UsageHistoryOptions extends CatchUpOptions<UsagePeerCalls> {
  openDb: OpenHistoryDb;
  view: StoreView;
}

export class UsageHistory implements UsagePeerCalls {
  readonly #options: UsageHistoryOptions;
  readonly #archive: UsageArchive;
  readonly #catchUp: HistoryCatchUp<UsagePeerCalls>;
  /**
   * The start time of the latest minute whose data has arrived since this manager started. A jump means that minutes
   * were missed.
   */
  #latestMinute: Millis = -Infinity;

  /** Must be created before the keys that encrypt the manager's databases can change. */
  constructor(options: UsageHistoryOptions) {
    this.#options = options;
    this.#archive = new UsageArchive(options.openDb, () => void this.catchUp());
    this.#catchUp = new HistoryCatchUp(options, createBlockFetcher(this.#archive));
  }

  /** Fetches what the other managers have, now and from time to time. Never rejects. */
  catchUp(): Promise<void> {
    return this.#catchUp.wake();
  }

  /**
   * Stores one minute's usage, which this manager has summed up as the leader, and sends it to the other managers.
   * Never rejects.
   */
  async record(minute: MinuteUsage): Promise<void> {
    const { view, log } = this.#options;
    try {
      const block = buildMinuteBlock(minute, view);
      const message = block.toMessage();
      const sent = this.#catchUp.withPeers((peer, signal) => peer.addMinute(message, signal));
      await Promise.all([sent, this.#add(block)]);
    } catch (error) {
      if (!hasCode(error, 'HISTORY_UNAVAILABLE')) log.error({ err: error }, 'cannot add to the resource history');
    }
  }

  /** Implements `getUsage` of the control API. */
  readonly getUsage: ClusterApi['getUsage'] = async (request, { caller, signal }) => {
    const { view, clock } = this.#options;
    const refusal = findCallerRejection(view, caller, 'managers');
    if (refusal) throw refusal;
    return runUsageQuery(this.#archive, view, parseUsageQuery(request, clock.now()), signal);
  };

  async addMinute(minute: UsageBlock): Promise<void> {
    await this.#add(UsagePointBlock.fromMessage(minute, ONE_MINUTE));
  }
  async listBlocks(): Promise<UsagePlace[]> {
    return (await Promise.all(TIERS.map((tier) => this.#archive.listRanges(tier)))).flat();
  }
  async getBlock({ start, step }: UsagePlace): Promise<UsageBlock> {
    const tier = TIERS.find((each) => each.step === step);
    if (!tier)
      throw swarmError('INVALID_FIELD', { field: 'step', value: `${step}`, expected: 'that of a listed block' });
    return (await this.#archive.read(tier, roundDown(start, tier.span))).toMessage();
  }

  async close(): Promise<void> {
    await this.#catchUp.stop();
    await this.#archive.close();
  }

  async #add(minute: UsagePointBlock): Promise<void> {
    await this.#archive.addMinute(minute);
    if (minute.start > this.#latestMinute + MINUTE) void this.catchUp();
    this.#latestMinute = Math.max(this.#latestMinute, minute.start);
  }
}
