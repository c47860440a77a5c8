// Tier: promises
/** Advice is tested by following it. Where it needs a human's choice, its command must at least parse. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Command } from 'commander';
import { isForTests, isTypeScript, projectFiles } from '../scripts/tidy/project.js';
import { App } from './app.js';
import { buildFullProgram } from './program.js';
import { FakeSwarm } from './testing/fake-swarm.js';
import { liveSwarm, type LiveSwarm } from './testing/live-swarm.js';

const commandsIn = (text: string): string[] => [...text.matchAll(/"(swarm [^"\n]+)"/g)].map(([, line = '']) => line);

const shop = (web: string, worker = '1', more = ''): string => `services:
  web: { image: "web:${web}", deploy: { replicas: 2, x-route: { host: shop.example.com, port: 80, tls: none }, ${more} } }
  worker: { image: "worker:${worker}" }`;
const CANARY = 'x-canary: { tasks: 1 }';
const GOOD = ['web:1', 'web:1', 'worker:1'];

/** Each leaves a problem, after release 1 has served for a while. A text is advice that a command has printed. */
const NIGHTS: Record<string, (swarm: LiveSwarm) => Promise<unknown>> = {
  'a deploy waits with canaries': async ({ deploy }) => (await deploy(shop('2', '2', CANARY))).err,
  'status shows canaries': ({ deploy }) => deploy(shop('2', '2', CANARY)),
  'only the canary was rolled back': async ({ deploy, run }) => {
    await deploy(shop('2', '2', CANARY));
    await run('swarm service rollback shop_web');
  },
  'a deploy has failed': async ({ deploy }) => (await deploy(shop('bad', '2'))).err,
  'status shows a failed deploy': ({ deploy }) => deploy(shop('bad', '2')),
  'a deploy warns of errors': async ({ deploy }) => (await deploy(shop('500', '2'))).err,
  'status shows errors': ({ deploy }) => deploy(shop('500', '2')),
  'another service has broken the site': ({ deploy, visitors, world }) => {
    visitors.isBroken = () => world.serving.includes('worker:2');
    return deploy(shop('1', '2'));
  },
  'a release crashes after its deploy': ({ deploy }) => deploy(shop('2', 'late')),
  'a release runs out of memory': ({ deploy }) => deploy(shop('2', '2', 'resources: { limits: { memory: 64M } }')),
  'a release fits no node': ({ deploy }) => deploy(shop('2', 'huge'), '--timeout 1m'),
  'an update by hand has failed': ({ run }) =>
    run('swarm service update --no-resolve-image --image worker:bad shop_worker'),
  'an update by hand crashes later': ({ run }) =>
    run('swarm service update --no-resolve-image --image worker:late shop_worker'),
};

for (const [name, night] of Object.entries(NIGHTS)) {
  test(`the printed way back ends the problem: ${name}`, async (t) => {
    const swarm = await liveSwarm(t);
    const { world, run, deploy } = swarm;
    await deploy(shop('1'));
    await world.pass(120_000);
    const printed = await night(swarm);
    await world.pass(120_000);
    const advice = typeof printed === 'string' ? printed : (await run('swarm status')).out;
    const ways = commandsIn(advice).filter((line) => line.includes(' rollback '));
    assert.ok(ways.length > 0, advice);
    const { code, err } = await run(ways[0]!);
    assert.equal(code, 0, err);
    await world.pass(30_000);
    assert.deepEqual(world.serving, GOOD, advice);
    const after = await run('swarm status');
    assert.equal(after.code, 0, `after ${ways[0]}: ${after.out}`);
  });
}

test('the printed ways on end a hold and a failed job', async (t) => {
  const { world, run, deploy } = await liveSwarm(t);
  const follow = async (word: string): Promise<void> => {
    const line = commandsIn((await run('swarm status')).out).find((one) => one.includes(word));
    const { code, err } = await run(line ?? assert.fail(`no advice with ${word}`));
    assert.equal(code, 0, err);
    assert.ok(!(await run('swarm status')).out.includes(word), word);
  };
  for (const tag of ['1', '2']) await deploy(shop(tag, tag, CANARY));
  await follow('promote');
  assert.deepEqual(world.serving, ['web:2', 'web:2', 'worker:2']);
  await run(
    'swarm service create --no-resolve-image --name once --mode replicated-job --restart-condition none once:bad',
  );
  world.fails = () => false;
  await follow('--force');
});

/** Returns what is wrong with a command. A message may name one without its operands. */
function mistakeIn(words: readonly string[], parent: Command): string | undefined {
  const [word = '', ...rest] = words;
  const command = parent.commands.find((one) => [one.name(), ...one.aliases()].includes(word));
  if (command) return mistakeIn(rest, command);
  const isGroup = parent.commands.length > 0 && parent.registeredArguments.length === 0;
  if (isGroup) return /^[a-z]/.test(word) ? `no command ${word}` : undefined;
  const flags = words.filter((one) => /^--?[a-z][a-z-]*(=|$)/.test(one)).map((one) => one.split('=')[0]);
  const unknown = flags.find(
    (flag) =>
      flag !== '--help' && flag !== '-h' && !parent.options.some(({ short, long }) => flag === short || flag === long),
  );
  return unknown && `no flag ${unknown}`;
}

test('each command that a message quotes exists, with its flags', async (t) => {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  const program = await buildFullProgram(new App(fake.io()));
  /** unit-resources.ts has the header by which installed units are recognized, so it cannot change. */
  const exempt = /^(e2e\/|bench\/|scripts\/|host\/unit-resources\.ts)/;
  const sources = projectFiles().filter(({ path }) => isTypeScript(path) && !isForTests(path) && !exempt.test(path));
  const quoted = sources.flatMap(({ path, text }) => commandsIn(text).map((line) => ({ path, line })));
  const mistakes = quoted.flatMap(({ path, line }) => {
    const mistake = mistakeIn(
      line
        .replace(/\$?\{[^}]*\}/g, 'X')
        .split(' ')
        .slice(1),
      program,
    );
    return mistake ? [`${path}: "${line}": ${mistake}`] : [];
  });
  assert.ok(quoted.length > 200);
  assert.deepEqual(mistakes, []);
  assert.equal(mistakeIn(['stack', 'rollback', '--to', '3'], program), 'no flag --to');
});
