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

test('a second rollback says that it brings the release back, and asks on a terminal', async (t) => {
  const { world, run, deploy } = await liveSwarm(t);
  for (const tag of ['1', '2', '3']) await deploy(file(tag));
  assert.doesNotMatch((await run('swarm stack rollback shop', TERMINAL)).err, /Warning: revision/);
  const warning = /Warning: revision 3 was rolled back by revision 4, .* "swarm stack rollback shop 1"/;
  const declined = await run('swarm stack rollback shop', TERMINAL);
  assert.deepEqual([declined.code, world.serving], [1, ['web:2']]);
  assert.match(declined.err, warning);
  assert.match((await run('swarm stack rollback --dry-run shop')).out, warning);
  await run('swarm stack rollback shop', { ...TERMINAL, readLine: () => Promise.resolve('y') });
  assert.deepEqual(world.serving, ['web:3']);
  const scripted = await run('swarm stack rollback shop');
  assert.match(scripted.err, /Warning: revision 4 was rolled back by revision 5/);
  assert.deepEqual([scripted.code, world.serving], [0, ['web:2']]);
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
