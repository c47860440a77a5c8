// Tier: promises
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { runHelper } from '../../../host/run-program.js';
import type { Io } from '../../app.js';
import { liveSwarm } from '../../testing/live-swarm.js';
import { withFiles } from '../../testing/stack-files.js';

const file = (tag: string): string =>
  `services: { web: { image: "web:${tag}", deploy: { x-route: { host: shop.example.com, port: 80, tls: none } } } }`;
const TERMINAL = { terminalSize: () => ({ rows: 40, columns: 120 }) };

test('a deploy says that it watches the routes, and fails or warns if they answer worse', async (t) => {
  const { world, run, deploy } = await liveSwarm(t);
  await deploy(file('1'));
  await world.pass(120_000);
  const strict = await deploy(file('500'), '--rollback-on-failure');
  assert.deepEqual([strict.code, world.serving], [1, ['web:1']]);
  assert.match(
    strict.err,
    /Checking the responses of the routes[^]*has failed: service shop_web answers worse than before/,
  );
  const { out } = await run('swarm status');
  assert.match(out, /was rolled back/);
  assert.doesNotMatch(out, /critical|requests to shop_web fail/);
  await deploy(file('500').replace('image:', 'user: other, image:'));
  assert.match((await run('swarm status')).out, /before, ana changed .*\(revision 4 of stack shop\)/);
  await run('swarm stack rollback shop');
  await world.pass(400_000);
  for (const attempt of ['first', 'unchanged']) {
    const { code, err } = await deploy(file('500'));
    assert.match(err, /Warning: service shop_web answers worse than before: .*"swarm stack rollback shop 5"/, attempt);
    assert.equal(code, 0);
  }
  assert.match((await run('swarm stack history shop')).out, /^6 .* faulty .* service shop_web answers worse/m);
});

test('a deploy says what the leader still watches, and status and history tell of the rollback', async (t) => {
  const { world, run, deploy } = await liveSwarm(t);
  assert.match((await deploy(file('1'), '--rollback-on-failure')).err, /^No automatic rollback can follow/m);
  const { code, err } = await deploy(file('2'), '--rollback-on-failure');
  assert.match(err, /^If this release keeps crashing within 10m\w*, the leader returns to revision 1\./m);
  assert.equal(code, 0);
  world.fails = ({ spec }) => spec.container_spec.image === 'web:2';
  await world.report(world.wanted(world.named('shop_web').id)[0]!, 'failed');
  await world.pass(90_000);
  assert.deepEqual(world.serving, ['web:1']);
  assert.match((await run('swarm status')).out, /was rolled back .*\n +the tasks of service shop_web fail/);
  assert.match((await run('swarm stack history shop')).out, /^2 .* faulty .* shop_web fail.*\n3 .* rollback to 1/m);
  await world.pass(20 * 60_000);
  assert.match(world.notices.map(({ text }) => text).join(), /is faulty: [^]*The failed change is not in effect/);
});

test('a repeated rollback changes nothing, and a number still gets any revision', async (t) => {
  const { world, run, deploy } = await liveSwarm(t);
  const repeat = async (image: string, io = {}): Promise<void> => {
    const { length } = world.revisions;
    const { code, err } = await run('swarm stack rollback shop', io);
    assert.deepEqual([code, world.serving, world.revisions.length], [0, [image], length]);
    assert.match(err, /^Stack shop is already back at revision \d, so there is nothing to do/m);
  };
  for (const tag of ['1', '2', '3']) await deploy(file(tag));
  await run('swarm stack rollback shop');
  for (const io of [{}, TERMINAL]) await repeat('web:2', io);
  await deploy(file('bad'), '--rollback-on-failure');
  await repeat('web:2');
  await run('swarm service update --image web:by-hand --no-resolve-image shop_web');
  await run('swarm stack rollback shop');
  assert.deepEqual(world.serving, ['web:2']);
  assert.match((await run('swarm stack rollback shop 3')).err, /Warning: revision 3 was rolled back by revision 4/);
  await repeat('web:3');
});

test('a repeated rollback continues one that is under way, and retries one that has failed', async (t) => {
  const { world, run, deploy } = await liveSwarm(t);
  for (const tag of ['1', '2']) await deploy(file(tag));
  world.fails = ({ spec }) => spec.container_spec.image === 'web:1';
  assert.equal((await run('swarm stack rollback shop')).code, 1);
  world.fails = () => false;
  await run('swarm service update --force shop_web');
  assert.equal((await run('swarm stack rollback shop')).code, 0);
  assert.deepEqual([world.history.at(-1), world.serving], ['4 rolled_back to 1 succeeded', ['web:1']]);
  await deploy(file('3'));
  await world.begin(world.revisions[3]!.services, { restores: 4 });
  assert.deepEqual([(await run('swarm stack rollback shop')).code, world.serving], [0, ['web:1']]);
});

test('a repeated rollback of a service changes nothing', async (t) => {
  const { world, run, deploy } = await liveSwarm(t);
  const rollBackTwice = async (): Promise<string[]> => {
    await run('swarm service rollback shop_web');
    const { code, err } = await run('swarm service rollback shop_web');
    assert.match(err, /^shop_web is already rolled back, so there is nothing to do/m);
    assert.equal(code, 0);
    return world.serving;
  };
  for (const tag of ['1', '2', '3']) await deploy(file(tag));
  assert.deepEqual(await rollBackTwice(), ['web:2']);
  await run('swarm service scale shop_web=0');
  assert.deepEqual(await rollBackTwice(), ['web:2']);
  await run('swarm service rollback --to 3 shop_web');
  assert.deepEqual(world.serving, ['web:3']);
});

test('a bare rollback refuses if only failed releases are left', async (t) => {
  const { run, deploy } = await liveSwarm(t);
  for (const user of ['ana', 'bob']) await deploy(`services: { web: { image: "web:bad", user: ${user} } }`);
  const refused = await run('swarm stack rollback shop');
  assert.match(refused.err, /no good revision to return to: revision 1 has failed/);
  assert.match((await run('swarm stack rollback --dry-run shop 1')).out, /Warning: revision 1 has failed before: /);
});

test('a bare rollback says why a deploy that has only scaled leaves nothing to return to', async (t) => {
  const { run, deploy } = await liveSwarm(t);
  const scale = (replicas: number) =>
    deploy(`services: { web: { image: "web:1", deploy: { replicas: ${replicas} } } }`);
  await scale(1);
  assert.match((await run('swarm stack rollback shop')).err, /no earlier revision that succeeded:/);
  await scale(2);
  assert.match(
    (await run('swarm stack rollback shop')).err,
    /no earlier revision that succeeded, and differs in more than the numbers/,
  );
});

test('a bare rollback skips a release that crashed after its deploy', async (t) => {
  const { world, run, deploy } = await liveSwarm(t);
  for (const tag of ['1', 'late']) await deploy(file(tag));
  await world.pass(120_000);
  await deploy(file('2'));
  await run('swarm stack rollback shop');
  assert.deepEqual(world.serving, ['web:1']);
});

test('a rollback to code without its migration warns', async (t) => {
  const { run, deploy } = await liveSwarm(t);
  const migrated = (tag: string): string => `services: { web: { image: "web:${tag}", x-pre-deploy: [migrate] } }`;
  for (const tag of ['1', '2']) await deploy(migrated(tag));
  await run('swarm service rollback shop_web-pre-deploy');
  await deploy(migrated('3'));
  const planOf = async (number: number) => (await run(`swarm stack rollback --dry-run shop ${number}`)).out;
  assert.match(await planOf(3), /Warning: in revision 3, job shop_web-pre-deploy is older than shop_web/);
  assert.doesNotMatch(await planOf(2), /Warning/);
});

test('a release is named by its git commit, or by --message', async (t) => {
  const { run, deploy } = await liveSwarm(t);
  const cwd = mkdtempSync(join(tmpdir(), 'swarm-git-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  const git = (...args: string[]): string =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.com', ...args], { cwd, encoding: 'utf8' });
  await deploy(file('1'), '', { cwd, runHelper });
  git('init', '-q');
  writeFileSync(join(cwd, 'app'), '2');
  git('add', 'app');
  git('commit', '-q', '--no-gpg-sign', '-m', 'Größere Körbe\n\nThe body is left out.');
  const hash = git('rev-parse', '--short', 'HEAD').trim();
  await deploy(file('2'), '', { cwd, runHelper });
  writeFileSync(join(cwd, 'app'), '3');
  await deploy(file('3'), '', { cwd, runHelper });
  await deploy(file('4'), '-m Tuesday', { cwd, runHelper });
  const { out } = await run('swarm stack history --format {{.Name}} shop');
  assert.equal(out, `\n${hash} Größere Körbe\n${hash}+ Größere Körbe\nTuesday\n`);
  assert.match((await deploy(file('5'), '--rollback-within 2h')).err, /--rollback-within.*at most 1h/);
});

test('a deploy from another git repository is a question, which --yes answers too', async (t) => {
  const { world, run } = await liveSwarm(t);
  const checkout = (project: string, remote?: string): string => {
    const cwd = mkdtempSync(join(tmpdir(), 'swarm-git-'));
    t.after(() => rmSync(cwd, { recursive: true }));
    const git = (...args: string[]) =>
      execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.com', ...args], { cwd });
    git('init', '-q');
    git('commit', '-q', '--no-gpg-sign', '--allow-empty', '-m', project);
    if (remote) git('remote', 'add', 'origin', remote);
    return cwd;
  };
  const transcript: string[] = [];
  const deploy = async (cwd: string, tag: string, flags = '', more: Partial<Io> = {}) => {
    const { code, out, err } = await run(`swarm stack deploy -c shop.yml --resolve-image never ${flags} shop`, {
      ...withFiles({ 'shop.yml': file(tag), ...(cwd !== '/' && { '.git': '' }) }),
      ...{ cwd, runHelper, ...more },
    });
    transcript.push(out, err);
    return { code, isWarned: /from the git repository/.test(out + err), runs: world.serving.join() };
  };
  const shop = checkout('shop', 'https://ci:s3cret@git.example.com/acme/shop.git');
  const wiki = checkout('wiki', 'git@git.example.com:acme/wiki.git');
  await deploy(shop, '1');
  const bySsh = checkout('shop again', 'ssh://git@git.example.com:2222/Acme/shop/');
  assert.deepEqual(await deploy(bySsh, '2', '', TERMINAL), { code: 0, isWarned: false, runs: 'web:2' });
  assert.deepEqual(await deploy('/', '3', '', TERMINAL), { code: 0, isWarned: false, runs: 'web:3' });
  assert.deepEqual(await deploy(wiki, '3', '', TERMINAL), { code: 0, isWarned: false, runs: 'web:3' }, 'no change');
  assert.deepEqual(await deploy(wiki, '4', '', TERMINAL), { code: 130, isWarned: true, runs: 'web:3' });
  assert.deepEqual(await deploy(wiki, '4', '--dry-run'), { code: 0, isWarned: true, runs: 'web:3' });
  const agreeing = { ...TERMINAL, readLine: () => Promise.resolve('y') };
  assert.deepEqual(await deploy(wiki, '4', '', agreeing), { code: 0, isWarned: true, runs: 'web:4' });
  assert.deepEqual(await deploy(wiki, '5', '', TERMINAL), { code: 0, isWarned: false, runs: 'web:5' });
  assert.deepEqual(await deploy(shop, '6', '--prune'), { code: 1, isWarned: true, runs: 'web:5' }, 'a script');
  assert.deepEqual(await deploy(shop, '6', '--accept other-repository'), { code: 0, isWarned: true, runs: 'web:6' });
  assert.deepEqual(await deploy(checkout('blog'), '7', '-y', TERMINAL), { code: 0, isWarned: true, runs: 'web:7' });
  assert.match(transcript.join(''), /repository git.example.com\/acme\/shop, but .* git.example.com\/acme\/wiki\./);
  assert.doesNotMatch(transcript.join('') + JSON.stringify(world.revisions), /s3cret|ci:/);
});

const database = (tag: string, volume: string): string =>
  `{ services: { db: { image: "postgres:${tag}", volumes: ["db:/data"], deploy: { x-converts-data: false } } }, volumes: { db: { ${volume} } } }`;
const NO_STANDBY = /Warning: a rollback does not bring back x-standby of volume shop_db/;

test('each kind of rollback says that it does not bring back the policy of a volume', async (t) => {
  const { world, run, deploy } = await liveSwarm(t);
  for (const id of ['n1', 'n2', 'n3'])
    await world.setNode(id, { spec: { role: 'manager' }, manager_status: { reachability: 'reachable' } });
  for (const tag of ['1', '2']) assert.match((await deploy(database(tag, 'x-standby: true'))).err, /is deployed/);
  assert.doesNotMatch((await run('swarm stack rollback --dry-run shop')).out, /a rollback/);
  await deploy(database('2', ''));
  assert.match((await run('swarm stack rollback --dry-run shop')).out, NO_STANDBY);
  for (const command of ['stack rollback shop', 'service rollback --to 2 shop_db', 'service rollback shop_db'])
    assert.match((await run(`swarm ${command}`)).err, NO_STANDBY, command);

  await deploy(database('3', 'x-standby: true'));
  assert.match((await deploy(database('bad', ''), '--rollback-on-failure')).err, NO_STANDBY);
});
