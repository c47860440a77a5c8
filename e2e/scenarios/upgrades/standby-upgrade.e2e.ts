// Tier: rest
/** The managers of the last release are upgraded beside a standby, while a restore and a move are under way on two workers. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { PREVIOUS_RELEASE, releaseOf } from '../../lab/release.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { Ledger } from '../ledger.js';
import { Vault } from '../sets/vault.js';
import { Bank, HOSTS } from '../standby/bank.js';
import { failOver, STRIKES } from '../standby/failovers.js';

const WORKERS = ['h4', 'h5'];
/** At this rate, the ballast takes half an hour. */
const THROTTLE = 'tc qdisc add dev eth0 root tbf rate 500kbit burst 32k latency 100ms';
const BALLAST = 'head -c 110M /dev/urandom';
const UNTHROTTLE = 'tc qdisc delete dev eth0 root';
/** The staging lasts until the test removes the file `gate`. */
const GATED_DUMP = {
  ...{ to: 'vault', method: 'dump', dump: 'cat /data/log', ready: 'true' },
  load: ['sh', '-c', 'cat >>/data/log; touch /data/gate; while [ -e /data/gate ]; do sleep 1; done'],
};
const GATE = '/var/lib/docker/volumes/*/_data/gate';

test('standby upgrade: operations under way end well, and a failover loses no confirmed row', async (t) => {
  const old = await available(t, releaseOf(PREVIOUS_RELEASE.commit));
  if (old === undefined) return;
  const bank = await Bank.open(t, 15, async () => {
    const cluster = await Cluster.up(t, 5, 0);
    for (const { name } of cluster.lab.hosts) cluster.lab.install(name, old);
    await cluster.form(3, 3);
    await cluster.waitLongForNodes();
    return cluster;
  });
  if (!bank) return;
  const { cluster } = bank;
  const { lab } = cluster;
  const { primary } = await bank.isProtected();
  for (const host of WORKERS) await lab.startSwarmd(host).then(async () => cluster.join(host, await cluster.token()));
  const vault = new Vault(t);
  await vault.addTo(cluster);
  const mail = await Ledger.start(t, cluster, 'mail', { on: 'h4' });
  const wiki = await Ledger.start(t, cluster, 'wiki', { on: 'h5' });
  const sets = folder(t)('sets.yml', 'x-backup: { to: vault }');
  await cluster.swarm(
    ...wiki.deployment({ settings: { 'x-backup': GATED_DUMP } }),
    '-c',
    sets,
    '--accept',
    'rarer-backups',
  );
  const backedUp = wiki.confirmed;
  await cluster.swarm('stack', 'backup', 'wiki');
  await wiki.writes();

  const pair = async () => [await cluster.containers(primary, 'shop_db'), (await bank.volume()).standby?.clone];
  const atFirst = await pair();
  const upgrade = async (host: string): Promise<void> => {
    lab.install(host);
    await lab.kill(host, 'swarmd', 'SIGTERM');
    await lab.startSwarmd(host);
    await cluster.until(`${host} is upgraded`, () => cluster.node(host).description?.feature_level === FEATURE_LEVEL);
    await cluster.agreed(HOSTS);
    await bank.confirms();
  };
  const operationOf = async ({ name }: Ledger) => (await bank.volume(name)).operation;
  const slowly = { everyMs: 500 };
  const beginMove = async (from: string, to: string): Promise<void> => {
    await lab.must(from, ['sh', '-ec', `${BALLAST} >${mail.folder}/ballast; ${THROTTLE}`]);
    await cluster.swarm('volume', 'move', '--detach', mail.name, to);
    await until('files are copied', async () => Boolean((await operationOf(mail))?.progress?.bytes), slowly);
  };
  const endMove = async (from: string): Promise<void> => {
    await lab.must(from, ['sh', '-c', UNTHROTTLE]);
    await until('the move has ended', async () => !(await operationOf(mail)), slowly);
    t.diagnostic((await bank.volume(mail.name)).history.at(-1)?.message ?? '');
  };
  const chapter = chapters(t);

  await chapter('the managers are upgraded while a stack is staged and a volume is copied', async () => {
    await cluster.swarm('stack', 'restore', '--detach', '--yes', 'wiki');
    await until(
      'the dump is loaded',
      async () => (await lab.exec('h5', ['sh', '-c', `ls ${GATE}`])).code === 0,
      slowly,
    );
    await beginMove('h4', 'h5');
    const leader = await cluster.leader('h1');
    for (const host of [...HOSTS.filter((host) => host !== leader), leader]) await upgrade(host);
    const hasLevel = async () => (await cluster.swarm('info')).includes(`Feature Level: ${FEATURE_LEVEL}`);
    await until('the swarm has the new level', hasLevel, slowly);
    assert.deepEqual([(await operationOf(wiki))?.kind, (await operationOf(mail))?.kind], ['restore', 'move']);
    await wiki.hasAllOn('h5');
  });

  await chapter('the new leader finishes the move', async () => {
    await endMove('h4');
    assert.equal(await mail.outcome(), 'h5');
    await mail.hasAllOn('h5');
  });

  await chapter('the new leader finishes the restore', async () => {
    const opensGate = async (): Promise<boolean> => {
      await lab.must('h5', ['sh', '-c', `rm -f ${GATE}`]);
      return !(await operationOf(wiki));
    };
    await until('the data is replaced', opensGate, slowly);
    const { state, message } = (await bank.volume(wiki.name)).history.at(-1) ?? {};
    assert.equal(state, 'succeeded', message);
    const isDeployed = async () =>
      /^(?=.*backup set).*succeeded/m.test(await cluster.swarm('stack', 'history', 'wiki'));
    await until('the services of the set run', isDeployed, slowly);
    await wiki.runsOn('h5');
    const missing = await wiki.missingOn('h5');
    assert.ok(missing.length > 0 && !missing.some((id) => backedUp.includes(id)));
  });

  await chapter('the upgrade of the workers in the middle of a move loses no write', async () => {
    await beginMove('h5', 'h4');
    for (const host of WORKERS) await upgrade(host);
    await endMove('h5');
    await mail.hasAllOn(await mail.outcome());
  });

  await chapter('the standby that the old version has cloned takes over', async () => {
    await bank.isProtected();
    assert.deepEqual(await pair(), atFirst);
    await cluster.swarm('update', '--dispatcher-heartbeat', '2s');
    await failOver(bank, STRIKES['a cut link']);
    await bank.isProtected();
  });
});
