/** PostgreSQL on a folder that all hosts mount, while only the `swarmd` of its host hangs. */
import assert from 'node:assert/strict';
import { must } from '../../../lib/assert.js';
import { until } from '../../lab/run.js';
import type { chapters } from '../chapters.js';
import type { Cluster } from '../cluster.js';
import { DatabaseProject, PGDATA } from './database-project.js';
import { psql } from './postgres-stack.js';

const MOUNT = '/var/lib/filer';
const WORKERS = ['h2', 'h3'];
const ROWS_PER_WRITE = 5;
const ON_WORKERS = { placement: { constraints: ['node.role==worker'] }, update_config: { monitor: '1ms' } };

/** The client is on the manager, and finds the database by its name. */
const defineStack = (release: string): object => ({
  services: {
    db: {
      image: 'postgres:15',
      pull_policy: 'never',
      environment: { POSTGRES_HOST_AUTH_METHOD: 'trust', RELEASE: release },
      volumes: [`${MOUNT}/db:${PGDATA}`],
      deploy: ON_WORKERS,
    },
    client: {
      image: 'postgres:15',
      pull_policy: 'never',
      command: ['sleep', '1d'],
      environment: { PGHOST: 'db', PGCONNECT_TIMEOUT: '3' },
      stop_signal: 'SIGKILL',
      deploy: { ...ON_WORKERS, placement: { constraints: ['node.role==manager'] } },
    },
  },
});

export async function stallDaemonOnSharedStorage(
  cluster: Cluster,
  chapter: ReturnType<typeof chapters>,
): Promise<void> {
  const { lab } = cluster;
  const project = new DatabaseProject(cluster, 'nas');
  const confirmed: number[] = [];
  const query = async (...statements: string[]) => {
    const client = must((await cluster.containers('h1', 'nas_client'))[0], 'the client');
    return lab.exec('h1', ['docker', 'exec', client.id, ...psql('postgres', statements)]);
  };
  /** Asks the engines. */
  const listServers = async (): Promise<string[]> => {
    const lists = WORKERS.map(async (host) =>
      (await cluster.containers(host, 'nas_db')).flatMap(({ running }) => (running ? host : [])),
    );
    return (await Promise.all(lists)).flat();
  };
  const writeAndVerify = async (): Promise<void> => {
    await until('it answers', async () => (await query('CREATE TABLE IF NOT EXISTS orders (id int)')).code === 0);
    for (let count = 0; count < ROWS_PER_WRITE; count++) {
      const id = confirmed.length + 1;
      assert.equal((await query(`INSERT INTO orders VALUES (${id})`)).code, 0);
      confirmed.push(id);
    }
    const { stdout } = await query('SELECT id FROM orders ORDER BY id');
    assert.deepEqual(stdout.trim().split('\n').map(Number), confirmed);
  };
  let host = '';

  await chapter('on shared storage, a stalled swarmd gets no second server, and its database serves', async () => {
    for (const worker of WORKERS) await lab.mountSharedFolder(worker, MOUNT);
    await lab.must('h2', ['mkdir', `${MOUNT}/db`]);
    await project.writeFile(defineStack('1'));
    await project.type('swarm stack deploy');
    await writeAndVerify();
    host = must((await listServers())[0], 'the host of the database');
    await lab.signal(host, 'swarmd', 'SIGSTOP');
    await cluster.until('its node is down', () => cluster.node(host).status.state === 'down');
    await project.waitForStatus(/No other task starts, since nas_db\.1 may still write to the shared folder/);
    await writeAndVerify();
    assert.deepEqual(await listServers(), [host]);
  });

  await chapter('a deploy waits for that server too, and its successor has every confirmed row', async () => {
    await project.writeFile(defineStack('2'));
    await project.type('swarm stack deploy --detach');
    await cluster.until('the next task waits', () =>
      cluster
        .tasks('nas_db')
        .some(({ status }) => status.state === 'pending' && status.reason_code === 'awaits_volume'),
    );
    await writeAndVerify();
    assert.deepEqual(await listServers(), [host]);
    await lab.signal(host, 'swarmd', 'SIGCONT');
    await cluster.until('the next task runs', () =>
      cluster.running('nas_db').some(({ spec }) => spec.container_spec.env.includes('RELEASE=2')),
    );
    await writeAndVerify();
    assert.equal((await listServers()).length, 1);
    await project.type('swarm stack rm nas');
  });
}
