// Tier: rest
/** A node's side of the backup method `freeze`, with a real engine and restic, and without a cluster. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasCode } from '../../../lib/errors.js';
import type { FrozenCopy } from '../../../model/volume/calls/freeze.js';
import { BackupNode } from '../../backups/node.js';
import { DESCRIBE_FILES, MAKE_ODD_FILES, TOOLS_IMAGE, toolsImage } from '../../backups/odd-files.js';
import { FolderStore } from '../../backups/store.js';
import { unpacked } from '../../images/debian.js';
import { loadImage } from '../../images/load.js';
import { resticImage } from '../../images/restic.js';
import { sqliteImage } from '../../images/sqlite.js';
import { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';

const VOLUMES = '/var/lib/docker/volumes';
/** A busy machine must not end a freeze early. */
const PATIENT = 60_000;

/** Each keeps the size or the mtime of something, or changes its type. */
const CHANGE_ODD_FILES = String.raw`
cd /v
echo SECRET >owned; touch -d '2001-02-03 04:05:06' owned
echo patch | dd of=large bs=1 seek=2000000 conv=notrunc 2>/dev/null
chown 7:8 large; setfattr -n user.note -v new large; setfattr -x user.old large
setfattr -x user.top .
setfacl -k deep
mv deep/er moved
rmdir empty; ln -s /etc empty
rm link; mkdir link; echo inside >link/file`;

test('the method freeze on a node', async (t) => {
  const found = await available(
    t,
    Promise.all([unpacked(['xfsprogs', 'libinih1', 'liburcu8']), resticImage(), toolsImage(), sqliteImage()]),
  );
  if (!found) return;
  const [xfsprogs, ...images] = found;
  const lab = await Lab.up({ name: `e2e-${process.pid}`, hosts: 1, owned: true });
  t.after(() => lab.down());
  for (const image of images) await loadImage(lab, image);
  const target = (await FolderStore.start(lab, 'h1')).target();
  const node = new BackupNode(lab, 'h1');
  await node.start();
  await node.call('target-check', { target, create: true });
  const chapter = chapters(t);

  const runIn = (mount: string, script: string): Promise<string> =>
    node.docker('run', '--rm', '--network', 'none', '--volume', `${mount}:/v`, TOOLS_IMAGE, 'sh', '-ec', script);
  const startWriter = (name: string, script: string, ...options: string[]): Promise<string> =>
    node.runTask('--name', name, '--volume', `${name}:/v`, ...options, TOOLS_IMAGE, 'sh', '-c', script);
  const refresh = (name: string, maxFreeze = PATIENT) =>
    node.call('freeze-refresh', { volume: { name, mark: '' }, maxFreeze });
  const freeze = (name: string, maxFreeze = PATIENT) =>
    node.call('freeze-copy', { volumes: [{ name, mark: '' }], maxFreeze, coordinated: false });
  const runRound = async (name: string): Promise<FrozenCopy> => {
    await refresh(name);
    return (await freeze(name)).copies[0] as FrozenCopy;
  };
  const findCopy = (name: string): Promise<string> => node.shell(`ls -d ${VOLUMES}/${name}/swarm-freeze/*/`);
  const assertCopyEquals = async (name: string): Promise<void> =>
    assert.equal(await node.shell(`diff -r --no-dereference ${VOLUMES}/${name}/_data "$1"`, await findCopy(name)), '');

  await chapter('a restore has all that the volume had, also after changes that keep sizes and times', async () => {
    const repository = { target, clusterId: 'c1', volumeId: 'odd' };
    const describe = (volume: string): Promise<string> => runIn(volume, `${DESCRIBE_FILES}; getfattr -d large`);
    const large = 'head -c 5000000 /dev/urandom >large; setfattr -n user.old -v old large';
    for (const script of [`${MAKE_ODD_FILES}; ${large}`, CHANGE_ODD_FILES]) {
      await runIn('odd', script);
      const { id } = await runRound('odd');
      const source = { kind: 'files', volume: 'odd', atRest: false, frozenCopy: id } as const;
      const { backup } = await node.backUp(repository, source, { create: true });
      assert.equal(await describe(await node.restore(repository, backup)), await describe('odd'));
      assert.equal((await refresh('odd')).unchanged, id);
      await runIn('odd', 'echo more >>/v/hard');
      assert.equal((await refresh('odd')).unchanged, undefined);
      await assert.rejects(node.store(repository, source), { code: 'FREEZE_DISTURBED' });
    }
  });

  await chapter('an idle database is unchanged, and a write through its mapping is a change', async () => {
    const script = 'mkfifo /sql; sqlite3 /data/db <>/sql';
    await node.runTask('--name', 'lite', '--volume', 'lite:/data', 'sqlite:3', 'sh', '-c', script);
    const execute = (sql: string): Promise<string> =>
      node.docker(
        ...['exec', 'lite', 'sh', '-c'],
        `rm -f /done; until [ -p /sql ]; do usleep 9999; done; printf '${sql};\n.shell touch /done\n' >/sql
         until [ -e /done ]; do usleep 9999; done`,
      );
    await execute('PRAGMA journal_mode = WAL; CREATE TABLE t (n); INSERT INTO t VALUES (1)');
    const { id } = await runRound('lite');
    assert.equal((await refresh('lite')).unchanged, id);
    // A reader only sets its mark in the shared memory.
    const readStamps = (): Promise<string> => node.shell(`stat -c %z ${VOLUMES}/lite/_data/db{,-wal}`);
    const stamps = await readStamps();
    await execute('SELECT * FROM t');
    assert.equal(await readStamps(), stamps);
    assert.equal((await refresh('lite')).unchanged, undefined);
    await assertCopyEquals('lite');
  });

  await chapter('all writers are frozen at one moment, and no health check fails', async () => {
    // The two take turns, so `a` is never behind `b`, and at most one ahead.
    const formatTurns = (own: string, condition: string): string =>
      `cd /v; touch a b; while :; do [ $(wc -l <a) ${condition} $(wc -l <b) ] && echo >>${own}; usleep 2000; done`;
    const health = ['--health-cmd', 'true', '--health-interval', '50ms', '--health-retries', '1'];
    await startWriter('turns', formatTurns('a', '-eq'), ...health, '--health-timeout', '2m');
    await node.runTask('--name', 'second', '--volume', 'turns:/v', TOOLS_IMAGE, 'sh', '-c', formatTurns('b', '-gt'));
    const since = await node.shell('date +%s.%N');
    for (let round = 0; round < 20; round++) {
      await runRound('turns');
      assert.match(await node.shell('cd "$1"; echo $(($(wc -l <a) - $(wc -l <b)))', await findCopy('turns')), /^[01]$/);
    }
    const events = await node.shell(
      `docker events --since ${since} --until $(date +%s.%N) --filter container=turns --format '{{json .}}'`,
    );
    assert.match(events, /"exitCode":"0"/);
    assert.doesNotMatch(events, /unhealthy|pause|"exitCode":"[^0]/);
    await node.docker('rm', '--force', 'turns', 'second');
  });

  await chapter('a container whose health check is too impatient is refused', async () => {
    await startWriter('hasty', 'sleep 1d', '--health-cmd', 'true', '--health-timeout', '1s', '--health-retries', '1');
    await assert.rejects(refresh('hasty', 2_000), /cannot freeze the container hasty: a freeze of 2s could make it/);
  });

  await chapter('a writer that is not frozen voids the round', async () => {
    await startWriter('shared', 'sleep 1d');
    const bind = ['--name', 'outsider', '--volume', `${VOLUMES}/shared/_data:/v`];
    await node.runTask(...bind, TOOLS_IMAGE, 'sh', '-c', 'while :; do echo >>/v/log; usleep 1000; done');
    await until('it writes', async () => (await refresh('shared')).files > 1);
    await assert.rejects(freeze('shared'), /a process that was not frozen has changed "\.\/log"/);
    await node.docker('rm', '--force', 'outsider');
    await runRound('shared');
    await assertCopyEquals('shared');
  });

  await chapter('a task that mounts one file of the volume, as on an engine without subpaths, is frozen', async () => {
    await runIn('single', 'touch /v/log');
    const link = `${VOLUMES}/single/link`;
    await node.shell(`ln ${VOLUMES}/single/_data/log ${link}`);
    const mounts = ['--name', 'single', '--volume', 'single:/v:ro', '--volume', `${link}:/log`];
    await node.runTask(...mounts, TOOLS_IMAGE, 'sh', '-c', 'while :; do echo >>/log; usleep 1000; done');
    await refresh('single');
    assert.ok((await freeze('single')).pause > 0);
    await node.docker('rm', '--force', 'single');
  });

  await chapter('a folder that keeps turning into a link leads nowhere', async () => {
    const outside = '/var/lib/outside';
    await node.shell(`mkdir ${outside}; for n in $(seq 200); do echo outside >${outside}/$n; done`);
    const script = `cd /v; mkdir real; for n in $(seq 200); do echo inside >real/$n; done; ln -s ${outside} link
      while :; do mv real d; usleep 3000; mv d real; mv link d; usleep 3000; mv d link; done`;
    await startWriter('links', script);
    // A pass may fail in this race. Its copy is then removed, so only the others show what was copied.
    for (let round = 0, copies = 0; copies < 15; round++) {
      assert.ok(round < 150, `only ${copies} of ${round} rounds have left a copy with files`);
      await refresh('links').catch((error: unknown) => assert.ok(hasCode(error, 'FREEZE_COPY_FAILED'), String(error)));
      if (await node.shell(`grep -rlm1 inside ${VOLUMES}/links/swarm-freeze 2>/dev/null || true`)) copies++;
      assert.equal(await node.shell(`grep -rl outside ${VOLUMES}/links --include '[0-9]*' 2>/dev/null || true`), '');
    }
    assert.equal(await node.shell(`cat ${outside}/* | uniq -c`), '200 outside');
    await node.docker('rm', '--force', 'links');
  });

  await chapter('with reflinks, a large file takes no space, and a full disk gets its space back', async () => {
    await node.shell(
      `truncate -s 400M /var/lib/xfs.img; mkdir ${VOLUMES}/xfs
       LD_LIBRARY_PATH=$(echo "$1"/usr/lib/*-linux-gnu) "$1"/sbin/mkfs.xfs -q /var/lib/xfs.img
       mount -o loop /var/lib/xfs.img ${VOLUMES}/xfs`,
      xfsprogs,
    );
    const readUsed = async (): Promise<number> =>
      Number(await node.shell(`df -m --output=used ${VOLUMES}/xfs | tail -1`));
    await startWriter('xfs', 'sleep 1d');
    await runIn('xfs', 'head -c 60000000 /dev/urandom >/v/db; sync /v/db');
    const used = await readUsed();
    for (const seek of [1, 2]) {
      await runIn('xfs', `echo patch | dd of=/v/db bs=1M seek=${seek} conv=notrunc`);
      await runRound('xfs');
      await assertCopyEquals('xfs');
    }
    assert.ok((await readUsed()) < used + 10);
    await runIn('xfs', 'fallocate -l 150M /v/more');
    await assert.rejects(refresh('xfs'), /the private copy of xfs needs 207.* but the disk can spare only/);
    assert.equal(await node.shell(`ls ${VOLUMES}/xfs`), '_data');
  });

  await chapter('a copy goes when it is no longer wanted, or with its volume', async () => {
    await node.call('freeze-clean', { keep: ['odd'] });
    assert.equal(await node.shell(`cd ${VOLUMES}; echo */swarm-freeze`), 'odd/swarm-freeze');
    await node.docker('volume', 'rm', 'odd');
    assert.equal(await node.shell(`find ${VOLUMES} -name swarm-freeze`), '');
  });
});
