/** One task of BusyBox's httpd, whose listen queue takes 10 connections. It opens its port only when it is told to. */
import { uptime } from 'node:os';
import { parseStats } from '../../agent/ingress/command-output.js';
import { WAITING_ROOM } from '../../agent/ingress/waiting-room.js';
import { must } from '../../lib/assert.js';
import { limits } from '../../lib/limits.js';
import { CHECKOUT } from '../lab/programs.js';
import { until } from '../lab/run.js';
import type { Visitor } from '../proxy/visitor.js';
import type { Cluster } from '../scenarios/cluster.js';

const NAME = 'httpd';
const URL = 'http://httpd.test/';
const LISTEN_QUEUE = 10;
const PRINT_OVERFLOWS = `/^TcpExt/ { if (n) print $n; else for (i = 1; i <= NF; i++) if ($i == "ListenOverflows") n = i }`;
const SCRIPT = `until [ -z "$GATE" -o -e "$GATE" ]; do sleep 0.1; done
  mkdir /www; cat /proc/uptime > /www/index.html; touch /overflowed
  (while [ "$(awk '${PRINT_OVERFLOWS}' /proc/net/netstat)" = 0 ]; do sleep 0.2; done; cat /proc/uptime > /overflowed) &
  exec httpd -f -p 8080 -h /www`;

/**
 * For how long the proxy sends no more requests than the queue takes, even if the task answers none. Later, a task on a
 * busy machine gets more by design (agent/ingress/pacing.ts).
 */
export const PACED_SECONDS =
  (limits.route_release_ms / 1000) * Math.cbrt((LISTEN_QUEUE - limits.route_release_window) / limits.route_held_max);

export interface ReleaseResult {
  /** The number of answers with 200. */
  served: number;
  /** By the task's kernel. */
  overflows: number;
  /** From the opening of the port until the task has noticed the first overflow, or Infinity. */
  secondsToOverflow: number;
  /** From the opening of the port to the last answer. */
  seconds: number;
  /** What the update has printed. */
  said: string;
}

/** Creates the service on `host`, restarts it while the proxy of h1 holds `count` requests, and removes it. */
export async function releaseToShortQueue(
  cluster: Cluster,
  visitor: Visitor,
  { host, count }: { host: string; count: number },
): Promise<ReleaseResult> {
  const { lab } = cluster;
  await cluster.swarm(
    ...['service', 'create', '--name', NAME, '--no-resolve-image', '--route', 'httpd.test:8080,tls=none'],
    ...['--constraint', `node.hostname==${host}`, '--update-order', 'stop-first', '--update-monitor', '1s'],
    ...['--stop-signal', 'SIGKILL', 'busybox', 'sh', '-c', SCRIPT],
  );
  await until('it answers', async () => (await visitor.status(URL).catch(String)) === 200);

  const update = cluster.trySwarm('service', 'update', '--no-resolve-image', '--env-add', 'GATE=/open', NAME);
  const findSuccessor = () =>
    cluster.tasks(NAME).find(({ status }) => status.state === 'starting' && status.container_status?.container_id);
  await cluster.until('its successor starts', () => findSuccessor() !== undefined);
  const container = must(findSuccessor()?.status.container_status, 'its container').container_id;
  const inTask = (...argv: string[]): Promise<string> => lab.must(host, ['docker', 'exec', container, ...argv]);

  const answers = Array.from({ length: count }, () => visitor.get(URL));
  await until(`${count} requests are held`, async () => (await countHeld(cluster)) === count);
  await until('the task is told to open its port', () =>
    inTask('touch', '/open').then(
      () => true,
      () => false,
    ),
  );
  const served = (await Promise.all(answers)).filter(({ status }) => status === 200);
  const openedAt = parseFloat(served[0]?.body ?? '');
  const seconds = uptime() - openedAt;

  const overflows = Number(await inTask('awk', PRINT_OVERFLOWS, '/proc/net/netstat'));
  const overflowedAt = await inTask('cat', '/overflowed');
  const secondsToOverflow = overflowedAt === '' ? Infinity : parseFloat(overflowedAt) - openedAt;
  const { stderr: said } = await update;
  await cluster.swarm('service', 'rm', NAME);
  return { served: served.length, overflows, secondsToOverflow, seconds, said };
}

async function countHeld({ lab }: Cluster): Promise<number> {
  const ask = `${process.execPath} ${CHECKOUT}/dist/e2e/proxy/ask.js '@1 show stat -1 4 -1' 1`;
  const answers = await lab.must('h1', ['sh', '-c', `${ask} /run/swarm/proxy/shared/master.*.sock`]);
  return parseStats((JSON.parse(answers) as string[]).join())
    .filter(({ server }) => server === WAITING_ROOM)
    .reduce((sum, { open }) => sum + open, 0);
}
