import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { unary, web } from '../../../node/testing/hosts.js';
import { testPage } from '../testing/page.js';

test('task: its details say why it waits, without its environment, and each node says what speaks against it', async (t) => {
  const { host, openTab } = await testPage(t);
  const tab = await openTab('view');
  const task_template = {
    container_spec: { image: 'busybox:latest', env: ['PASSWORD=hunter2'] },
    placement: { constraints: ['node.labels.zone==moon'] },
    resources: { reservations: { nano_cpus: 250_000_000 } },
  };
  await unary(host.control, 'CreateService', { spec: { ...web(1).spec, task_template } });
  const { tasks } = await tab.ask('picture', {}, (change) => change.tasks?.put[0]?.why);
  const { id } = must(tasks?.put[0], 'the task');

  const details = await tab.ask('task.details', { id });
  assert.deepEqual([details.name, details.state, details.exitCode], ['web.1', 'pending', null]);
  assert.match(details.why, /no suitable node/);
  assert.deepEqual([details.reservations.cpus, details.summary.cpus], [0.25, 0], 'no node holds room for it yet');
  assert.doesNotMatch(JSON.stringify(details), /hunter2/);

  const { verdicts } = await tab.ask('task.why', { id });
  assert.deepEqual(
    verdicts.map(({ nodeIds, fits }) => [nodeIds.length, fits]),
    [[1, false]],
  );
  assert.match(verdicts[0]?.says.join() ?? '', /zone/);
  await assert.rejects(tab.ask('task.details', { id: 'nothing' }), { code: 'NOT_FOUND' });
});

test('task: one that has ended still has details, which lead to its successor', async (t) => {
  const { host, openTab } = await testPage(t);
  const tab = await openTab('view');
  const service = await unary(host.control, 'CreateService', web(1));
  const { tasks } = await tab.ask('picture', {}, (change) => change.tasks?.put[0]?.phase === 'running');
  const { id } = must(tasks?.put[0], 'the task');

  const { version } = await unary(host.control, 'GetService', { ref: service.id });
  const { spec } = web(1);
  await unary(host.control, 'UpdateService', {
    ref: service.id,
    version: must(version, 'version').index,
    spec: { ...spec, task_template: { ...spec.task_template, force_update: 1 } },
  });
  const ended = await tab.ask('task.details', { id }, ({ others }) => others[0]?.summary.phase === 'running');
  assert.deepEqual([ended.summary.phase, ended.summary.version, ended.hasRun], ['done', 'old', true]);
});
