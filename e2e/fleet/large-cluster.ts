/** A real manager on h1, with many simulated workers that run the stacks of workload.ts. */
import { mapConcurrently } from '../../lib/map-concurrently.js';
import type { ControlClient } from '../../proto/gen/swarm/v1/Control.js';
import { Control } from '../../proto/load.js';
import { asStoredNode } from '../../proto/objects.js';
import { connect, unary } from '../../proto/rpc/client.js';
import { deployData } from '../lab/deploy.js';
import type { Lab } from '../lab/lab.js';
import { until } from '../lab/run.js';
import { startFleet, untilRunning, type Fleet } from './fleet.js';
import { WITHOUT_TUNNELS } from './managers.js';
import { breakages, nodeNames, stackFile, stackNames, TASKS_PER_STACK, zoneOf } from './workload.js';

export interface Size {
  /** Without the manager. */
  nodes: number;
  /** It is rounded up to whole stacks. */
  tasks: number;
}

export interface LargeCluster {
  fleet: Fleet;
  nodes: string[];
  stacks: string[];
}

export const FULL_SIZE: Size = { nodes: 100, tasks: 5000 };
const NODES_DOWN = 2;
/** Deploys mostly wait: each plan polls the nodes until it times out, since simulated nodes open no tunnels. */
const CONCURRENT_DEPLOYS = 10;

/** Resolves when all tasks run, and all nodes send samples. */
export async function largeCluster(lab: Lab, size: Size, progress: (line: string) => void): Promise<LargeCluster> {
  const nodes = nodeNames(size.nodes);
  const stacks = stackNames(Math.ceil(size.tasks / TASKS_PER_STACK));
  await lab.startSwarmd('h1');
  // One process answers for all nodes, and may be late while it takes thousands of tasks.
  const settings = ['--availability', 'drain', '--dispatcher-heartbeat', '20s', ...WITHOUT_TUNNELS];
  await lab.swarm('h1', ['init', '--advertise-addr', lab.address('h1'), ...settings]);
  progress(`joining ${nodes.length} simulated nodes`);
  const fleet = await startFleet(lab, 'h1', nodes);
  await withControl(lab, (control) => labelZones(control, nodes));
  progress(`deploying ${stacks.length} stacks`);
  await mapConcurrently(stacks, CONCURRENT_DEPLOYS, (stack) => deployData(lab, stack, stackFile(stack), '--detach'));
  await untilRunning(fleet, stacks.length * TASKS_PER_STACK);
  await fleet('sample-with-past');
  return { fleet, nodes, stacks };
}

/** Powers nodes off, and breaks services of the first stack. Resolves when the manager has noticed the nodes. */
export async function breakSome(lab: Lab, { fleet, stacks }: LargeCluster): Promise<void> {
  for (let node = 0; node < NODES_DOWN; node++) await fleet('power-off');
  for (const command of stacks.slice(0, 1).flatMap(breakages)) await lab.swarm('h1', command);
  await withControl(lab, (control) => {
    const areDown = async (): Promise<boolean> =>
      (await unary(control, 'ListNodes', {})).nodes.filter(({ status }) => status?.state === 'down').length >=
      NODES_DOWN;
    return until('the silent nodes are down', areDown, { everyMs: 1000 });
  });
}

export async function withControl<T>(lab: Lab, use: (control: ControlClient) => Promise<T>): Promise<T> {
  const control = connect(Control, { unix: lab.controlSocket('h1') });
  try {
    return await use(control);
  } finally {
    control.close();
  }
}

/** Without `swarm node update`, which would start a process for each node. */
async function labelZones(control: ControlClient, names: readonly string[]): Promise<void> {
  for (const name of names) {
    const { id, version, spec } = asStoredNode(await unary(control, 'GetNode', { ref: name }));
    const labels = { zone: zoneOf(name) };
    await unary(control, 'UpdateNode', { ref: id, version: version.index, spec: { ...spec, labels } });
  }
}
