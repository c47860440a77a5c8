import assert from 'node:assert/strict';
import { must } from '../../../lib/assert.js';
import type { Cluster } from '../cluster.js';

const HOST = 'h2';
const SERVICES = ['lone_project', 'lone_host'];
/** Each start commits a row, and keeps the database open, so that no checkpoint takes the row out of the WAL. */
const SQL = 'PRAGMA journal_mode=WAL; CREATE TABLE IF NOT EXISTS starts(x); INSERT INTO starts VALUES(1);';
const SCRIPT = `(echo "${SQL}"; echo .shell touch /srv/committed; exec sleep 1d) | sqlite3 /srv/notes`;
const COUNT = `for i in $(seq 300); do [ -e /srv/committed ] || sleep 0.1; done
  test -s /srv/notes-wal; sqlite3 /srv/notes 'SELECT count(*) FROM starts'`;
/** No node sees this folder, as if it were on a laptop. */
const DEPLOY = `mount -t tmpfs project /mnt; cd /mnt; touch app.db; echo sesame >key
  printf %s "$0" >compose.json; swarm stack deploy -c compose.json lone`;

/** One file is in a project's volume. The other is on the host, and its task has a secret, which a power cut takes. */
export async function assertSqliteKeepsCommits(cluster: Cluster): Promise<void> {
  const { lab } = cluster;
  await lab.must(HOST, ['touch', '/var/lib/notes']);
  const deploy = (RELEASE: number): Promise<string> => {
    const app = {
      image: 'sqlite:3',
      command: ['sh', '-c', SCRIPT],
      stop_signal: 'SIGKILL',
      environment: { RELEASE },
      deploy: {
        placement: { constraints: [`node.hostname==${HOST}`] },
        update_config: { monitor: '100ms' },
        rollback_config: { monitor: '100ms' },
        restart_policy: { delay: '100ms' },
      },
    };
    const stack = {
      services: {
        project: { ...app, volumes: ['./app.db:/srv/notes'] },
        host: { ...app, volumes: ['/var/lib/notes:/srv/notes'], secrets: ['key'] },
      },
      secrets: { key: { file: './key' } },
    };
    return lab.must('h1', ['unshare', '--mount', 'sh', '-ec', DEPLOY, JSON.stringify(stack)]);
  };
  const listTasks = () => SERVICES.flatMap((service) => cluster.running(service));
  let starts = 0;
  const assertKeptAfter = async (what: string, action: () => Promise<unknown>): Promise<void> => {
    const before = starts === 0 ? [] : listTasks().map(({ id }) => id);
    await action();
    await cluster.caughtUp();
    await cluster.until('the next tasks run', () => listTasks().filter(({ id }) => !before.includes(id)).length === 2);
    starts++;
    for (const service of SERVICES)
      assert.equal(await cluster.swarm('exec', service, 'sh', '-ec', COUNT), `${starts}\n`, `${service} after ${what}`);
  };

  await assertKeptAfter('its deploy', () => deploy(1));
  const ids = listTasks().map(({ status }) => must(status.container_status, 'its container').container_id);
  await assertKeptAfter('a crash', () => lab.must(HOST, ['docker', 'kill', ...ids]));
  await assertKeptAfter('an update', () => deploy(2));
  await assertKeptAfter('a rollback', () => cluster.swarm('stack', 'rollback', 'lone'));
  await assertKeptAfter('a power cut', async () => {
    await lab.powerOff(HOST);
    await lab.boot(HOST);
    await lab.startSwarmd(HOST);
  });
}
