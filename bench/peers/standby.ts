/** Patroni's part of `bench:standby`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Lab } from '../../e2e/lab/lab.js';
import { hostDir } from '../../e2e/lab/state.js';
import { withLab } from '../../e2e/lab/with-lab.js';
import { psql } from '../../e2e/scenarios/data/postgres-stack.js';
import * as patroni from './patroni.js';
import { seconds } from './peer.js';
import { poll } from './poll.js';

/** Patroni's rule is that loop_wait + 2 * retry_timeout <= ttl. Before version 3.2, it enforces no minimum. */
const SETTINGS = {
  defaults: { ttl: 30, loop_wait: 10, retry_timeout: 10 },
  'the minimum since 3.2': { ttl: 20, loop_wait: 2, retry_timeout: 3 },
  'below that minimum': { ttl: 5, loop_wait: 1, retry_timeout: 2 }, // with a retry_timeout of 1, no standby takes over
} satisfies Record<string, patroni.Timeouts>;

const { username, password } = patroni.LOGIN;
const ENV = ['env', `PATH=${patroni.BIN}:/usr/bin:/bin`, `PGUSER=${username}`, `PGPASSWORD=${password}`];
/** The timeouts and the statement of our own client, in e2e/scenarios/standby/bank.ts. */
const TIMEOUTS = 'connect_timeout=2 tcp_user_timeout=2000 keepalives_idle=1 keepalives_interval=1';
const ORDER = 'INSERT INTO orders VALUES (gen_random_uuid()) RETURNING id, extract(epoch FROM now()) \\watch 0.1';

interface Plan {
  rounds: number;
  /** The arguments of pgbench. */
  pgbench: { initialize: readonly string[]; run: readonly string[] };
}

const inClient = (lab: Lab, server: string, argv: readonly string[]): Promise<string> =>
  lab.must(patroni.CLIENT_HOST, [...ENV, `PGHOST=${server}`, ...argv]);

export async function measurePatroni({ rounds, pgbench }: Plan): Promise<void> {
  if (rounds === 0 || !(await patroni.hasPatroni())) return;
  console.log(await patroni.patroniVersions());
  for (let round = 0; round < rounds; round++) {
    for (const [name, timeouts] of Object.entries(SETTINGS)) {
      const title = `Patroni, ${name} (ttl ${timeouts.ttl} s)`;
      await withPatroni(timeouts, (lab) => pauses(lab, title, timeouts));
    }
  }
  // The short loop makes the standby synchronous sooner.
  await withPatroni(SETTINGS['the minimum since 3.2'], async (lab) => {
    const { primary } = await patroni.protectedRoles(lab);
    await inClient(lab, primary, ['pgbench', ...pgbench.initialize]);
    for (let round = 0; round < 2 * rounds; round++) {
      const output = await inClient(lab, primary, ['pgbench', ...pgbench.run]);
      console.log(`Patroni: ${/tps = (\d+)/.exec(output)?.[1]} transactions a second`);
    }
  });
}

function withPatroni(timeouts: patroni.Timeouts, work: (lab: Lab) => Promise<void>): Promise<void> {
  return withLab({ name: `patroni-${process.pid}`, hosts: patroni.HOSTS.length }, async (lab) => {
    await patroni.startPatroni(lab, timeouts);
    await work(lab);
  });
}

async function pauses(lab: Lab, title: string, { loop_wait }: patroni.Timeouts): Promise<void> {
  await inClient(lab, (await patroni.protectedRoles(lab)).primary, psql(username, ['CREATE TABLE orders (id uuid)']));
  for (const server of patroni.SERVERS) {
    const connection = `host=${server} target_session_attrs=read-write ${TIMEOUTS}`;
    const write = `printf '%s\\n' '${ORDER}' | ${psql(username).join(' ')} '${connection}'`;
    await lab.startProgram(patroni.CLIENT_HOST, `to-${server}`, [
      ...ENV,
      'sh',
      '-c',
      `while sleep 0.2; do ${write}; done`,
    ]);
  }
  console.log(`${title}, a command: ${await failOver(lab, (roles) => patroni.switchOver(lab, roles))}`);
  const powerOff = async ({ primary }: patroni.Roles): Promise<void> => {
    await sleep(1000 * loop_wait * Math.random()); // ends at any point between two renewals of the leader's key
    await lab.powerOff(primary);
  };
  console.log(`${title}, a power loss: ${await failOver(lab, powerOff)}`);
}

async function failOver(lab: Lab, strike: (roles: patroni.Roles) => Promise<unknown>): Promise<string> {
  const roles = await patroni.protectedRoles(lab);
  await confirms(lab, roles.primary);
  const before = confirmed(lab).length - 1;
  await strike(roles);
  await confirms(lab, roles.standby);
  const rows = confirmed(lab);
  const stored = new Set((await inClient(lab, roles.standby, psql(username, ['SELECT id FROM orders']))).split('\n'));
  const lost = rows.filter(({ id }) => !stored.has(id)).length;
  const pause = Math.max(...rows.slice(before).map(({ ms }, at, all) => ms - (all[at - 1]?.ms ?? ms)));
  return `no writes for ${seconds(pause)}, ${lost} of ${rows.length} confirmed rows lost`;
}

/** Returns the rows that the servers have confirmed, sorted by the time at which their statement began. */
function confirmed(lab: Lab, servers: readonly string[] = patroni.SERVERS): { id: string; ms: number }[] {
  const folder = hostDir(lab.name, patroni.CLIENT_HOST);
  return servers
    .flatMap((server) => [...readFileSync(join(folder, `to-${server}.log`), 'utf8').matchAll(/^(\S{36})\|([\d.]+)$/gm)])
    .map(([, id = '', time]) => ({ id, ms: Number(time) * 1000 }))
    .sort((a, b) => a.ms - b.ms);
}

async function confirms(lab: Lab, server: string): Promise<void> {
  const before = confirmed(lab, [server]).length;
  await poll(`${server} confirms rows`, () => confirmed(lab, [server]).length > before + 2);
}
