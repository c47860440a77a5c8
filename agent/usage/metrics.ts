/**
 * Exposes a node's last measurement of resource usage (CPU, memory, network and disk) as Prometheus metrics, for the
 * host and for each task slot. The label `canary` marks a task of a new version that runs beside the old tasks on
 * trial.
 */
import {
  defineCounter,
  defineGauge,
  createMetricPrinters,
  type MetricPrinter,
  type ScrapedMetric,
} from '../../lib/metrics.js';
import { STACK_LABEL } from '../../model/labels.js';
import { defineHostMetrics, type LabelledSamples } from '../../model/usage/metrics.js';
import type { UsageMeasure, UsageCounters } from '../../model/usage/use.js';
import type { NodeUsageSample } from './measured.js';

const LABELS = ['service', 'stack', 'slot', 'canary'] as const;
type SlotTotals = LabelledSamples<(typeof LABELS)[number], UsageCounters>;

const selectMeasure = (measure: UsageMeasure) => (slots: SlotTotals) =>
  slots.map(([labels, totals]) => [labels, totals[measure]] as const);

export const HOST_METRICS = defineHostMetrics('swarm_host', []);
export const TASK_METRICS: ScrapedMetric<SlotTotals>[] = [
  defineCounter('swarm_task_cpu_seconds_total', LABELS, 'Processor time', selectMeasure('cpu')),
  defineGauge('swarm_task_memory_bytes', LABELS, 'Memory in use, without reclaimable cache', selectMeasure('memory')),
  defineCounter('swarm_task_network_receive_bytes_total', LABELS, 'Traffic from networks', selectMeasure('received')),
  defineCounter('swarm_task_network_transmit_bytes_total', LABELS, 'Traffic to networks', selectMeasure('sent')),
  defineCounter('swarm_task_disk_read_bytes_total', LABELS, 'Traffic from disks', selectMeasure('read')),
  defineCounter('swarm_task_disk_write_bytes_total', LABELS, 'Traffic to disks', selectMeasure('written')),
];

export const createUsagePrinters = ({ host, tasks }: NodeUsageSample): MetricPrinter[] => [
  ...createMetricPrinters(HOST_METRICS, [[{}, host]]),
  ...createMetricPrinters(TASK_METRICS, groupTotalsBySlot(tasks)),
];

/**
 * While two tasks share a slot, as during a start-first update, the slot's series shows only the older task. Their sum
 * would drop when one task terminates, and Prometheus would treat that as a counter reset and count the remainder as
 * new usage.
 */
function groupTotalsBySlot(tasks: NodeUsageSample['tasks']): SlotTotals {
  const slots = Map.groupBy(tasks, ({ task }) => `${task.service_name} ${task.slot} ${task.canary}`);
  return [...slots.values()].map((slotTasks) => {
    const { task, totals } = slotTasks.reduce((a, b) => (b.task.created_at < a.task.created_at ? b : a));
    const stack = task.service_labels[STACK_LABEL] ?? '';
    return [{ service: task.service_name, stack, slot: String(task.slot), canary: String(task.canary) }, totals];
  });
}
