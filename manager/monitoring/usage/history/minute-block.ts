/**
 * Turns a minute's usage sums into a block of the resource usage history. The block has one data point for each node,
 * each service, and each service's HTTP requests, under their current names and with their current resource limits. A
 * block has one entry in `chunks` for each of these time series. `covered` flags each time step that was measured, and
 * this block has a single step. Pure.
 */
import { MINUTE } from '../../../../lib/clock.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import { getNodeName } from '../../../../model/node/name.js';
import type { Service } from '../../../../proto/types.js';
import type { StoreView } from '../../../store/types.js';
import type { MinuteUsage } from '../minute.js';
import { UsagePointBlock, buildSeriesKey } from './block.js';
import { buildMinutePoint, type MeasureValues } from './point.js';
import { buildRequestPoint } from './request-point.js';

export function buildMinuteBlock({ at, nodes, services, requests }: MinuteUsage, view: StoreView): UsagePointBlock {
  const block = new UsagePointBlock({ start: at, step: MINUTE, covered: Buffer.of(1) });
  const measuredNodes = [...nodes].flatMap(([id, minute]) => {
    const node = view.nodes.get(id);
    return node ? [{ node, ...minute }] : [];
  });
  for (const [name, sameNameNodes] of Map.groupBy(measuredNodes, ({ node }) => getNodeName(node))) {
    for (const { node, mean, peak, last } of sameNameNodes) {
      /** The disks of the engine and of swarmd's state. The fuller one is recorded. */
      const disks = [last.engine_disk, last.state_disk].flatMap((disk) => (disk?.total ? [disk] : []));
      const [disk] = disks.sort((a, b) => b.used / b.total - a.used / a.total);
      const cpu = (node.description?.resources?.nano_cpus ?? 0) / 1e9 || undefined;
      const limit = { cpu, memory: last.memory_total, disk: disk?.total };
      const points = buildMinutePoint({ ...mean, disk: disk?.used }, { ...peak, disk: disk?.used }, limit);
      block.chunks.set(buildSeriesKey('node', sameNameNodes.length > 1 ? node.id : name), { stack: '', points });
    }
  }
  for (const [id, { mean, peak }] of services) {
    const service = view.services.get(id);
    if (!service) continue;
    const { name, labels } = service.spec;
    const points = buildMinutePoint(mean, peak, sumServiceLimits(service, view));
    block.chunks.set(buildSeriesKey('service', name), { stack: labels[STACK_LABEL] ?? '', points });
  }
  for (const [id, minute] of requests) {
    const service = view.services.get(id);
    // Leave `stack` empty: this series is no part of the stack's resource usage.
    if (service)
      block.chunks.set(buildSeriesKey('requests', service.spec.name), { stack: '', points: buildRequestPoint(minute) });
  }
  return block;
}

/**
 * Sums the limits of the tasks that run. If none runs, as between two crashes, returns the limit of one task. A sum is
 * NaN if some task has no limit.
 */
function sumServiceLimits(service: Service, view: StoreView): MeasureValues {
  const running = [...view.tasks.byService(service.id)].filter(({ status }) => status.state === 'running');
  const specs = running.length > 0 ? running.map(({ spec }) => spec) : [service.spec.task_template];
  const sum = (field: 'nano_cpus' | 'memory_bytes'): number =>
    specs.reduce((total, spec) => total + (spec?.resources?.limits?.[field] || NaN), 0);
  return { cpu: sum('nano_cpus') / 1e9, memory: sum('memory_bytes') };
}
