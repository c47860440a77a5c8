/** `swarm node reboot` with its real plan and steps, and a power cycle in the place of SSH. */
import type { App } from '../../../cli/app.js';
import { planReboots, renderRebootPlan } from '../../../cli/hosts/reboot/plan.js';
import { runReboots, type RebootableHost } from '../../../cli/hosts/reboot/run-reboots.js';
import { fetchSwarmView } from '../../../cli/hosts/view.js';
import { millisToNanos, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { BUILD } from '../../../lib/version.js';
import type { LocalStatus } from '../../../proto/gen/swarm/v1/LocalStatus.js';
import type { Host } from '../host/host.js';

const TIMEOUT: Millis = 45_000;

export async function rebootHost({ cluster, io }: App, host: Host, powerCycle: () => void): Promise<void> {
  // The simulated client returns the store's own objects, which must not be changed.
  const listNodes = async () => structuredClone(await cluster.listNodes({}));
  const view = () => fetchSwarmView({ listNodes, getCluster: (request) => cluster.getCluster(request) });
  const inspections = new Map([[host.id, { survey: { startsAtBoot: true }, status: getStatus(host) }]]);
  const plan = planReboots({ view: await view(), inspections, localNodeId: undefined, hasAutolock: false });
  if (plan.obstacles.length > 0) throw swarmError('REBOOT_REFUSED', { lines: plan.obstacles.join('\n') });
  const interruptions: string[] = [];
  for (const { node } of plan.steps)
    interruptions.push(...(await cluster.planReboot({ ref: node.id, action: 'preview' })).warnings);
  io.out(renderRebootPlan(plan, (id) => id, interruptions));

  const connection: RebootableHost = {
    status: () => Promise.resolve(getStatus(host)),
    unlock: () => Promise.reject(new Error('no simulated manager is locked')),
    reboot: () => Promise.resolve(powerCycle()),
  };
  const reboots = {
    hosts: new Map([[host.id, connection]]),
    begin: (ref: string, time: Millis) => cluster.planReboot({ ref, action: 'begin', time: millisToNanos(time) }),
    cancel: (ref: string) => cluster.planReboot({ ref, action: 'cancel' }),
    report: (line: string) => io.err(`${line}\n`),
    signal: new AbortController().signal,
  };
  await runReboots({ ...reboots, fetchView: view, clock: io.clock, unlockKey: '', timeout: TIMEOUT }, plan.steps);
}

function getStatus({ id, daemon, manager, recordedRole: role }: Host): LocalStatus | undefined {
  const own = manager && { quorum: manager.raftStatus.quorum, voter: true };
  return daemon && ({ state: 'active', error: '', node_id: id, role, version: BUILD, manager: own } as LocalStatus);
}
