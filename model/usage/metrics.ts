/**
 * The Prometheus metrics of resource usage. The leader and the agents serve the same metrics under different prefixes.
 */
import { gauge, type Reading } from '../../lib/metrics.js';
import type { HostSample } from '../../proto/gen/swarm/v1/HostSample.js';
import { MEASURES, type Measure, type Use } from './use.js';

const WORDS: Record<Measure, [name: string, help: string]> = {
  cpu: ['cpu_cores', 'Processors in use: 1.5 keeps one and a half of them busy'],
  memory: ['memory_bytes', 'Memory in use, without the cache that the kernel can take back'],
  received: ['network_receive_bytes_per_second', 'Traffic from networks'],
  sent: ['network_transmit_bytes_per_second', 'Traffic to networks'],
  read: ['disk_read_bytes_per_second', 'Traffic from disks'],
  written: ['disk_write_bytes_per_second', 'Traffic to disks'],
};

export type Labelled<Label extends string, Sample> = readonly (readonly [Record<Label, string>, Sample])[];

export function useMetrics<Label extends string>(prefix: string, labels: readonly Label[]) {
  return MEASURES.map((measure): Reading<Labelled<Label, { use: Use | null }>> => {
    const [name, help] = WORDS[measure];
    return gauge(`${prefix}_${name}`, labels, help, (all) => all.map(([of, { use }]) => [of, use?.[measure]]));
  });
}

export function hostMetrics<Label extends string>(
  prefix: string,
  labels: readonly Label[],
): Reading<Labelled<Label, HostSample>>[] {
  const disks = (all: Labelled<Label, HostSample>, part: 'used' | 'total') =>
    all.flatMap(([of, host]) =>
      (['engine', 'state'] as const).map((disk) => [{ ...of, disk }, host[`${disk}_disk`]?.[part]] as const),
    );
  return [
    ...useMetrics(prefix, labels),
    gauge(`${prefix}_load1`, labels, "The kernel's load average of one minute", (all) =>
      all.map(([of, { load }]) => [of, load]),
    ),
    gauge(`${prefix}_memory_capacity_bytes`, labels, 'All memory', (all) =>
      all.map(([of, { memory_total }]) => [of, memory_total]),
    ),
    gauge(
      `${prefix}_disk_used_bytes`,
      [...labels, 'disk'],
      "Space in use on the disk with the `engine`'s data, and on that with swarmd's `state`. They may be the same",
      (all) => disks(all, 'used'),
    ),
    gauge(`${prefix}_disk_capacity_bytes`, [...labels, 'disk'], 'The size of these disks', (all) =>
      disks(all, 'total'),
    ),
  ];
}
