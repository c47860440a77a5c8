import { createInterface } from 'node:readline';
import { once } from 'node:events';
import { parseArgs } from 'node:util';
import { must } from '../lib/assert.js';
import { haproxyImage } from '../e2e/images/haproxy.js';
import { loadImage } from '../e2e/images/load.js';
import { LabSsh } from '../e2e/lab/ssh.js';
import { Load, PATIENT } from '../e2e/load/load.js';
import { loadProbeImage, PROBE_IMAGE } from '../e2e/load/probe-image.js';
import { Cluster } from '../e2e/scenarios/cluster.js';
import { Laptop } from '../e2e/scenarios/laptop.js';
import { hasNomad } from './peers/nomad.js';
import { compareWithPeers, selectStacks } from './rollout-peer.js';
import { followSteps } from './rollout-steps.js';

/*
 * `npm run bench:rollout -- --rounds 2 --peer-rounds 2` times deploys beside Docker Swarm and Nomad (rollout-peer.ts).
 * `--without-nomad`, `--peer-rounds 0` and `--stack NAME` shorten that, and `--trace` prints each step of our tasks.
 *
 * With `--steps`, it traces `swarm stack deploy` from the command to its exit.
 *
 * The service has two replicas with a route, a readiness check and start-first, on two lab hosts, with
 * 20 requests a second. Its image is on the nodes. Prints each line of the command and each step of a task with its
 * time, for a changed service and for an unchanged one. Then a laptop deploys a project that mounts 2,000 files of
 * 10 kB, by ssh. Exit code 1 if a request fails, or if an unchanged deploy is above its limit.
 */

const SITE = 'shop.example.com';
const UNCHANGED_MAX_S = 3;

const shop = (version: number): string => `
services:
  web:
    image: ${PROBE_IMAGE}
    environment: { VERSION: '${version}', DRAIN_MS: '1' }
    x-route: { host: ${SITE}, port: 8080, tls: none }
    x-ready: /health
    deploy: { replicas: 2, update_config: { order: start-first } }
`;

const PROJECT = `
services:
  app: { image: busybox, command: sleep 1d, stop_signal: SIGKILL, volumes: ['./src:/src'] }
`;

const { values } = parseArgs({
  options: {
    steps: { type: 'boolean' },
    rounds: { type: 'string', default: '2' },
    'peer-rounds': { type: 'string' },
    'without-nomad': { type: 'boolean' },
    stack: { type: 'string' },
    trace: { type: 'boolean', default: false },
  },
});
if (values.steps) {
  await inCluster(3, 2, async (cluster) => {
    await measure(cluster);
    await measureProjectFiles(cluster);
  });
} else {
  const peerRounds = Number(values['peer-rounds'] ?? values.rounds);
  const withNomad = peerRounds > 0 && !values['without-nomad'] && (await hasNomad());
  const stacks = selectStacks(values.stack);
  const plan = { rounds: Number(values.rounds), peerRounds, withNomad, stacks, showsSteps: values.trace };
  await inCluster(withNomad ? 9 : peerRounds > 0 ? 6 : 3, 3, (cluster) => compareWithPeers(cluster, plan));
}

async function inCluster(hosts: number, joined: number, work: (cluster: Cluster) => Promise<void>): Promise<void> {
  const cleanups: (() => unknown)[] = [];
  try {
    await work(await Cluster.up({ after: (cleanup) => void cleanups.push(cleanup as () => unknown) }, hosts, joined));
  } finally {
    for (const cleanup of cleanups) await cleanup();
  }
}

async function measure(cluster: Cluster): Promise<void> {
  const { lab } = cluster;
  await Promise.all([loadImage(lab, await haproxyImage()), loadProbeImage(lab)]);
  let began = 0;
  const seconds = (): number => (performance.now() - began) / 1000;
  let say: (text: string) => void = () => undefined;

  followSteps(cluster, (text) => say(text));

  const deploy = async (version: number): Promise<number> => {
    await lab.must('h1', ['sh', '-c', 'cat > /run/shop.yml'], { input: shop(version) });
    const flags = ['--resolve-image', 'never', '--rollback-on-failure', '-c', '/run/shop.yml'];
    began = performance.now();
    const child = lab.start('h1', ['swarm', 'stack', 'deploy', ...flags, 'shop']);
    for (const stream of [child.stdout, child.stderr])
      createInterface({ input: must(stream, 'its output') }).on('line', (line) => say(line));
    const [code] = (await once(child, 'close')) as [number];
    say(`exit ${code}`);
    if (code !== 0) process.exitCode = 1;
    return seconds();
  };

  await deploy(1);
  const load = await Load.start(lab, 'h2', { url: `http://${lab.address('h1')}/`, site: SITE, rate: 20, ...PATIENT });
  await load.more(25); // so that the leader has answers to compare with
  say = (text) => console.log(`${seconds().toFixed(2).padStart(6)}  ${text}`);
  const times: number[] = [];
  for (const version of [2, 3, 4, 4]) {
    console.log(`\n${times.length < 3 ? 'changed' : 'unchanged'}:`);
    times.push(await deploy(version));
  }
  say = () => undefined;
  const { failed, sent } = await load.stop();
  const unchanged = times.pop() ?? 0;
  console.log(`\nchanged: ${times.map((time) => time.toFixed(1)).join(', ')} s; unchanged: ${unchanged.toFixed(1)} s`);
  console.log(`${failed} of ${sent} requests failed`);
  if (failed > 0 || unchanged > UNCHANGED_MAX_S) process.exitCode = 1;
}

async function measureProjectFiles({ lab }: Cluster): Promise<void> {
  const ssh = await LabSsh.of(lab);
  await ssh.serve('h1');
  const laptop = new Laptop(lab, 'h3', { ...(await ssh.client('h3')), SWARM_HOST: 'ssh://root@h1' });
  const fill = 'mkdir -p src/$n; base64 /dev/urandom | head -c 1000000 | split -b 10000 - src/$n/';
  await laptop.run(`cat >compose.yaml; for n in $(seq 20); do ${fill}; done`, PROJECT);
  const times: number[] = [];
  while (times.length < 4) {
    const began = performance.now();
    await laptop.run('swarm stack deploy --resolve-image never files');
    times.push((performance.now() - began) / 1000);
  }
  const [first, ...unchanged] = times.map((time) => time.toFixed(1));
  console.log(`with 2,000 project files: first deploy ${first} s; unchanged: ${unchanged.join(', ')} s`);
  if (Math.max(...times.slice(1)) > UNCHANGED_MAX_S) process.exitCode = 1;
}
