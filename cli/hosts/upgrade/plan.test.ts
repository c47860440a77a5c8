import assert from 'node:assert/strict';
import test from 'node:test';
import { getSshAddress } from '../address.js';
import { FakeFleet, NEW, OLD } from '../testing/fake-fleet.js';
import { checkManagerVersions, findDowngradeProblem, planUpgrade, type UpgradeInspection } from './plan.js';
import { renderUpgradePlan } from './render.js';

async function obstaclesOf(visit: (fleet: FakeFleet) => Promise<UpgradeInspection>): Promise<string> {
  const fleet = new FakeFleet('m1 w1');
  const visits = new Map([['w1', await visit(fleet)]]);
  return planUpgrade({ view: await fleet.view(), inspections: visits, target: NEW, packageBytes: 1 }).obstacles.join(
    '\n',
  );
}

test('the plan names the nodes in their order, the backup, and the level that rises', async () => {
  const plan = await new FakeFleet('w10 w2 m1 m2 m3').plan();
  assert.equal(
    renderUpgradePlan(plan, (id) => `ssh://${id}`, '/b'),
    `Upgrade to ${NEW.build}, one node after the other:

NODE      ROLE      FROM      HOST
m2        manager   ${OLD.build.padEnd(9)} ssh://m2
m3        manager   ${OLD.build.padEnd(9)} ssh://m3
m1        leader    ${OLD.build.padEnd(9)} ssh://m1
w2        worker    ${OLD.build.padEnd(9)} ssh://w2
w10       worker    ${OLD.build.padEnd(9)} ssh://w10

First, a backup is written to /b.
With the last manager, the feature level rises from ${OLD.level} to ${NEW.level}. From then on, a downgrade requires the backup.
`,
  );
});

test('with one or two managers, the plan says that changes pause', async () => {
  for (const names of ['m1', 'm1 m2'])
    assert.match((await new FakeFleet(names).plan()).warnings.join(), /changes of the swarm pause/);
  assert.deepEqual((await new FakeFleet('m1 w1').plan(['m1'])).warnings, []);
});

test('it does not begin if one more missing manager would cost the majority', async () => {
  const obstacles = async (names: string, down: string[]): Promise<string> => {
    const fleet = new FakeFleet(names);
    for (const name of down) fleet.host(name).runs = undefined;
    return (await fleet.plan(down)).obstacles.join();
  };
  assert.match(await obstacles('m1 m2 m3', ['m3']), /^Without m3, .* majority of the 3 managers/);
  assert.match(await obstacles('m1 m2 m3 m4', ['m3']), /majority/);
  assert.equal(await obstacles('m1 m2 m3 m4 m5', ['m3']), '');
  assert.match(await obstacles('m1 m2 m3 m4 m5', ['m3', 'm5']), /^Without m3, m5, /);
});

test('a host that gets a Node.js needs room for it', async () => {
  const withRuntime = (runtime: string | undefined): Promise<string> =>
    obstaclesOf(async (fleet) => {
      const host = fleet.host('w1');
      host.freeBytes = 200e6;
      return { survey: { ...(await host.survey()), runtime }, status: await host.status() };
    });
  assert.equal(await withRuntime(undefined), '');
  assert.match(await withRuntime('Node.js 24.1.0'), /^w1: only .* are free/);
});

test('every node that is unwell or lacks room is named', async () => {
  const fleet = new FakeFleet('m1 w1 w2');
  fleet.host('w1').runs = undefined;
  fleet.host('w2').freeBytes = 1024;
  assert.match(
    (await fleet.plan()).obstacles.join('\n'),
    /^w1: its swarmd does not answer.\nw2: only 1KiB are free for \/usr.*\n.*--skip/,
  );
});

test('a host that cannot be reached, is another node, or has a service of its own is an obstacle', async () => {
  assert.match(
    await obstaclesOf(() => Promise.resolve({ failure: 'no route' })),
    /^w1: no route\n.*--label-add swarm-ts.ssh=/,
  );
  const visit = async (fleet: FakeFleet, name: string, more = {}): Promise<UpgradeInspection> => ({
    survey: { ...(await fleet.host(name).survey()), ...more },
    status: await fleet.host(name).status(),
  });
  assert.match(await obstaclesOf((fleet) => visit(fleet, 'm1')), /is not this node/);
  assert.match(await obstaclesOf((fleet) => visit(fleet, 'w1', { obstacle: 'own' })), /own. Upgrade it by hand/);
});

test('the plan says which node has no way back, and takes no files from a worker', async () => {
  const fleet = new FakeFleet('m1 w1');
  fleet.host('m1').builds.clear();
  assert.match((await fleet.plan()).warnings.join(), /m1 cannot be rolled back to \d/);
});

test('an older version is refused, and another commit of the same version is not', async () => {
  const fleet = new FakeFleet('m1');
  await fleet.upgrade();
  const view = await fleet.view();
  assert.match(findDowngradeProblem(OLD, view) ?? '', /older version: m1 runs .*\+abc/);
  assert.match(findDowngradeProblem({ ...NEW, level: OLD.level }, view) ?? '', /the swarm has feature level/);
  for (const build of [NEW.build.replace('abc', '000'), '0.1000.0'])
    assert.equal(findDowngradeProblem({ ...NEW, build }, view), undefined);
});

test('a node is reached by its label, or else like the manager', () => {
  const { node } = new FakeFleet('w1').host('w1');
  node.status.addr = 'fd00::1';
  assert.equal(getSshAddress(node), 'ssh://root@[fd00::1]');
  assert.equal(getSshAddress(node, { user: 'ana', port: 2222 }), 'ssh://ana@[fd00::1]:2222');
  node.spec.labels['swarm-ts.ssh'] = 'ssh://w1';
  assert.equal(getSshAddress(node, { user: 'ana' }), 'ssh://w1');
});

test('a worker or a swarm that is older than the last release is refused, with the step', async () => {
  const fleet = new FakeFleet('m1 m2 w1');
  const older = { build: '0.1.0', level: 0 };
  fleet.host('w1').reported = older;
  assert.match((await fleet.plan()).obstacles.join(), /^w1: its version is older than .* "swarm restart-daemon"/);
  checkManagerVersions(await fleet.view());
  fleet.host('m2').reported = older;
  const view = { ...(await fleet.view()), level: 0 };
  assert.throws(() => checkManagerVersions(view), { code: 'DAEMON_TOO_OLD', message: /^swarmd on m2 is older/ });
});
