import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { Host, unary, until, web } from '../../../node/testing/hosts.js';
import type {
  NodeSummary,
  ClusterSummaryUpdate,
  ServiceSummary,
  TableChange,
  TaskSummary,
} from '../../protocol/picture.js';
import { backendOn, tabsOn, testPage } from '../testing/page.js';
import type { TestTab } from '../testing/tab.js';

/** Applies the changes as a tab does. */
function pictureOf(tab: TestTab) {
  const call = tab.call('picture', {});
  const seen = {
    nodes: [] as NodeSummary[],
    services: [] as ServiceSummary[],
    tasks: [] as TaskSummary[],
    last: {} as ClusterSummaryUpdate,
  };
  const applied = <Row extends { id: string }>(rows: Row[], change?: TableChange<Row>): Row[] => {
    const gone = new Set([...(change?.remove ?? []), ...(change?.put ?? []).map(({ id }) => id)]);
    return [...rows.filter(({ id }) => !gone.has(id)), ...(change?.put ?? [])].sort((a, b) => a.id.localeCompare(b.id));
  };
  const when = async (holds: (now: typeof seen) => unknown) => {
    while (!holds(seen)) {
      const change = await call.next();
      seen.nodes = applied(change.isWhole ? [] : seen.nodes, change.nodes);
      seen.services = applied(change.isWhole ? [] : seen.services, change.services);
      seen.tasks = applied(change.isWhole ? [] : seen.tasks, change.tasks);
      seen.last = { ...seen.last, ...change };
    }
    return seen;
  };
  return { when, changes: call.items };
}

const running = (count: number) => (seen: { tasks: TaskSummary[] }) =>
  seen.tasks.length === count && seen.tasks.every(({ phase }) => phase === 'running');

test('picture: a tab that follows the changes has what a new tab gets whole', async (t) => {
  const { host, openTab } = await testPage(t);
  const first = pictureOf(await openTab('view'));
  await first.when(({ nodes, last }) => nodes[0]?.isUp && nodes[0].role === 'leader' && last.health);

  const service = await unary(host.control, 'CreateService', web(3));
  const { services } = await first.when(running(3));
  assert.deepEqual(
    services.map(({ name, image, up, wanted }) => [name, image, up, wanted]),
    [['web', 'busybox:latest', 3, 3]],
  );

  const { version } = await unary(host.control, 'GetService', { ref: service.id });
  await unary(host.control, 'UpdateService', { ref: service.id, version: must(version, 'version').index, ...web(1) });
  const followed = await first.when(running(1));
  const fresh = await pictureOf(await openTab('view')).when(running(1));
  assert.deepEqual([fresh.nodes, fresh.services, fresh.tasks], [followed.nodes, followed.services, followed.tasks]);
  assert.equal(first.changes.filter(({ isWhole }) => isWhole).length, 1);

  await unary(host.control, 'RemoveService', { ref: service.id });
  await first.when(({ services, tasks }) => services.length + tasks.length === 0);
});

test('picture: a task without a place says why, and nothing of the environment is sent', async (t) => {
  const { host, openTab } = await testPage(t);
  const picture = pictureOf(await openTab('view'));
  const task_template = {
    container_spec: { image: 'busybox:latest', env: ['PASSWORD=hunter2'] },
    placement: { constraints: ['node.labels.zone==moon'] },
  };
  await unary(host.control, 'CreateService', { spec: { ...web(1).spec, task_template } });
  const { tasks } = await picture.when(({ tasks, last }) => tasks[0]?.why && last.health?.troubles.length);
  assert.deepEqual([tasks[0]?.phase, tasks[0]?.nodeId], ['waiting', '']);
  assert.match(tasks[0]?.why ?? '', /no suitable node/);
  assert.doesNotMatch(JSON.stringify(picture.changes), /hunter2/);
});

test('picture: it says when the daemon is gone, and is whole again when it is back', async (t) => {
  const { host, openTab } = await testPage(t);
  await unary(host.control, 'CreateService', web(1));
  const picture = pictureOf(await openTab());
  await picture.when((seen) => running(1)(seen) && seen.last.health);

  await host.stop();
  const { last, tasks } = await picture.when(({ last }) => last.outage);
  assert.equal(typeof last.outage?.since, 'number');
  assert.equal(tasks.length, 1);

  await host.start();
  await picture.when((seen) => seen.last.outage === null && running(1)(seen));
  assert.equal(picture.changes.filter(({ isWhole }) => isWhole).length, 2);
});

test("picture: without a majority, a new tab gets the manager's own copy", async (t) => {
  const { host } = await testPage(t);
  const second = await (await Host.make(t)).start();
  await second.joinAs('manager', host);
  await until('the second manager votes', async () => {
    const { nodes } = await unary(host.control, 'ListNodes', {});
    return nodes.filter((node) => node.manager_status?.reachability === 'reachable').length === 2;
  });
  await unary(host.control, 'CreateService', web(1));
  await second.stop();

  const picture = pictureOf(await tabsOn(t, backendOn(t, host))());
  const { services, last } = await picture.when(({ last }) => last.outage && last.health?.is_own_copy);
  assert.equal(services[0]?.name, 'web');
  assert.equal(last.outage?.since, null);
});
