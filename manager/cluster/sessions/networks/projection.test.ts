import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimClock } from '../../../../lib/clock.js';
import { SeededRandom } from '../../../../lib/random.js';
import { computeNetworkFacts, type NetworkRecords } from '../../../../model/network/facts.js';
import type { NetworkChanges } from '../../../../proto/gen/swarm/v1/NetworkChanges.js';
import type { NetworkPosition } from '../../../../proto/gen/swarm/v1/NetworkPosition.js';
import { getCodec } from '../../../../proto/messages.js';
import { makeNode, makeService } from '../../../../proto/objects.js';
import type { Task, TaskState } from '../../../../proto/types.js';
import type { StoreChange, StoreView } from '../../../store/types.js';
import { newNode, web } from '../../../testing/dispatcher.js';
import { apply, emptyRecords, inNetwork, network } from '../../../testing/networks.js';
import { storeWith } from '../../../testing/store.js';
import { NodeNetworkCursor, computeNodeRecords } from './node-networks.js';
import { NetworkProjection } from './projection.js';

const changesCodec = getCodec<object, NetworkChanges>('NetworkChanges');
const NODES = ['n1', 'n2', 'n3'];

test('projection: increments lead to the state of the whole store, also from managers that start and forget', async () => {
  const counts = { facts: 0, resumed: 0, begunAgain: 0 };
  for (let seed = 1; seed <= 40; seed++) {
    const random = new SeededRandom(seed);
    const networks = [network('5', 5, true), network('7', 7), network('8', 8)];
    const store = await storeWith(new SimClock(), [web, ...networks, ...NODES.map((id) => newNode(id))]);
    let projection = new NetworkProjection(store.view);
    const managers = [projection];
    const nodes = NODES.map((id) => ({
      ...{ id, projection, sent: new NodeNetworkCursor(projection, id, 's'), has: emptyRecords() },
      position: undefined as NetworkPosition | undefined,
    }));
    store.watch((commit) => {
      for (const manager of managers) {
        const touched = manager.applyCommit(commit);
        for (const { id, sent } of nodes.filter((node) => node.projection === manager))
          if (touched.nodes.has(id) || [...touched.networks].some((each) => sent.has(each))) sent.markStale();
      }
    });
    for (let step = 0; step < 60; step++) {
      await store.update((view) => [anyChange(view, random, step)]);
      const fresh = new NetworkProjection(store.view);
      if (random.int(15) === 0) managers.push((projection = fresh));
      if (random.int(10) === 0) projection.pruneRemovals(store.view.index - random.int(5));
      for (const node of nodes) {
        if (random.int(3) === 0) continue; // it gets the changes later
        const moves = random.int(5) === 0 || node.sent.hasFallenBehind;
        if (moves) {
          node.projection = managers[random.int(managers.length)] ?? projection;
          node.sent = new NodeNetworkCursor(node.projection, node.id, 's');
          if (node.position) node.sent.resumeFrom(node.position);
        }
        const { fields, position, resumes } = node.sent.takeDelta();
        if (moves) counts[resumes ? 'resumed' : 'begunAgain']++;
        if (moves && !resumes) node.has = emptyRecords();
        if (moves || fields.length > 0) node.position = position;
        apply(node.has, changesCodec.decode(Buffer.concat(fields)));
        const whole = computeNodeRecords(fresh, node.id);
        assert.deepEqual(sorted(node.has), sorted(whole), `seed ${seed}, step ${step}, ${node.id}`);
        counts.facts += computeNetworkFacts(whole, node.id).length;
      }
    }
  }
  assert.ok(counts.facts > 5_000 && counts.resumed > 300 && counts.begunAgain > 30, JSON.stringify(counts));
});

const sorted = (records: NetworkRecords) =>
  Object.fromEntries(Object.entries(records).map(([kind, map]) => [kind, [...(map as Map<string, object>)].sort()]));

function anyChange(view: StoreView, random: SeededRandom, step: number): StoreChange {
  const pick = <T>(items: Iterable<T>): T | undefined => {
    const all = [...items];
    return all[random.int(Math.max(1, all.length))];
  };
  const nodeIds = [...view.nodes.values()].map(({ id }) => id);
  const task = pick(view.tasks.values());
  const node = pick(view.nodes.values());
  switch (random.int(9)) {
    case 0:
    case 1:
      return inNetwork(
        `t${step}`,
        pick(nodeIds) ?? '',
        pick<TaskState>(['pending', 'assigned', 'running']) ?? 'pending',
        [`10.0.7.${step + 2}`, ...['8', '5'].flatMap((id) => (random.int(2) === 0 ? [`10.0.${id}.${step + 2}`] : []))],
        pick(view.services.values())?.id ?? 'web',
        [`alias${random.int(3)}`],
        step % 2, // 0: the task's lasting names have its node's hostname
      );
    case 2:
    case 3:
      if (!task) break;
      return { action: 'update', kind: 'task', object: { ...task, ...progress(task, random, nodeIds) } };
    case 4:
      if (!task) break;
      return { action: 'remove', kind: 'task', object: task };
    case 5:
      if (!node) break;
      return {
        action: 'update',
        kind: 'node',
        object: makeNode({
          ...node,
          description: { hostname: `h${random.int(3)}` },
          status: { state: random.int(4) === 0 ? 'down' : 'ready', addr: `192.0.2.${random.int(9)}` },
          attachments:
            random.int(2) === 0 ? [] : [{ network_id: pick(['5', '8']) ?? '5', addresses: ['10.0.8.240/29'] }],
          attached:
            random.int(2) === 0
              ? []
              : [
                  {
                    network_id: '8',
                    container_id: `c-${node.id}`,
                    name: 'shell',
                    addresses: ['10.0.8.241'],
                    mac: '02:42:0a:00:08:f1',
                  },
                ],
        }),
      };
    case 6: {
      const service = pick(view.services.values());
      if (service && random.int(2) === 0)
        return {
          action: 'update',
          kind: 'service',
          object: {
            ...service,
            endpoint: {
              ports:
                random.int(2) === 0
                  ? []
                  : [
                      {
                        name: '',
                        protocol: 'tcp',
                        target_port: 80,
                        published_port: 8000 + step, // the store does not let two services publish one port
                        publish_mode: 'ingress',
                        host_ip: '',
                      },
                    ],
              virtual_ips: random.int(2) === 0 ? [] : [{ network_id: '7', addr: '10.0.7.200/24' }],
            },
          },
        };
      return {
        action: 'create',
        kind: 'service',
        object: makeService({
          id: `s${step}`,
          spec: { name: `s${step}`, task_template: { networks: [{ target: '7', aliases: ['w'] }] } },
        }),
      };
    }
    case 7: {
      const found = view.networks.get('8');
      const isKnown = [...view.tasks.values()].some(({ networks }) =>
        networks.some(({ network_id: id }) => id === '8'),
      );
      if (!found && isKnown) break; // no task is older than its network
      if (!found) return network('8', 8);
      return random.int(3) === 0
        ? { action: 'remove', kind: 'network', object: found }
        : {
            action: 'update',
            kind: 'network',
            object: { ...found, spec: { ...found.spec, labels: { step: String(step) } } },
          };
    }
    case 8:
      if (!node || node.id !== 'n3') return view.nodes.get('n3') ? newNode(`m${step}`) : newNode('n3');
      return { action: 'remove', kind: 'node', object: node };
  }
  return newNode(`x${step}`);
}

function progress(task: Task, random: SeededRandom, nodeIds: readonly string[]): Partial<Task> {
  const states: TaskState[] = ['assigned', 'running', 'running', 'failed'];
  const state = states[random.int(states.length)] ?? 'running';
  const desired_state = random.int(4) === 0 ? 'shutdown' : task.desired_state;
  const node_id = random.int(8) === 0 ? (nodeIds[0] ?? '') : task.node_id;
  return { node_id, desired_state, status: { ...task.status, state, withdrawn: random.int(5) === 0 } };
}
