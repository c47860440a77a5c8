/** The records of networks that a manager derives and encodes for an agent. Unlike its tasks, they grow with the cluster. */
import assert from 'node:assert/strict';
import { must } from '../../lib/assert.js';
import { NodeNetworkCursor, type NetworkDelta } from '../../manager/cluster/sessions/networks/node-networks.js';
import { NetworkProjection } from '../../manager/cluster/sessions/networks/projection.js';
import type { Commit, StoreChange } from '../../manager/store/types.js';
import type { NetworkChanges } from '../../proto/gen/swarm/v1/NetworkChanges.js';
import { getCodec } from '../../proto/messages.js';
import { times, trialOf, type Case, type Trial } from './case.js';
import { runningCluster } from './cluster.js';

const CHANGED = 10;
const changes = getCodec<object, NetworkChanges>('NetworkChanges');

const assertEndpoints =
  (count: number) =>
  ({ fields }: NetworkDelta): void =>
    assert.equal(changes.decode(Buffer.concat(fields)).update_endpoints.length, count);

async function fullSet(size: number): Promise<Trial> {
  const { view } = await runningCluster(size);
  return trialOf(
    () => new NodeNetworkCursor(new NetworkProjection(view), 'node0', '').takeDelta(),
    assertEndpoints(size),
  );
}

async function increment(size: number): Promise<Trial> {
  const store = await runningCluster(size);
  const projection = new NetworkProjection(store.view);
  const agent = new NodeNetworkCursor(projection, 'node0', '');
  agent.takeDelta();
  let last: Commit;
  store.watch((commit) => void (last = commit));
  const toggled = (index: number): StoreChange => {
    const task = must(store.view.tasks.get(`task${index}`), 'the task');
    const state = task.status.state === 'running' ? 'starting' : 'running';
    return { action: 'update', kind: 'task', object: { ...task, status: { ...task.status, state } } };
  };
  const project = (): NetworkDelta => {
    projection.applyCommit(last);
    return agent.takeDelta();
  };
  return { ...trialOf(project, assertEndpoints(CHANGED)), prepare: () => store.update(() => times(CHANGED, toggled)) };
}

export const projectionCases: Case[] = [
  { name: 'projection: the first full set of n tasks', size: 1000, job: 'linear', setUp: fullSet },
  { name: `projection: ${CHANGED} changes among n tasks`, size: 1000, job: 'constant', setUp: increment },
];
