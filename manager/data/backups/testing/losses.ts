/** For tests of what happens when the host of a `BackupWorld` is lost. */
import { formatRfc3339, millisToNanos, type Millis } from '../../../../lib/clock.js';
import { describeDataAtRisk } from '../../../../lib/data-at-risk-text.js';
import type { ContainerSpecInput } from '../../../../proto/gen/swarm/v1/ContainerSpec.js';
import type { VolumePolicyInput } from '../../../../proto/gen/swarm/v1/VolumePolicy.js';
import { makeService, makeTask } from '../../../../proto/objects.js';
import type { Volume } from '../../../../proto/types.js';
import { buildTestHealth } from '../../../testing/health.js';
import { VolumeApi } from '../../volumes/requests.js';
import { BackupWorld, NEVER } from './backup-world.js';

export const restoring = (after: Millis, maxAge: Millis = 0): VolumePolicyInput => ({
  on_loss: 'restore',
  restore_after: millisToNanos(after),
  restore_max_age: millisToNanos(maxAge),
  backup: { target: 'vault', method: 'live' },
});

/** Returns a world whose volumes are on h1, with backups of this age. */
export async function backedUp(policies: Record<string, VolumePolicyInput>, age: Millis = 0): Promise<BackupWorld> {
  const world = await BackupWorld.open();
  await world.deploy(policies);
  for (const [name, { backup }] of Object.entries(policies)) if (backup) await world.backUp(name);
  await world.pass(age);
  return world;
}

export const fetchHealth = ({ cluster }: BackupWorld) => buildTestHealth(cluster);

/** Returns the lines of `swarm status` on what the loss of a host would cost. */
export const describeRisks = (world: BackupWorld): string[] =>
  describeDataAtRisk(fetchHealth(world).data_at_risk, world.cluster.clock.now());

/** Returns the texts of all problems, which alerts send too. */
export const describeProblems = (world: BackupWorld): string =>
  fetchHealth(world)
    .troubles.flatMap(({ problems }) => problems.map(({ text }) => text))
    .join('\n');

/** Marks h1 as down from now on. */
export async function setHostReachable({ cluster }: BackupWorld, host_reachable: boolean): Promise<void> {
  const node = cluster.view.nodes.get('h1')!;
  const down_since = node.status.down_since || formatRfc3339(cluster.clock.now());
  const status = { ...node.status, state: 'down', addr: '192.0.2.1', host_reachable, down_since } as const;
  await cluster.write({ action: 'update', kind: 'node', object: { ...node, status } });
}

/** Changes the container of the service db, and of its task. */
export function changeContainer({ cluster }: BackupWorld, change: ContainerSpecInput): Promise<void> {
  const service = cluster.view.services.get('db')!;
  const { task_template: old } = service.spec;
  const task_template = { ...old, container_spec: { ...old.container_spec, ...change } };
  const task = makeTask({ ...[...cluster.view.tasks.byService('db')][0], spec: task_template });
  return cluster.write(
    {
      action: 'update',
      kind: 'service',
      object: makeService({ ...service, spec: { ...service.spec, task_template } }),
    },
    { action: 'update', kind: 'task', object: task },
  );
}

export function createVolumeApi({ cluster, nodes }: BackupWorld): VolumeApi {
  nodes.more['volume-mark'] = ({ mark }) => ({ mark });
  return new VolumeApi({ ...cluster.options, callNode: nodes.call });
}

export const useCopy = (world: BackupWorld, ref: string, node: string): Promise<Volume> =>
  world.answer(createVolumeApi(world).use({ ref, node }, NEVER));
