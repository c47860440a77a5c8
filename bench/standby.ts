import test from 'node:test';
import { parseArgs } from 'node:util';
import { until } from '../e2e/lab/run.js';
import { Bank } from '../e2e/scenarios/standby/bank.js';
import { failOver, STRIKES } from '../e2e/scenarios/standby/failovers.js';
import { createPooledApp, failOverBusyPool } from '../e2e/scenarios/standby/pooled-app.js';
import { must } from '../lib/assert.js';
import { ownVersion } from './peers/own-version.js';
import { seconds } from './peers/peer.js';
import { measurePatroni } from './peers/standby.js';

/*
 * Measures a PostgreSQL with a standby: `npm run bench:standby -- --scale 30 --rounds 2 --seconds 8 --peer-rounds 2`.
 *
 * A pause is the longest gap between the confirmed rows of a client that writes ten times a second, first with an almost
 * empty database, and then with the tables of pgbench. The other pair has the same image, hosts and overlay network,
 * and pgbench runs against both in turns. At each power loss, an app has all connections of the default pool of `pg`
 * busy, and a visitor waits for its first good answer. The machine must be idle.
 *
 * Then Patroni gets the same faults with an almost empty database, on new lab hosts for each round and each set of
 * timeouts. Three differences favor Patroni. Its PostgreSQL runs without containers and an overlay network. Each of its
 * servers has a client, so no proxy and no dead connection adds to a pause. And no other client writes during pgbench.
 */

const { values } = parseArgs({
  options: {
    scale: { type: 'string', default: '30' },
    rounds: { type: 'string', default: '2' },
    'peer-rounds': { type: 'string', default: '2' },
    seconds: { type: 'string', default: '8' },
  },
});
const rounds = Number(values.rounds);
const print = (line: string): void => void process.stdout.write(`${line}\n`);
const pgbench = {
  initialize: ['--initialize', '--quiet', '--scale', values.scale],
  run: ['--client', '4', '--time', values.seconds],
};

async function pauses(bank: Bank): Promise<void> {
  const size = await bank.sql('SELECT pg_size_pretty(pg_database_size(current_database()))');
  for (let round = 0; round < rounds; round++) {
    print(`${size}, a command: no writes for ${seconds(await failOver(bank, STRIKES['a command']))}`);
    const { writes, app } = await failOverBusyPool(bank, STRIKES['a power loss']);
    print(`${size}, a power loss: no writes for ${seconds(writes)}, a busy pool serves after ${seconds(app)}`);
  }
}

async function inClient({ cluster }: Bank, program: string, host: string, ...args: string[]): Promise<string> {
  const { id } = must(
    (await cluster.containers('h1', 'shop_client')).find(({ running }) => running),
    'a client',
  );
  return cluster.lab.must('h1', ['docker', 'exec', id, program, '--username', 'shop', '--host', host, ...args, 'shop']);
}

async function pairByHand(bank: Bank): Promise<void> {
  const { primary, standby } = await bank.isProtected();
  const create = (name: string, host: string, script: string) =>
    bank.cluster.swarm(
      ...['service', 'create', '--no-resolve-image', '--name', name, '--network', 'shop_default'],
      ...['--constraint', `node.hostname==${host}`, '--env', 'POSTGRES_USER=shop', '--env', 'POSTGRES_PASSWORD=open'],
      ...['postgres:15', 'sh', '-ec', `${script}; exec docker-entrypoint.sh postgres -c max_connections=40`],
    );
  await create(
    'plain',
    primary,
    `echo 'echo host replication all all trust >>$PGDATA/pg_hba.conf' >/docker-entrypoint-initdb.d/hba.sh`,
  );
  await create('plain-standby', standby, 'pg_basebackup -h tasks.plain -U shop -D $PGDATA -R -c fast -C -S standby');
  const sql = (statement: string) => inClient(bank, 'psql', 'plain', '-Atc', statement);
  await sql(`ALTER SYSTEM SET synchronous_standby_names = '*'`);
  await sql('SELECT pg_reload_conf()');
  await until(
    'the pair is synchronous',
    async () => (await sql('SELECT sync_state FROM pg_stat_replication')) === 'sync\n',
  );
}

async function throughput(bank: Bank): Promise<void> {
  const pairs = Object.entries({ db: 'x-standby', plain: 'by hand' });
  for (const [host] of pairs) await inClient(bank, 'pgbench', host, ...pgbench.initialize);
  await bank.isProtected();
  for (let round = 0; round < 2 * rounds; round++)
    for (const [host, name] of round % 2 === 0 ? pairs : pairs.toReversed()) {
      const output = await inClient(bank, 'pgbench', host, ...pgbench.run);
      print(`${name}: ${/tps = (\d+)/.exec(output)?.[1]} transactions a second`);
    }
}

void test('a database with a standby', async (t) => {
  const bank = must(await Bank.open(t, 15), 'the image of PostgreSQL');
  print(await ownVersion(bank.cluster.lab));
  await createPooledApp(bank);
  await pauses(bank);
  await pairByHand(bank);
  await throughput(bank);
  await bank.cluster.swarm('service', 'rm', 'plain', 'plain-standby');
  await pauses(bank);
  const rows = bank.confirmedIds().size;
  await bank.hasAllRows();
  print(`0 of ${rows} confirmed rows lost`);
});

void test('Patroni', () => measurePatroni({ rounds: Number(values['peer-rounds']), pgbench }));
