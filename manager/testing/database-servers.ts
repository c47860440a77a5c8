/** For tests: services that run database servers, and what nodes and plans say about their directories. */
import { formatRfc3339 } from '../../lib/clock.js';
import { runToCompletion } from '../../lib/slices.js';
import { STACK_LABEL } from '../../model/labels.js';
import type { WriteRecordInput } from '../../proto/gen/swarm/v1/WriteRecord.js';
import { makeNode, makeTask } from '../../proto/objects.js';
import { findSharingProblems } from '../rules/datasets/sharing-problems.js';
import { specOf, type SpecOverrides, type VolumeCluster } from './volume-cluster.js';

export const DATA = '/var/lib/postgresql/data';

export function server(
  source: string,
  { image = 'postgres:15', constraints = [], ...more }: SpecOverrides = {},
): SpecOverrides {
  const target = image.startsWith('postgres') ? DATA : '/data';
  const mounts = [{ type: source.startsWith('/') ? ('bind' as const) : ('volume' as const), source, target }];
  return { ...more, task_template: { container_spec: { image, mounts }, placement: { constraints } } };
}
export const on = (node: string) => ({ constraints: [`node.hostname==${node}`] });
export const inStack = (stack: string) => ({ labels: { [STACK_LABEL]: stack } });

export function report(c: VolumeCluster, nodeId: string, ...records: WriteRecordInput[]): Promise<void> {
  const node = c.view.nodes.get(nodeId)!;
  const write_records = records.map((one) => ({
    target: DATA,
    path: '/',
    last_write: formatRfc3339(c.clock.now()),
    ...one,
  }));
  const object = makeNode({ ...node, description: { ...node.description, write_records } });
  return c.change({ action: 'update', kind: 'node', object });
}
export function crash(c: VolumeCluster, name: string): Promise<void> {
  const task = c.task(name);
  return c.change({ action: 'update', kind: 'task', object: makeTask({ ...task, status: { state: 'failed' } }) });
}
export function plan(c: VolumeCluster, name: string, spec: SpecOverrides, remove_services: string[] = []): string {
  const problems = findSharingProblems(c.view, { specs: [specOf(name, spec)], remove_services });
  return runToCompletion(problems)
    .map(({ kind, text }) => `${kind}: ${text}`)
    .join('\n');
}
