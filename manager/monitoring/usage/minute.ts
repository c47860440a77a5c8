/**
 * Aggregates the resource usage samples of one minute into means and peaks. A `UsageFrame` is one sample of a node and
 * its tasks, and a `Use` has a value for each resource, such as CPU and memory. `TalliesByVersion` are counts of HTTP
 * requests, separately for a service's regular tasks and its canaries. Pure.
 */
import type { Millis } from '../../../lib/clock.js';
import {
  combineVersions,
  scaleTally,
  sumByVersion,
  type TalliesByVersion,
  type RequestTally,
} from '../../../model/usage/requests.js';
import { addUsage, computeMeanUsage, computePeakUsage, SAMPLE_INTERVAL, type Use } from '../../../model/usage/use.js';
import type { HostSample } from '../../../proto/gen/swarm/v1/HostSample.js';
import type { UsageFrame } from './frame.js';

export interface MeanAndPeak {
  mean: Use;
  /** The highest of the minute's samples, each of which is a mean of ten seconds. */
  peak: Use;
}
export interface NodeMinute extends MeanAndPeak {
  /** The minute's last sample: load, size of the memory, and how full the disks are. */
  last: HostSample;
}
/** The requests of a service, per second. */
export interface RequestMinute {
  mean: RequestTally;
  /** The rates of each sampling period that was measured. */
  periods: readonly RequestTally[];
}

/**
 * One minute's usage of the nodes that report to this manager. A node or service without a sample in that minute has no
 * entry. Minutes of managers with different nodes can be added up: the means exactly, the peaks to an upper bound.
 */
export interface MinuteUsage {
  /** The minute's start, by this manager's clock: a multiple of 60,000. */
  at: Millis;
  nodes: ReadonlyMap<string, NodeMinute>;
  /** The sum of each service's tasks, by the service's id. */
  services: ReadonlyMap<string, MeanAndPeak>;
  /** The requests of the services with HTTP routes, by the service's id. */
  requests: ReadonlyMap<string, RequestMinute>;
}

export class MinuteAggregator {
  readonly #nodes = new Map<string, NodeMinute>();
  /** By service id. */
  readonly #meanByService = new Map<string, Use>();
  /**
   * The total usage of all nodes: by the number of the sampling period (`frame.slot`, not a task's slot), then by
   * service id.
   */
  readonly #sumsByPeriod = new Map<number, Map<string, Use>>();
  readonly #requests = new Map<string, RequestMinute>();

  /**
   * Adds one node's samples of the minute. The node's contribution to a mean is taken over the samples that it has
   * sent, so a lost sample does not count as 0.
   */
  add(nodeId: string, frames: readonly UsageFrame[]): void {
    const hosts = frames.flatMap(({ host }) => host ?? []);
    const uses = hosts.flatMap(({ use }) => use ?? []);
    const last = hosts.at(-1);
    if (last) this.#nodes.set(nodeId, { mean: computeMeanUsage(uses), peak: computePeakUsage(uses), last });

    const nodeUsageBySample = frames.map((frame) => {
      const usageByService = frame.addTo(new Map());
      const sums = this.#sumsByPeriod.getOrInsertComputed(frame.slot, () => new Map());
      for (const [id, use] of usageByService) sums.set(id, addUsage(sums.get(id) ?? {}, use));
      return usageByService;
    });
    for (const id of new Set(nodeUsageBySample.flatMap((usageByService) => [...usageByService.keys()]))) {
      const mean = computeMeanUsage(nodeUsageBySample.flatMap((usageByService) => usageByService.get(id) ?? []));
      this.#meanByService.set(id, addUsage(this.#meanByService.get(id) ?? {}, mean));
    }
  }

  addRequests(serviceId: string, periods: readonly TalliesByVersion[]): void {
    const toRates = (tallies: TalliesByVersion, count: number): RequestTally =>
      scaleTally(combineVersions(tallies), 1000 / (count * SAMPLE_INTERVAL));
    const mean = toRates(sumByVersion(periods), periods.length);
    this.#requests.set(serviceId, { mean, periods: periods.map((period) => toRates(period, 1)) });
  }

  build(at: Millis): MinuteUsage {
    const services = new Map<string, MeanAndPeak>();
    for (const [id, mean] of this.#meanByService) {
      const sums = [...this.#sumsByPeriod.values()].flatMap((slot) => slot.get(id) ?? []);
      // The mean counts as a candidate for the peak, so that the peak is never below it. The sums alone could all be
      // lower, if every period lacks the sample of some node.
      services.set(id, { mean, peak: computePeakUsage([mean, ...sums]) });
    }
    return { at, nodes: this.#nodes, services, requests: this.#requests };
  }
}
