/**
 * Serves Control.PlanReboot, which previews, begins or cancels the planned reboot of a node. The leader's loop then
 * prepares the node. A preview lists the services that the reboot would interrupt (`downtimes`), and warns of its
 * effects on standby databases and DNS records. `time` is how long the reboot may take.
 */
import { nanosToMillis, formatRfc3339, type Clock, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { formatDuration } from '../../../lib/units.js';
import { describeDowntimes } from '../../../model/disruption/format.js';
import { getNodeName } from '../../../model/node/name.js';
import { findRebootingNode, describeReboot } from '../../../model/node/reboot.js';
import type { PlanRebootRequest } from '../../../proto/gen/swarm/v1/PlanRebootRequest.js';
import type { PlanRebootResponse } from '../../../proto/gen/swarm/v1/PlanRebootResponse.js';
import type { Reboot } from '../../../proto/gen/swarm/v1/Reboot.js';
import type { Node } from '../../../proto/types.js';
import { listServingTasks } from '../../rules/disruption/downtime.js';
import { resolveNode } from '../../rules/objects/resolve.js';
import type { Store, StoreChange, StoreView } from '../../store/types.js';
import { describeStandbyEffects, predictRebootDowntimes, listServicesOnNode, listDnsWarnings } from './services.js';

export interface RebootOptions {
  store: Store;
  clock: Clock;
}

/** Throws NOT_FOUND, AMBIGUOUS, INVALID_FIELD, NODE_AWAY and REBOOT_UNDER_WAY. */
export async function servePlanReboot(
  { store, clock }: RebootOptions,
  { ref, action, time, force = false }: PlanRebootRequest,
): Promise<PlanRebootResponse> {
  if (action === 'preview') {
    const node = resolveNode(store.view, ref);
    const downtimes = predictRebootDowntimes(store.view, node, force);
    const otherWarnings = [...describeStandbyEffects(store.view, node), ...listDnsWarnings(store.view, node)];
    return {
      downtimes,
      warnings: [...describeDowntimes(downtimes).map((line) => `${line}.`), ...otherWarnings],
    };
  }
  if (action === 'begin' && (time <= 0 || nanosToMillis(time) > limits.reboot_ms_max)) {
    const expected = `at most ${limits.reboot_ms_max / 3_600_000}h`;
    throw swarmError('INVALID_FIELD', { field: 'the time of a reboot', value: formatDuration(time), expected });
  }
  await store.update((view) => {
    const node = resolveNode(view, ref);
    if (action === 'begin') return beginReboot(view, node, clock.now() + nanosToMillis(time), force);
    return node.reboot ? [writeNodeReboot(node, null)] : [];
  });
  return { warnings: [], downtimes: [] };
}

export const writeNodeReboot = (node: Node, reboot: Reboot | null): StoreChange => ({
  action: 'update',
  kind: 'node',
  object: { ...node, reboot },
});

/**
 * Returns the writes that begin a reboot, or that renew the deadline of this node's current one. Only one node reboots
 * at a time. The record keeps the node's boot id, each service's number of serving tasks, and whether its reverse proxy
 * served, so that the leader can tell later when the node is fully back. `force` lets the reboot stop a member of a
 * clustered database such as etcd even while other members are unavailable.
 */
function beginReboot(view: StoreView, node: Node, deadline: Millis, force: boolean): StoreChange[] {
  const until = formatRfc3339(deadline);
  if (node.reboot) {
    const { force: _, ...existing } = node.reboot;
    return [writeNodeReboot(node, { ...existing, until, ...(force && { force }) })];
  }
  const other = findRebootingNode(view);
  if (other?.reboot) {
    const status = describeReboot(other.reboot, other.status.state === 'ready');
    throw swarmError('REBOOT_UNDER_WAY', {
      node: getNodeName(other),
      how: status,
      ref: shellQuote(getNodeName(other)),
    });
  }
  const { boot_id, proxy } = node.description ?? {};
  if (!boot_id) throw swarmError('NODE_AWAY', { node: getNodeName(node), why: 'it has not reported its boot id' });
  const reboot: Reboot = {
    state: 'preparing',
    waits_for: 'the leader has yet to begin',
    until,
    boot_id,
    services: Object.fromEntries(
      listServicesOnNode(view, node).map((service) => [service.id, listServingTasks(view, service).length]),
    ),
    had_proxy: proxy?.state === 'serving',
    ...(force && { force }),
  };
  // Also write the cluster object, as a lock: of two concurrent requests for different nodes, the second fails its
  // version check and is decided again.
  const cluster = view.cluster();
  return [
    writeNodeReboot(node, reboot),
    ...(cluster ? [{ action: 'update', kind: 'cluster', object: cluster } as const] : []),
  ];
}
