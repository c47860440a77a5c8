/** Services without `restart`, from the command to the tasks. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { liveSwarm } from '../../testing/live-swarm.js';

const file = (keys = '', image = 'work:1'): string => `services: {app: {image: "${image}", ${keys}}}`;

/** Tasks of the image "work" exit with 0 at once. */
async function start(t: TestContext) {
  const swarm = await liveSwarm(t);
  const { world } = swarm;
  const listTasks = () => [...world.store.view.tasks.values()];
  const tick = world.tick.bind(world);
  world.tick = async (ms) => {
    for (const task of listTasks())
      if (task.status.state === 'running' && task.spec.container_spec.image.startsWith('work'))
        await world.report(task, 'complete');
    await tick(ms);
  };
  return { ...swarm, listTasks, getSpec: () => world.store.view.services.byName('shop_app')?.spec };
}

test('a service without restart and deploy runs once, also after an unchanged deploy', async (t) => {
  const { world, run, deploy, listTasks } = await start(t);
  for (let round = 0; round < 2; round++) {
    const { code, err } = await deploy(file());
    assert.equal(code, 0, err);
    await world.pass(60_000);
    assert.deepEqual(
      listTasks().map(({ status }) => status.state),
      ['complete'],
    );
  }
  assert.equal((await run('swarm status')).code, 0);
});

test('a server that exits with 0 fails its deploy', async (t) => {
  const { deploy } = await start(t);
  assert.equal((await deploy(file('ports: ["80:80"]'))).code, 1);
});

test('a service that restarts after exit code 0 keeps that, until its file says otherwise', async (t) => {
  const { deploy, getSpec } = await start(t);
  await deploy(file('deploy: {replicas: 1}', 'web:1'));
  const before = getSpec();
  await deploy(file('', 'web:1'));
  assert.deepEqual(getSpec(), before);
  await deploy(file('', 'web:2'));
  assert.equal(getSpec()?.task_template.restart_policy, null);
  await deploy(file('restart: "no"', 'web:2'));
  assert.equal(getSpec()?.task_template.restart_policy?.condition, 'on_failure');
});

test('a first deploy section restarts no task', async (t) => {
  const { deploy, listTasks } = await start(t);
  await deploy(file('', 'web:1'));
  await deploy(file('deploy: {replicas: 2}', 'web:1'));
  assert.deepEqual(
    listTasks().map(({ status }) => status.state),
    ['running', 'running'],
  );
});
