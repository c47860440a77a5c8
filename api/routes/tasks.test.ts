import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { filterTasks } from '../../manager/rules/objects/filters.js';
import { formatSetting } from '../../model/service/label-settings.js';
import { makeNode, makeTask } from '../../proto/objects.js';
import type { Task } from '../../proto/types.js';
import { ask, stage } from '../testing/api.js';

interface TaskJson {
  ID: string;
  DesiredState: string;
  Status: { State: string; Err?: string };
}

const WAITS = 'its node is down, and has its volume';

const nodes = [
  makeNode({ id: 'up', status: { state: 'ready' } }),
  makeNode({ id: 'off', status: { state: 'down' } }),
  makeNode({ id: 'no-daemon', status: { state: 'down', host_reachable: true } }),
];

/** A task of `web` that last reported that it runs. Its id is that of its node. */
const makeWebTask = (node_id: string, desired_state: Task['desired_state'] = 'running'): Task =>
  makeTask({
    id: node_id,
    service_id: 'web',
    node_id,
    desired_state,
    status: { state: 'running', ...(node_id !== 'up' && { unheard: true, err: WAITS }) },
  });

async function startApi(t: TestContext, tasks: Task[]) {
  const { socket } = await stage(t, {
    cluster: {
      listNodes: () => Promise.resolve({ nodes }),
      listNetworks: () => Promise.resolve({ networks: [] }),
      listTasks: (request) => Promise.resolve({ tasks: filterTasks(tasks, request) }),
      getTask: ({ ref }) => Promise.resolve(tasks.find(({ id }) => id === ref) ?? assert.fail(ref)),
    },
  });
  const get = async <Json>(path: string) => JSON.parse((await ask(socket, `GET ${path}`)).text) as Json;
  /** Chooses as Traefik and Caddy's plugin do: by a filter on the desired state, and then by the state. */
  const listUpstreams = async (filters: object = { service: ['web'] }): Promise<string[]> => {
    const query = encodeURIComponent(JSON.stringify({ ...filters, 'desired-state': ['running'] }));
    const listed = await get<TaskJson[]>(`/tasks?filters=${query}`);
    return listed.filter(({ Status }) => Status.State === 'running').map(({ ID }) => ID);
  };
  return { get, listUpstreams };
}

test('tasks: a proxy sends nothing to a task that waits for a host without power', async (t) => {
  const { get, listUpstreams } = await startApi(t, [makeWebTask('up'), makeWebTask('off')]);
  assert.deepEqual(await listUpstreams(), ['up']);
  const { DesiredState, Status } = await get<TaskJson>('/tasks/off');
  assert.deepEqual([DesiredState, Status.State, Status.Err], ['running', 'pending', WAITS]);
  assert.deepEqual(await (await startApi(t, [makeWebTask('off')])).listUpstreams(), []);
});

test('tasks: on a host that has only lost its daemon, a task keeps its requests unless another serves', async (t) => {
  assert.deepEqual(await (await startApi(t, [makeWebTask('no-daemon')])).listUpstreams(), ['no-daemon']);
  const { listUpstreams } = await startApi(t, [makeWebTask('up'), makeWebTask('no-daemon')]);
  assert.deepEqual(await listUpstreams(), ['up']);
  assert.deepEqual(await listUpstreams({ node: ['no-daemon'] }), [], 'a filter changes no state');
});

test('tasks: a replaced task on a lost host keeps its last known state, as in Docker', async (t) => {
  const { get } = await startApi(t, [makeWebTask('off', 'shutdown')]);
  assert.equal((await get<TaskJson>('/tasks/off')).Status.State, 'running');
});

test("tasks: the advice in an error is in Docker's syntax", async (t) => {
  const task = makeTask({ id: 't', status: { err: `Add ${formatSetting('x-multi-writer', ['/data'])}` } });
  const { Status } = await (await startApi(t, [task])).get<TaskJson>('/tasks/t');
  assert.equal(Status.Err, 'Add the label swarm.multi-writer=/data (in deploy.labels, or with --label-add)');
});
