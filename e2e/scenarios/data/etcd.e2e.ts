// Tier: rest
/** Follows "Clustered stateful services". h1 is the manager, and has the client and the backups. The others have systemd. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import test from 'node:test';
import { parse } from 'yaml';
import { must } from '../../../lib/assert.js';
import { SftpStore } from '../../backups/sftp.js';
import { archiveOf } from '../../images/image.js';
import { loadImage } from '../../images/load.js';
import { resticImage } from '../../images/restic.js';
import { etcdImage } from '../../images/servers.js';
import { minimalDebian } from '../../lab/minimal-debian.js';
import { rent } from '../../lab/rented.js';
import { until } from '../../lab/run.js';
import { LabSsh } from '../../lab/ssh.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { printedIn } from '../printed.js';
import { hostOf, inTask } from '../probe.js';

const SERVERS = ['h2', 'h3', 'h4'];
const SLOTS = [1, 2, 3];
const FIRST_STACK = printedIn('stacks.md', '## Clustered stateful services', 'yaml');
const STACK = FIRST_STACK.replace('_STATE: new', '_STATE: existing');
const DEPLOY = 'swarm stack deploy --resolve-image never kv';
const BACKUP_KEYS = printedIn('stacks.md', '### Back up and restore all members', 'yaml');
const IMAGE = must(/image: (\S+)/.exec(STACK)?.[1], 'an image');
/** Notes each confirmed write with its second. No key is written twice. */
const WRITER = `trap exit TERM; i=0; while sleep 0.3; do
  i=$((i + 1))
  etcdctl --endpoints etcd:2379 --command-timeout 2s put key-$i x >/dev/null 2>&1 && echo key-$i $(date +%s) >>/tmp/confirmed
done`;
/** For an election, or some attempts at a lost member, on a busy machine. */
const GAP_SECONDS_MAX = 15;
const ADD_TARGET =
  'swarm backup-target create --password-file password --recovery-key-file recovery.key --ssh-key-file ssh.key --known-hosts-file known_hosts vault';

test('etcd: three members keep their quorum and every confirmed write, and are restored in a new swarm', async (t) => {
  const software = await available(t, Promise.all([minimalDebian(), etcdImage(IMAGE), resticImage()]));
  if (!software) return;
  const [debian, ...images] = software;
  // No node must count as down only because the test's machine is busy.
  const cluster = await Cluster.up(t, 4, 1, 1, {}, ['--dispatcher-heartbeat', '10s']);
  const { lab } = cluster;
  const ssh = await LabSsh.of(lab);
  const machines = await rent(lab, SERVERS, { debian, ssh, mirror: 'h1' });
  const env = await ssh.client('h1', SERVERS);
  const vault = await SftpStore.start(lab, 'h1', { port: 2222 });
  const write = folder(t);
  const project = dirname(write('compose.yaml', FIRST_STACK));
  write('password', 'a long password');
  write('recovery.key', 'another and much longer password');
  write('ssh.key', vault.sshKey);
  write('known_hosts', vault.knownHosts);

  /** Returns the output and the errors of commands, all of which must succeed. */
  const type = async (script: string, host = 'h1'): Promise<string> => {
    const said = await lab.must(host, ['sh', '-ec', `exec 2>&1; cd ${project}; ${script}`], { env });
    t.diagnostic(`$ ${script}\n${said}`);
    if (host === 'h1') await cluster.caughtUp();
    return said;
  };
  const findMember = (slot: number) => cluster.running('kv_etcd').find((task) => task.slot === slot);
  const findHost = (slot: number): string => hostOf(cluster, must(findMember(slot), `member ${slot}`));
  const readConfirmed = async (): Promise<{ key: string; second: number }[]> => {
    const { stdout } = await inTask(cluster, must(cluster.running('writer')[0], 'the writer'), [
      'cat',
      '/tmp/confirmed',
    ]);
    return [...stdout.matchAll(/^(\S+) (\d+)\n/gm)].map(([, key = '', second]) => ({ key, second: Number(second) }));
  };
  const assertStored = async (keys: readonly string[], host = 'h1'): Promise<void> => {
    for (const slot of SLOTS) {
      const get = ['etcdctl', '--command-timeout', '60s', 'get', '--prefix', '--keys-only', 'key-'];
      const stored = new Set((await lab.swarm(host, ['exec', `kv_etcd.${slot}`, ...get])).split('\n'));
      const lost = keys.filter((key) => !stored.has(key));
      assert.deepEqual(lost, [], `member ${slot} lacks confirmed writes`);
    }
  };
  const chapter = chapters(t);
  /** A chapter during which the client must be served, and a majority must run. */
  const whileWriting = (name: string, act: () => Promise<void>): Promise<void> =>
    chapter(name, async () => {
      const first = (await readConfirmed()).length - 1;
      let [fewest, isActing] = [SLOTS.length, true];
      cluster.onEvent(() => {
        if (isActing) fewest = Math.min(fewest, SLOTS.filter(findMember).length);
      });
      await act().finally(() => (isActing = false));
      const count = (await readConfirmed()).length;
      await until('the client writes', async () => (await readConfirmed()).length > count, { everyMs: 1000 });
      const confirmed = await readConfirmed();
      const seconds = confirmed.slice(first).map(({ second }) => second);
      const gap = Math.max(...seconds.map((second, at) => second - (seconds[at - 1] ?? second)));
      t.diagnostic(`${name}: ${seconds.length} confirmed writes, at most ${gap} s apart`);
      assert.ok(fewest >= 2, `only ${fewest} members ran`);
      assert.ok(gap <= GAP_SECONDS_MAX, `no write was confirmed for ${gap} s`);
      await assertStored(confirmed.map(({ key }) => key));
    });
  let backedUp: string[] = [];

  await chapter('the first deploy founds the cluster', async () => {
    await type(`swarm node add --yes ${SERVERS.map((host) => `ssh://root@${host}`).join(' ')}`);
    for (const image of images) {
      const input = readFileSync(await archiveOf(image));
      await Promise.all([
        loadImage(lab, image, ['h1']),
        ...machines.map((each) => each.must(['docker', 'load'], { input })),
      ]);
    }
    await type(`swarm node update --availability pause h1\n${DEPLOY}\nswarm node update --availability active h1`);
    const flags = '--name writer --network kv_default --constraint node.hostname==h1 --no-resolve-image'.split(' ');
    await cluster.swarm('service', 'create', ...flags, IMAGE, 'sh', '-c', WRITER);
    await until('the client writes', async () => (await readConfirmed()).length > 0, { everyMs: 1000 });
  });

  await whileWriting('a member whose container is removed returns where its data is', async () => {
    const waitUntilHealthy = (): Promise<unknown> =>
      until('three members are healthy, by their host names', async () => {
        const health = await cluster.trySwarm('exec', 'kv_etcd.1', 'etcdctl', 'endpoint', 'health', '--cluster');
        return SLOTS.every((slot) => `${health.stdout}${health.stderr}`.includes(`http://etcd${slot}:2379 is healthy`));
      });
    await waitUntilHealthy();
    const [lost, host] = [must(findMember(3), 'member 3'), findHost(3)];
    const container = must(lost.status.container_status, 'its container').container_id;
    await must(machines[SERVERS.indexOf(host)], host).must(['docker', 'rm', '--force', container]);
    await cluster.until('the member is replaced', () => ![undefined, lost.id].includes(findMember(3)?.id));
    assert.equal(findHost(3), host);
    await waitUntilHealthy();
  });

  await whileWriting('a deploy replaces all members', async () => {
    const before = SLOTS.map((slot) => findMember(slot)?.id);
    write('compose.yaml', STACK);
    await type(DEPLOY);
    for (const slot of SLOTS) assert.ok(!before.includes(findMember(slot)?.id), `member ${slot} was not replaced`);
  });

  await whileWriting('a rolling reboot', async () => {
    await Promise.all([
      type(`swarm node reboot --yes ${SERVERS.join(' ')}`),
      ...machines.map((each) => each.comesBack()),
    ]);
  });

  await whileWriting('a drain moves a member with its data', async () => {
    const host = findHost(1);
    await type(printedIn('stacks.md', "### Drain a member's node").replace('NODE', host));
    await cluster.until('the member runs again', () => findMember(1) !== undefined);
    assert.equal(findHost(1), 'h1');
    await type(`swarm node update --availability active ${host}`);
  });

  await whileWriting('a backup stops no member', async () => {
    const before = SLOTS.map((slot) => findMember(slot)?.id);
    const [file, keys] = [STACK, BACKUP_KEYS].map((text) => parse(text) as { volumes: { data: object } });
    const data = { ...file?.volumes.data, ...keys?.volumes.data };
    write('compose.yaml', JSON.stringify({ ...file, ...keys, volumes: { data } }));
    assert.doesNotMatch(await type(`${ADD_TARGET} ${vault.address}\n${DEPLOY}`), /Downtime|Warning/);
    backedUp = (await readConfirmed()).map(({ key }) => key);
    await type('swarm stack backup kv');
    assert.deepEqual(
      SLOTS.map((slot) => findMember(slot)?.id),
      before,
    );
  });

  await whileWriting('a member of a lost host is not restored, and recovers from its peers', async () => {
    const host = findHost(3);
    await lab.powerOff(host);
    await cluster.until(`${host} is down`, () => cluster.node(host).status.state === 'down');
    const status = (await type('swarm status || true')).replace(/\s+/g, ' ');
    assert.match(status, /recover from its peers with "swarm volume use --empty etcd-3"/);
    assert.doesNotMatch(status, /swarm (volume|node) restore/);
    assert.match(await type('! swarm volume restore --yes etcd-3'), /one member of kv_etcd.*"swarm stack restore kv"/s);
    await type(printedIn('stacks.md', '### Replace a lost member').replace('--empty', '--empty --force'));
    await cluster.until('the new member runs', () => findMember(3) !== undefined && findHost(3) !== host);
  });

  await chapter('a new swarm restores all members from the same dump', async () => {
    await lab.kill('h1', 'swarmd');
    // Without the disks of their machines, the hosts are new ones.
    for (const { name, init } of lab.hosts.filter((host) => SERVERS.includes(host.name))) {
      if (init) await lab.powerOff(name);
      await lab.boot(name);
      await lab.startSwarmd(name);
    }
    for (const image of images) await loadImage(lab, image, SERVERS);
    await lab.swarm('h2', ['init', '--advertise-addr', lab.address('h2'), '--dispatcher-heartbeat', '30s']);
    const token = (await lab.swarm('h2', ['join-token', '--quiet', 'worker'])).trim();
    for (const host of ['h3', 'h4']) await lab.swarm(host, ['join', '--token', token, `${lab.address('h2')}:2377`]);
    await type(`${ADD_TARGET} ${vault.address}\nswarm stack restore kv`, 'h2');
    await assertStored(backedUp, 'h2');
    // Members that began with different dumps would give this write different revisions.
    await type('swarm exec kv_etcd.1 etcdctl put new x', 'h2');
    const get = 'etcdctl get new --write-out fields'.split(' ');
    const answers = await Promise.all(SLOTS.map((slot) => lab.swarm('h2', ['exec', `kv_etcd.${slot}`, ...get])));
    const revisions = answers.map((answer) => must(/"ModRevision" : (\d+)/.exec(answer)?.[1], 'a revision'));
    assert.equal(new Set(revisions).size, 1, `the members differ: ${revisions.join()}`);
  });
});
