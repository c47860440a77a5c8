import { availableParallelism, loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { unpacked } from '../e2e/images/debian.js';
import { LabGitServer } from '../e2e/lab/git-server.js';
import type { Lab } from '../e2e/lab/lab.js';
import { until } from '../e2e/lab/run.js';
import { withLab } from '../e2e/lab/with-lab.js';
import { awaitCommit, createPage, fetchFollow, SHOP_FILES, SHOP_PORT } from '../e2e/scenarios/stacks/followed-shop.js';
import { listUses, TICKS_PER_SECOND, useOf } from './use.js';

/*
 * Measures what following a branch takes with the defaults: `npm run bench:follow -- --pushes 9 --seconds 600`.
 *
 * A stack with two services of one small image follows a branch on three nodes, by SSH, or with `--https` by HTTPS with
 * a token. The daemons deploy its first commit with clocks that are an hour behind, and are then restarted with the
 * right time. So the stored state is that of a stack that has been quiet for an hour.
 *
 * 1. The processor time of the leader's daemon, with the programs that it starts, for `--seconds`.
 * 2. The time from a push until a visitor gets the changed line. This push comes just after a poll: the worst case.
 * 3. The same for `--pushes` more, each at a random time after the last deploy.
 * 4. As 1, after the following has been stopped. The difference is the cost of a quiet stack.
 *
 * Exit code 1 if an aim is missed. The machine must be idle.
 */

const NODES = ['h1', 'h2', 'h3'];
const SERVER = 'h4';
const TOKEN = 'token';
const AIMS = { medianSeconds: 5, quietSeconds: 20, corePercent: 0.3 };
const PAUSE_MS_MAX = 6_000;
const PATIENCE_SECONDS = 300;
const SAMPLE_MS = 5_000;
/** Waits until the host has received more than a keepalive, and then nothing for a moment. */
const AWAIT_POLL = `count() { awk '!/lo:/ && NR > 2 { sum += $2 } END { print sum }' /proc/net/dev; }
  while last=$(count); sleep 0.1; [ $(($(count) - last)) -lt 500 ]; do :; done
  while last=$(count); sleep 0.2; [ $(count) != $last ]; do :; done`;

const { values } = parseArgs({
  options: {
    pushes: { type: 'string', default: '9' },
    seconds: { type: 'string', default: '600' },
    https: { type: 'boolean', default: false },
  },
});

/** A visitor who asks until the page has a text, and prints the time. A process for each request would slow the deploy. */
const VISITOR = `const [url, text] = process.argv.slice(1);
  const ask = () => require('node:http').get(url, { agent: false, signal: AbortSignal.timeout(1000) }, (answer) => {
    answer.toArray().then((chunks) => (chunks.join('') === text ? console.log(Date.now()) : again()), () => {});
  }).on('error', again);
  const again = () => setTimeout(ask, 50);
  ask();`;

/** Returns the time at which the version was first served. */
async function awaitVersion(lab: Lab, version: number): Promise<number> {
  const visit = [process.execPath, '-e', VISITOR, `http://${lab.address('h1')}:${SHOP_PORT}/`, `version ${version}\n`];
  return Number(await lab.must('h2', ['timeout', String(PATIENCE_SECONDS), ...visit]));
}

async function followShopAnHourAgo(lab: Lab): Promise<LabGitServer> {
  const follow = (...args: string[]) => lab.swarm('h1', ['stack', 'follow', 'shop', ...args], { input: TOKEN });
  const clock = {
    LD_PRELOAD: `${await unpacked(['libfaketime'])}/usr/$LIB/faketime/libfaketimeMT.so.1`,
    ...{ FAKETIME: '-1h', FAKETIME_DONT_FAKE_MONOTONIC: '1', FAKETIME_FORCE_MONOTONIC_FIX: '0', NO_FAKE_STAT: '1' },
  };
  await Promise.all(NODES.map((host) => lab.startSwarmd(host, [], clock)));
  await lab.swarm('h1', ['init', '--advertise-addr', lab.address('h1')]);
  const token = (await lab.swarm('h1', ['join-token', '-q', 'worker'])).trim();
  for (const host of NODES.slice(1)) await lab.swarm(host, ['join', '--token', token, `${lab.address('h1')}:2377`]);
  const git = await LabGitServer.start(lab, SERVER);
  await git.push('Open the shop', SHOP_FILES);
  if (values.https) {
    await lab.must('h1', ['tee', '/run/git-ca.pem'], { input: await git.serveHttps(TOKEN, clock) });
    await follow(git.httpsUrl, '--ca-file', '/run/git-ca.pem', '--token-file', '-');
  } else {
    await follow(git.sshUrl);
    await git.authorize((await fetchFollow(lab, 'h1'))?.deploy_key ?? '');
    await follow('--now');
  }
  await Promise.all(NODES.map((host) => lab.kill(host, 'swarmd', 'SIGTERM')));
  await Promise.all(NODES.map((host) => lab.startSwarmd(host)));
  await until('all nodes are ready', async () => {
    const { stdout } = await lab.exec('h1', ['swarm', 'node', 'ls', '--format', '{{.Status}}']);
    return stdout === 'Ready\n'.repeat(NODES.length);
  });
  await awaitVersion(lab, 1);
  return git;
}

/** In percent of one core. A shared connection of ssh is no child of the daemon, and may end during the measurement. */
async function measureLeader(lab: Lab): Promise<number> {
  const seconds = Number(values.seconds);
  await sleep(Math.min(seconds, 120) * 1000); // the daemon collects the garbage of its last work
  const listConnections = () => listUses(lab, 'h1', /^ssh: .*\[mux\]/).map(({ pid, ticks }) => [pid, ticks] as const);
  const connections = new Map(listConnections());
  const countTicks = (): number => {
    for (const [pid, ticks] of listConnections()) connections.set(pid, ticks);
    return connections.values().reduce((sum, ticks) => sum + ticks, useOf(lab, 'h1', 'swarmd').ticks);
  };
  const [start, before] = [performance.now(), countTicks()];
  let after = before;
  while (performance.now() - start < seconds * 1000) after = await sleep(SAMPLE_MS).then(countTicks);
  return (100 * (after - before)) / TICKS_PER_SECOND / ((performance.now() - start) / 1000);
}

async function measurePush(lab: Lab, git: LabGitServer, version: number): Promise<number> {
  const push = async () => ({ commit: await git.push(`Version ${version}`, createPage(version)), at: Date.now() });
  const [{ commit, at }, servedAt] = await Promise.all([push(), awaitVersion(lab, version)]);
  await awaitCommit(lab, 'h1', commit);
  return (servedAt - at) / 1000;
}

async function measure(lab: Lab) {
  const git = await followShopAnHourAgo(lab);
  const following = await measureLeader(lab);
  await git.run(AWAIT_POLL);
  const quiet = await measurePush(lab, git, 2);
  const times: number[] = [];
  while (times.length < Number(values.pushes)) {
    await sleep(Math.random() * PAUSE_MS_MAX);
    times.push(await measurePush(lab, git, times.length + 3));
  }
  await lab.swarm('h1', ['stack', 'follow', 'shop', '--stop']);
  return { following, quiet, times: times.sort((a, b) => a - b), stopped: await measureLeader(lab) };
}

function report(title: string, value: number, aim: number, unit: string, detail = ''): void {
  const isMissed = !(value <= aim);
  console.log(`${title}: ${value.toFixed(2)}${unit}${detail}, aim ${aim}${unit}${isMissed ? ': MISSED' : ''}`);
  if (isMissed) process.exitCode = 1;
}

const { following, stopped, quiet, times } = await withLab({ name: `follow-${process.pid}`, hosts: 4 }, measure);
const median = ((times[(times.length - 1) >> 1] ?? NaN) + (times[times.length >> 1] ?? NaN)) / 2;
const all = ` (${times.map((time) => time.toFixed(1)).join(', ')})`;
report('from a push until the changed line is served, median', median, AIMS.medianSeconds, ' s', all);
report('the same after a quiet hour, just after a poll', quiet, AIMS.quietSeconds, ' s');
const both = ` (the leader: ${following.toFixed(2)}% with it, ${stopped.toFixed(2)}% without)`;
report("a quiet stack's share of a core", following - stopped, AIMS.corePercent, '%', both);
console.log(`by ${values.https ? 'HTTPS' : 'SSH'}, ${availableParallelism()} cores, load ${loadavg()[1]?.toFixed(1)}`);
