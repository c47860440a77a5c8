/** Docker's `stack deploy` prunes, creates and updates services one by one. These tests make its requests. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { liveSwarm } from '../../cli/testing/live-swarm.js';
import { buildWriteRecord, listWritableMounts } from '../../model/directories/write-records.js';
import { STACK_LABEL } from '../../model/labels.js';
import { makeNode } from '../../proto/objects.js';
import { ask, stage } from '../testing/api.js';

function buildSpec(name: string, volume: string, Target = '/data'): string {
  const Mounts = [{ Type: 'volume', Source: volume, Target }];
  const TaskTemplate = { ContainerSpec: { Image: 'app:1', Mounts } };
  return JSON.stringify({ Name: name, Labels: { [STACK_LABEL]: 'shop' }, TaskTemplate });
}

async function startShop(t: TestContext, ...names: string[]) {
  const { world, api } = await liveSwarm(t);
  const { socket } = await stage(t, { cluster: api });
  async function send(line: string, body = '') {
    const state = { isOver: false };
    const answer = ask(socket, line, { body }).finally(() => (state.isOver = true));
    while (!state.isOver) await Promise.all([world.tick(), new Promise(setImmediate)]);
    return answer;
  }
  for (const name of names) await send('POST /services/create', buildSpec(name, `${name}_data`, `/${name}`));
  for (let tick = 0; tick < 20; tick++) await world.tick();
  await world.store.update((view) =>
    [...view.nodes.values()].map((node) => {
      const write_records = [...view.tasks.byNode(node.id)].flatMap((task) =>
        listWritableMounts(task).map((mount) => buildWriteRecord(task, mount)),
      );
      const object = makeNode({ ...node, description: { ...node.description, write_records } });
      return { action: 'update', kind: 'node', object };
    }),
  );
  return { world, send };
}

const REFUSAL = /starts empty.* give the volume \\"name: db_data\\" in the stack file.* --accept empty-data=\w+@/;

test('left data: an update that renames a volume is refused', async (t) => {
  const { world, send } = await startShop(t, 'db');
  const path = `/services/db/update?version=${world.named('db').version.index}`;
  assert.match((await send(`POST ${path}`, buildSpec('db', 'typo', '/db'))).text, REFUSAL);
});

test('left data: a service that replaces a pruned one is refused an empty volume in its place', async (t) => {
  for (const names of [['db'], ['db', 'web']]) {
    const { send } = await startShop(t, ...names);
    await send('DELETE /services/db');
    assert.match((await send('POST /services/create', buildSpec('store', 'typo', '/db'))).text, REFUSAL);
    assert.equal((await send('POST /services/create', buildSpec('files', 'files'))).status, 201);
    assert.equal((await send('POST /services/create', buildSpec('store', 'db_data', '/db'))).status, 201);
  }
});
