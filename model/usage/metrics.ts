/**
 * The Prometheus metrics of resource usage. The leader and the agents serve the same metrics under different prefixes.
 * A sample is one measurement of a task or a host, and its `use` has a value for each `UsageMeasure`: CPU, memory,
 * network and disk traffic.
 */
import { defineGauge, type ScrapedMetric } from '../../lib/metrics.js';
import type { HostSample } from '../../proto/gen/swarm/v1/HostSample.js';
import { MEASURES, type UsageMeasure, type Use } from './use.js';

const METRIC_DEFINITIONS: Record<UsageMeasure, [name: string, help: string]> = {
  cpu: ['cpu_cores', 'Processor cores in use'],
  memory: ['memory_bytes', 'Memory in use, without reclaimable cache'],
  received: ['network_receive_bytes_per_second', 'Traffic from networks'],
  sent: ['network_transmit_bytes_per_second', 'Traffic to networks'],
  read: ['disk_read_bytes_per_second', 'Traffic from disks'],
  written: ['disk_write_bytes_per_second', 'Traffic to disks'],
};

export type LabelledSamples<Label extends string, Sample> = readonly (readonly [Record<Label, string>, Sample])[];

export function defineUsageMetrics<Label extends string>(prefix: string, labels: readonly Label[]) {
  return MEASURES.map((measure): ScrapedMetric<LabelledSamples<Label, { use: Use | null }>> => {
    const [name, help] = METRIC_DEFINITIONS[measure];
    return defineGauge(`${prefix}_${name}`, labels, help, (samples) =>
      samples.map(([labelValues, { use }]) => [labelValues, use?.[measure]]),
    );
  });
}

export function defineHostMetrics<Label extends string>(
  prefix: string,
  labels: readonly Label[],
): ScrapedMetric<LabelledSamples<Label, HostSample>>[] {
  const listDiskSeries = (samples: LabelledSamples<Label, HostSample>, field: 'used' | 'total') =>
    samples.flatMap(([labelValues, host]) =>
      (['engine', 'state'] as const).map((disk) => [{ ...labelValues, disk }, host[`${disk}_disk`]?.[field]] as const),
    );
  return [
    ...defineUsageMetrics(prefix, labels),
    defineGauge(`${prefix}_load1`, labels, "The kernel's load average of one minute", (samples) =>
      samples.map(([labelValues, { load }]) => [labelValues, load]),
    ),
    defineGauge(`${prefix}_memory_capacity_bytes`, labels, 'All memory', (samples) =>
      samples.map(([labelValues, { memory_total }]) => [labelValues, memory_total]),
    ),
    defineGauge(
      `${prefix}_disk_used_bytes`,
      [...labels, 'disk'],
      "Space in use on the disk with the `engine`'s data, and on that with swarmd's `state`. They may be the same",
      (samples) => listDiskSeries(samples, 'used'),
    ),
    defineGauge(`${prefix}_disk_capacity_bytes`, [...labels, 'disk'], 'The size of these disks', (samples) =>
      listDiskSeries(samples, 'total'),
    ),
  ];
}
