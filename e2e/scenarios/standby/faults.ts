/** The faults after which a standby must not take over, or must take over only once. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { must } from '../../../lib/assert.js';
import { isStandbyInSync } from '../../../model/volume/standby.js';
import type { PostgresVersion } from '../../images/postgres.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Bank } from './bank.js';
import { failOver } from './failovers.js';

const CROWD = `for n in $(seq 40); do until psql -U shop -c 'SELECT pg_sleep(600)'; do sleep 3; done & done; wait`;
const BACKUP = '/var/lib/managers.backup';

export async function suffersFaults(t: TestContext, version: PostgresVersion): Promise<void> {
  const bank = await Bank.open(t, version);
  if (!bank) return;
  const { cluster } = bank;
  const { lab } = cluster;
  const chapter = chapters(t);

  await chapter('the primary is cut off with a client on its host, and its daemon is frozen', async () => {
    await failOver(bank, async (_, host) => {
      await lab.signal(host, 'swarmd', 'SIGSTOP');
      await lab.cut(host);
      return () => lab.heal(host).then(() => lab.signal(host, 'swarmd', 'SIGCONT'));
    });
  });

  await chapter('a standby that has missed commits is not promoted', async () => {
    const { primary, standby } = await bank.isProtected();
    // The leader must get commits going again without a connection of its own.
    const { id } = must(
      (await cluster.containers(primary, 'shop_db')).find(({ running }) => running),
      'the primary',
    );
    await lab.must(primary, ['docker', 'exec', '--detach', id, 'sh', '-c', CROWD]);
    const login = () => lab.exec(primary, ['docker', 'exec', id, 'psql', '-U', 'shop', '-c', '']);
    await until('no connection is free', async () => (await login()).stderr.includes('too many clients'));
    await lab.powerOff(standby);
    await bank.confirms();
    await lab.powerOff(primary);
    await bank.boot(standby);
    await bank.waitsFor(/no standby has all confirmed commits/);
    const runsStandby = async () => (await lab.must(standby, ['docker', 'ps'])).includes('swarm-standby-');
    await until('the standby runs again', runsStandby, { everyMs: 500 });
    assert.equal((await cluster.trySwarm('status')).code, 1);
    assert.equal(await bank.serves(standby), false);
    await bank.boot(primary);
    await bank.hasAllRows();
  });

  await chapter('without the link between the two, one writer remains', async () => {
    const { primary, standby } = await bank.isProtected();
    const link = (action: string) => lab.must(primary, ['ip', 'route', action, 'blackhole', cluster.address(standby)]);
    await link('add');
    await bank.hasAllRows();
    await link('delete');
    await bank.isProtected();
    assert.notEqual(await bank.serves(primary), await bank.serves(standby));
    await bank.hasAllRows();
  });

  for (const phase of ['stopping', 'promoting', 'async', 'joining'])
    await chapter(`the leader dies in a switchover, in the phase ${phase}`, async () => {
      let isHit = false;
      // A phase may pass between two looks.
      while (!isHit) {
        await bank.isProtected();
        const [leader, { generation }] = [await cluster.leader('h1'), await bank.volume()];
        const moving = lab.exec('h1', ['swarm', 'volume', 'move', 'shop_db']);
        await bank.until(
          'the phase has come',
          (volume) => {
            isHit = volume.standby?.phase === phase;
            return isHit || (isStandbyInSync(volume) && volume.generation > generation);
          },
          10,
        );
        await lab.kill(leader, 'swarmd');
        await lab.startSwarmd(leader);
        await moving;
      }
      await bank.isProtected();
      await bank.hasAllRows();
    });

  await chapter('managers from before a failover do not go back to the former primary', async () => {
    const { primary, standby } = await bank.isProtected();
    const { id: lost } = cluster.node('h1');
    await cluster.swarm('manager', 'backup', BACKUP);
    await lab.cut(primary);
    await until('the standby has taken over', () => bank.serves(standby), { everyMs: 200 });
    await bank.hasAllRows();
    await Promise.all([primary, standby].map((host) => lab.kill(host, 'swarmd')));
    for (const host of [primary, standby]) await lab.must(host, ['rm', '-r', '/var/lib/swarm/raft']);
    await lab.heal(primary);
    await lab.swarm('h1', ['leave', '--force']);
    await lab.swarm('h1', ['manager', 'restore', '--advertise-addr', cluster.address('h1'), BACKUP]);
    // It may have held the last default backup.
    await lab.swarm('h1', ['node', 'rm', '--force', '--yes', lost]);
    await lab.startSwarmd(primary);
    const states = () => lab.swarm('h1', ['node', 'ls', '--format', '{{.Hostname}} {{.Status}}']);
    await until('the former primary is back', async () => (await states()).includes(`${primary} Ready`));
    await bank.waitsFor(/the managers were restored/);
    await lab.startSwarmd(standby);
    await until('the former primary has stopped', async () => !(await bank.serves(primary)), { everyMs: 200 });
    await bank.until('it has a standby again', isStandbyInSync);
    await bank.hasAllRows();
  });
}
