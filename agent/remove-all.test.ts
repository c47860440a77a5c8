import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../lib/clock.js';
import { silentLog } from '../lib/log.js';
import { buildContainerConfig } from './engine/container-config.js';
import { FakeEngine } from './testing/fake-engine.js';
import { removeAllContainers } from './remove-all.js';
import { assignedTask } from './testing/agent.js';

test('remove-all: containers that a user runs from an image of a task’s container stay', async () => {
  const engine = new FakeEngine({ clock: new SimClock(), images: { app: {} } });
  const made = buildContainerConfig(assignedTask('t1'), {
    nodeId: 'n1',
    files: [],
    selinux: false,
    apiVersion: '1.41',
    cpus: 2,
  });
  await engine.createContainer({ ...made, Image: 'app' });
  await engine.createContainer({ ...made, Image: 'app', name: 'trial' });
  await removeAllContainers(engine, 'n1', silentLog);
  assert.deepEqual(
    engine.containers.map(({ config }) => config.name),
    ['trial'],
  );
});
