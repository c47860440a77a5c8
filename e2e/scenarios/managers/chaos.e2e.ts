// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { SeededRandom, type Random } from '../../../lib/random.js';
import { bag, faults, giveSmallDisk, obeyAdvice, type Fault, type Scene } from '../../chaos/faults.js';
import { show } from '../../lab/patience.js';
import { pause, until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { differences } from '../probe.js';
import { runsOn, WRITER, type Run } from '../writers.js';

/*
 * Random actions of people and failures of machines on four hosts. Meanwhile, the cluster runs a service with a volume
 * and a stack with networks, and users make changes. Usage: `SWARM_CHAOS_MINUTES=10 SWARM_CHAOS_SEED=7 npm run e2e --
 * chaos`. The seed determines the actions and their order, but not their exact times.
 */
const MINUTES = Number(process.env['SWARM_CHAOS_MINUTES'] ?? 0.5);
const SEED = Number(process.env['SWARM_CHAOS_SEED'] ?? 1);

const HOSTS = ['h1', 'h2', 'h3', 'h4'];
const MANAGERS = HOSTS.slice(0, 3);
const DATABASE_HOST = 'h4';
const SLEEP = `sh -c 'trap "exit 0" TERM; sleep 100000 & wait'`;
const STACK = [
  'services:',
  '  web:',
  '    image: busybox',
  `    command: ${SLEEP}`,
  '    networks: [front, back]',
  '    ports: ["8080:80"]',
  '    deploy: {replicas: 3, restart_policy: {delay: 100ms}}',
  '  api:',
  '    image: busybox',
  `    command: ${SLEEP}`,
  '    networks: [back]',
  '    deploy: {replicas: 2, restart_policy: {delay: 100ms}, update_config: {order: start-first}}',
  'networks: {front: {}, back: {}}',
];
const IMAGE = 'busybox';
const NO_IMAGE = '127.0.0.1:9/none:1';
const SERVICES = ['db', 'shop_web', 'shop_api'];

const oneOf = <T>(random: Random, all: readonly T[]): T => must(all[random.int(all.length)], 'one of them');

test(`chaos: random failures cause no parallel writers, and all is as requested (seed ${SEED})`, async (t) => {
  const cluster = await Cluster.up(t, 4, 4, 3);
  const { lab } = cluster;
  await giveSmallDisk(lab);
  const story: string[] = [];
  const begin = performance.now();
  const tell = (line: string): void => void story.push(`${((performance.now() - begin) / 1000).toFixed(1)} s ${line}`);
  t.after(show(() => `what was done:\n${story.slice(-60).join('\n')}`));
  const startedByHand = new Set<string>();

  const flags = ['--constraint', `node.hostname==${DATABASE_HOST}`, '--restart-delay', '100ms'];
  await cluster.swarm('service', 'create', '--name', 'db', ...flags, ...WRITER);
  await cluster.swarm('stack', 'deploy', '-c', folder(t)('shop.yml', ...STACK), 'shop');

  const end = performance.now() + MINUTES * 60_000;
  /** Repeats `act` until the time is up. */
  const repeat = async (seed: number, rest: number, act: (random: Random) => Promise<void>): Promise<void> => {
    const random = new SeededRandom(SEED * 100 + seed);
    while (performance.now() < end) {
      await act(random);
      await pause(random.int(rest));
    }
  };
  const doOne = async (random: Random, isOutage: boolean): Promise<void> => {
    const fitting = bag.filter((name) => (faults[name]?.isOutage ?? false) === isOutage);
    const fault: Fault = must(faults[oneOf(random, fitting)], 'a fault');
    const host = oneOf(random, [...HOSTS, DATABASE_HOST, DATABASE_HOST]);
    const scene: Scene = { lab, host, random, tell, startedByHand };
    await fault.do(scene);
  };
  const acknowledged: string[] = [];
  const write = async (random: Random): Promise<void> => {
    const name = `note-${acknowledged.length}-${random.int(1e9)}`;
    const argv = ['swarm', 'config', 'create', name, '-'];
    if ((await lab.exec(oneOf(random, MANAGERS), argv, { input: name })).code === 0) acknowledged.push(name);
  };
  const change = async (random: Random): Promise<void> => {
    const [service, host] = [oneOf(random, SERVICES), oneOf(random, MANAGERS)];
    const update = ['service', 'update', '-d'];
    const argv = oneOf(random, [
      ['service', 'scale', '-d', `shop_web=${1 + random.int(5)}`],
      [...update, '--force', service],
      [...update, '--image', NO_IMAGE, service],
      [...update, '--image', IMAGE, service],
    ]);
    const { code } = await lab.exec(host, ['swarm', ...argv]);
    tell(`${host}: swarm ${argv.join(' ')}: ${code}`);
  };
  await Promise.all([
    repeat(1, 1_500, (random) => doOne(random, false)),
    repeat(2, 1_500, (random) => doOne(random, false)),
    repeat(3, 8_000, (random) => doOne(random, true)),
    repeat(4, 1_000, write),
    repeat(5, 15_000, change),
  ]);
  tell('calm');
  t.diagnostic(`${story.length} faults, ${acknowledged.length} acknowledged writes`);
  const why = (what: string): string => `${what}\n${story.join('\n')}`;

  await Promise.all(
    HOSTS.map((host) => lab.exec(host, ['sh', '-c', 'docker unpause $(docker ps -q -f status=paused)'])),
  );
  for (const name of SERVICES) await cluster.swarm('service', 'update', '-d', '--image', IMAGE, name);
  await cluster.until('each service has the tasks that it should have', () =>
    SERVICES.every((name) => isAsAsked(cluster, name)),
  );
  await until('just the containers of these tasks run', async () => {
    const wanted = SERVICES.flatMap((name) => cluster.running(name)).map(
      ({ status }) => status.container_status?.container_id,
    );
    const found = await Promise.all(HOSTS.map((host) => cluster.containers(host)));
    const running = found.flat().flatMap((each) => (each.running ? [each.id] : []));
    return running.sort().join() === wanted.sort().join() && SERVICES.every((name) => isAsAsked(cluster, name));
  });
  const advised = new Set<string>();
  const areNetworksRight = async (): Promise<boolean> => {
    if ((await differences(cluster)) === '') return true;
    for (const host of HOSTS.filter((each) => !advised.has(each)))
      if (await obeyAdvice({ lab, host, tell })) advised.add(host);
    return false;
  };
  await until('the networks are as they should be', areNetworksRight, { everyMs: 1_000 });

  const stored = new Set((await cluster.swarm('config', 'ls', '--format', '{{.Name}}')).split('\n'));
  assert.deepEqual(
    acknowledged.filter((name) => !stored.has(name)),
    [],
    why('acknowledged and lost'),
  );
  assert.deepEqual(besideOthers(await runsOn(lab, DATABASE_HOST), startedByHand), [], why('wrote beside each other'));
});

function isAsAsked(cluster: Cluster, name: string): boolean {
  const wanted = cluster.service(name).spec.mode?.replicated?.replicas ?? 1;
  const alive = cluster.tasks(name).filter(({ status }) => ['starting', 'running'].includes(status.state));
  const hasImage = alive.every(({ spec }) => spec.container_spec.image.startsWith(IMAGE));
  return hasImage && cluster.running(name).length === wanted && alive.length === wanted;
}

/**
 * Returns pairs of runs that wrote at the same time. Nobody can prevent that a person starts the container of an ended
 * task beside its successor. Such a run is stopped as soon as it is noticed, and does not count.
 */
function besideOthers(runs: Map<string, Run>, startedByHand: ReadonlySet<string>): string[] {
  const seen = new Set<string>();
  const surplus = new Set<string>();
  for (const [name, { container }] of runs) {
    if (seen.has(container) && startedByHand.has(container)) surplus.add(name);
    seen.add(container);
  }
  return [...runs].flatMap(([name, { container, beside }]) =>
    [...beside]
      .filter((other) => !surplus.has(name) && !surplus.has(other))
      .map((other) => `${container} beside ${runs.get(other)?.container}`),
  );
}
