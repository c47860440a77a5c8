/** An update that its gate has taken back fails in every client. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { evaluateConvergence } from '../../../model/convergence/converge.js';
import { toServiceJson } from '../../../model/json/service.js';
import { JOB } from '../../testing/volume-cluster.js';
import { prepareVirtualTime } from '../backup-sets/testing/set-world.js';
import { buildObservedState } from '../deploys/stack.js';
import { APP, createAppSpec, UpgradeWorld } from './testing/upgrade-world.js';

await prepareVirtualTime();

const JOB_NAME = 'shop_migrate';
const REASON = /the backup before the upgrade has failed: .*the target is down/;

/** The docker command fails with the message if the state is `paused`, and takes a rollback for a success. */
function readDockerStatus({ cluster }: UpgradeWorld, name: string): { State?: string; Message?: string } {
  return toServiceJson(cluster.view.services.byName(name)!, { api: 44 })['UpdateStatus'] ?? {};
}

function evaluate({ cluster: { view } }: UpgradeWorld, name: string) {
  const { id } = view.services.byName(name)!;
  return evaluateConvergence(buildObservedState(view, [id]), id);
}

const findTrouble = (world: UpgradeWorld, name: string) =>
  world.listTroubles().find(({ title }) => title === `the update of ${name} has not happened`);

for (const [kind, name, settings] of [
  ['service', APP, {}],
  ['job', JOB_NAME, JOB],
] as const)
  test(`failed gate: the update of a ${kind} fails with the reason, until the next one`, async () => {
    const world = await UpgradeWorld.open();
    world.cluster.ends = ({ service_name }) => (service_name === JOB_NAME ? 'complete' : undefined);
    await world.deploy([createAppSpec('1'), createAppSpec('1', JOB, JOB_NAME)]);
    world.sets.nodes.fail('backup-store');
    const states = new Set<string | undefined>();
    await world.update(createAppSpec('2', settings, name));
    world.cluster.store.watch(() => states.add(readDockerStatus(world, name).State));
    await world.pass(900);
    assert.deepEqual(
      [...states].filter((state) => state?.includes('rollback') || state === 'completed'),
      [],
    );
    assert.equal(readDockerStatus(world, name).State, 'paused');
    assert.match(readDockerStatus(world, name).Message ?? '', REASON);
    assert.equal(evaluate(world, name).phase, 'failed');
    assert.match(evaluate(world, name).message, REASON);
    assert.match(findTrouble(world, name)?.problems[0]?.detail ?? '', REASON);

    // As a deploy of the file with its former tag does.
    await world.update(createAppSpec('1', settings, name));
    assert.deepEqual([readDockerStatus(world, name), findTrouble(world, name)], [{}, undefined]);
    await world.pass();
    assert.notEqual(evaluate(world, name).phase, 'failed');
  });

test('failed gate: an update that follows at once does not inherit the failure', async () => {
  for (const settings of [{}, { labels: { team: 'shop' } }]) {
    const world = await UpgradeWorld.open();
    world.sets.nodes.fail('backup-store');
    await world.update(createAppSpec('2'));
    await world.sets.until(() => readDockerStatus(world, APP).State === 'paused');
    assert.equal(world.service.update_status?.state, 'rollback_started');
    await world.update(createAppSpec('1', settings));
    assert.deepEqual(readDockerStatus(world, APP), {});
  }
});
