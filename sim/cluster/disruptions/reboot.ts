/** `swarm node reboot` with its real plan and steps, and a power cycle in the place of SSH. */
import type { App } from '../../../cli/app.js';
import { runReboots, type RebootableHost } from '../../../cli/hosts/reboot/run-reboots.js';
import { planReboots, renderRebootPlan } from '../../../cli/hosts/reboot/plan.js';
import { fetchSwarmView } from '../../../cli/hosts/view.js';
import { millisToNanos, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { BUILD } from '../../../lib/version.js';
import type { LocalStatus } from '../../../proto/gen/swarm/v1/LocalStatus.js';
import type { Host } from '../host/host.js';
import type { DisruptionSite } from './site.js';
import { MEMBERS } from './stack.js';

const BOOT_TIME: Millis = 3_000;
const TIMEOUT: Millis = 45_000;

export async function rebootHosts({ cluster, io }: App, site: DisruptionSite, hosts: readonly Host[]): Promise<void> {
  // The simulated client returns the store's own objects, which must not be changed.
  const listNodes = async () => structuredClone(await cluster.listNodes({}));
  const view = () => fetchSwarmView({ listNodes, getCluster: (request) => cluster.getCluster(request) });
  const visits = new Map(hosts.map((host) => [host.id, { survey: { startsAtBoot: true }, status: getStatus(host) }]));
  const plan = planReboots({ view: await view(), inspections: visits, localNodeId: undefined, hasAutolock: false });
  if (plan.obstacles.length > 0) throw swarmError('REBOOT_REFUSED', { lines: plan.obstacles.join('\n') });
  const interruptions: string[] = [];
  for (const { node } of plan.steps)
    interruptions.push(...(await cluster.planReboot({ ref: node.id, action: 'preview' })).warnings);
  io.out(renderRebootPlan(plan, (id) => id, interruptions));

  const connect = (host: Host): RebootableHost => ({
    status: () => Promise.resolve(getStatus(host)),
    unlock: () => Promise.reject(new Error('no simulated manager is locked')),
    reboot: () => {
      const members = site.programs.serving.filter(({ service }) => service.group !== undefined);
      const own = members.filter((member) => member.host === host);
      site.forecast.mayStopMembers = own.length > 1 && members.length === MEMBERS;
      site.faults.turnOff(host, BOOT_TIME);
      return Promise.resolve();
    },
  });
  const reboots = {
    hosts: new Map(hosts.map((host) => [host.id, connect(host)])),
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
