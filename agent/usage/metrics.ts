/** Exposes a node's last usage measurement as Prometheus metrics. */
import { groupBy } from '../../lib/group-by.js';
import { counter, gauge, printers, type Printer, type Reading } from '../../lib/metrics.js';
import { STACK_LABEL } from '../../model/labels.js';
import { hostMetrics, type Labelled } from '../../model/usage/metrics.js';
import type { Measure, Totals } from '../../model/usage/use.js';
import type { Measured } from './measured.js';

const LABELS = ['service', 'stack', 'slot', 'canary'] as const;
type Slots = Labelled<(typeof LABELS)[number], Totals>;

const of = (measure: Measure) => (slots: Slots) => slots.map(([labels, totals]) => [labels, totals[measure]] as const);

export const HOST_METRICS = hostMetrics('swarm_host', []);
export const TASK_METRICS: Reading<Slots>[] = [
  counter('swarm_task_cpu_seconds_total', LABELS, 'Processor time', of('cpu')),
  gauge(
    'swarm_task_memory_bytes',
    LABELS,
    'Memory in use, without the cache that the kernel can take back',
    of('memory'),
  ),
  counter('swarm_task_network_receive_bytes_total', LABELS, 'Traffic from networks', of('received')),
  counter('swarm_task_network_transmit_bytes_total', LABELS, 'Traffic to networks', of('sent')),
  counter('swarm_task_disk_read_bytes_total', LABELS, 'Traffic from disks', of('read')),
  counter('swarm_task_disk_write_bytes_total', LABELS, 'Traffic to disks', of('written')),
];

export const measuredPrinters = ({ host, tasks }: Measured): Printer[] => [
  ...printers(HOST_METRICS, [[{}, host]]),
  ...printers(TASK_METRICS, slotsOf(tasks)),
];

/**
 * While two tasks share a slot, the slot's series shows only the older task. Their sum would drop when one task
 * terminates, and Prometheus would treat that as a counter reset and count the remainder as new usage.
 */
function slotsOf(tasks: Measured['tasks']): Slots {
  const slots = groupBy(tasks, ({ task }) => `${task.service_name} ${task.slot} ${task.canary}`);
  return [...slots.values()].map((sharing) => {
    const { task, totals } = sharing.reduce((a, b) => (b.task.created_at < a.task.created_at ? b : a));
    const stack = task.service_labels[STACK_LABEL] ?? '';
    return [{ service: task.service_name, stack, slot: String(task.slot), canary: String(task.canary) }, totals];
  });
}
