// Tier: rest
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { streamExec } from '../../../agent/exec/exec.js';
import { EngineClient } from '../../../engine/client.js';
import { SystemClock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { BackupSource, RestoreLoader, ResticRepository } from '../../../model/volume/calls/backup.js';
import { keepText } from '../../../model/variables/redact.js';
import {
  MANAGERS_VOLUME_ID,
  formatRepositoryAddress,
  formatRepositoryFolder,
} from '../../../model/volume/repository.js';
import { isEmptyBackup } from '../../../model/volume/suspect.js';
import { makeSecret, makeTask } from '../../../proto/objects.js';
import type { BackupTargetSpec } from '../../../proto/types.js';
import { checkHeldRoundTrip } from '../../backups/held.js';
import { BackupNode, KEEP_ALL } from '../../backups/node.js';
import { DESCRIBE_FILES, MAKE_ODD_FILES, TOOLS_IMAGE, toolsImage } from '../../backups/odd-files.js';
import { S3Store, SECRET_ACCESS_KEY } from '../../backups/s3.js';
import { SftpStore } from '../../backups/sftp.js';
import { BACKUP_PASSWORD, FolderStore } from '../../backups/store.js';
import { loadImage } from '../../images/load.js';
import { postgresImage } from '../../images/postgres.js';
import { resticImage, resticProgram } from '../../images/restic.js';
import { Lab } from '../../lab/lab.js';
import { hear } from '../../lab/patience.js';
import { pause, until } from '../../lab/run.js';
import { available } from '../available.js';

/** A node's side of backups: real restic in a real engine, with a folder, an S3 server and an SFTP server. */

const CREATE = { create: true };
const files = (volume: string, atRest = false): BackupSource => ({ kind: 'files', volume, atRest });
const repositoryIn = (target: BackupTargetSpec, volumeId: string): ResticRepository => ({
  target,
  clusterId: 'c1',
  volumeId,
});

test('restic on a node', async (t) => {
  const images = await available(t, Promise.all([resticImage(), toolsImage()]));
  if (!images) return;
  const lab = await Lab.up({ name: `e2e-${process.pid}`, hosts: 1, owned: true });
  t.after(() => lab.down());
  const s3 = await available(t, S3Store.start(lab, 'h1', { tls: true }));
  if (!s3) return;
  const [sftp, folder] = [await SftpStore.start(lab, 'h1', { port: 2222 }), await FolderStore.start(lab, 'h1')];
  for (const image of images) await loadImage(lab, image);
  const node = new BackupNode(lab, 'h1');
  await node.start();
  for (const store of [s3, sftp, folder])
    assert.deepEqual(await node.call('target-check', { target: store.target(), create: true }), { warnings: [] });

  const inVolume = (volume: string, script: string): Promise<string> =>
    node.docker('run', '--rm', '--network', 'none', '--volume', `${volume}:/v`, TOOLS_IMAGE, 'sh', '-ec', script);
  const task = await node.runTask('--init', TOOLS_IMAGE, 'sleep', '1d');
  const inTask = (script: string) => ({ containerId: task, command: ['sh', '-c', script] });
  const dump = (script: string): BackupSource => ({ kind: 'dump', ...inTask(script) });
  const ours = (): Promise<string> =>
    node.docker('ps', '--all', '--quiet', '--filter', 'label=com.docker.swarm.backup');
  const untilNoneLeft = () => until('no container of a backup is left', async () => (await ours()) === '');
  const pathOf = (repository: ResticRepository, store: FolderStore = folder): string =>
    `${store.folder}/${formatRepositoryFolder(repository)}`;
  const locksOf = (repository: ResticRepository, store: FolderStore = folder) =>
    node.shell('ls "$1/locks" | grep -v tmp || true', pathOf(repository, store));
  const restic = await resticProgram();
  const plainRestic = (repository: ResticRepository): string[] => {
    const address = formatRepositoryAddress(repository.target.address, repository);
    return ['env', `RESTIC_PASSWORD=${BACKUP_PASSWORD}`, restic, '--no-cache', '--repo', address];
  };
  const plain = (repository: ResticRepository, ...args: string[]) =>
    lab.must('h1', [...plainRestic(repository), ...args]);
  await inVolume('odd', MAKE_ODD_FILES);
  await inVolume('small', 'echo data >/v/file');
  const odd = await inVolume('odd', DESCRIBE_FILES);

  await t.test(
    'files return with owners, modes, times, links, attributes and holes, from each kind of target',
    async () => {
      assert.match(odd, /user:1234:rw-[^]*user\.top="kept"[^]*has holes/);
      for (const store of [s3, sftp, folder]) {
        const repository = repositoryIn(store.target(), 'odd@h1');
        const { backup, warnings } = await node.backUp(repository, files('odd', true), { ...CREATE, node: 'a, b' });
        assert.deepEqual([warnings, backup.node, backup.kind, backup.bytes > 30e6], [[], 'a, b', 'files', true]);
        assert.equal(await inVolume(await node.restore(repository, backup), DESCRIBE_FILES), odd);
        const { repositories } = await node.call('target-list', { target: store.target() });
        assert.deepEqual(repositories, [{ clusterId: 'c1', volumeId: 'odd@h1' }]);
      }
      assert.equal(await ours(), '');
    },
  );

  await t.test('plain restic restores files and an upload by the steps in the docs', async () => {
    const repository = repositoryIn(folder.target(), 'plain');
    await node.backUp(repository, files('odd'), CREATE);
    await node.store(repository, files('small'));
    await plain(repository, 'restore', 'latest', '--host', 'confirmed', '--sparse', '--target', '/var/lib/by-hand');
    assert.equal(await inVolume('/var/lib/by-hand/data', DESCRIBE_FILES), odd);
    const managers = repositoryIn(folder.target(), MANAGERS_VOLUME_ID);
    const { snapshot } = await node.store(managers, { kind: 'upload' }, CREATE, { upload: 'the\nstate' });
    await node.call('backup-confirm', { repository: managers, snapshot, keep: KEEP_ALL });
    assert.equal(await plain(managers, 'dump', '--host', 'confirmed', 'latest', '/managers.backup'), 'the\nstate');
  });

  await t.test(
    'a second run stores almost nothing, also after a move, and "keep" counts all nodes together',
    async () => {
      const repository = repositoryIn(sftp.target(), 'kept');
      const keep = { ...KEEP_ALL, last: 2 };
      const first = await node.backUp(repository, files('odd'), CREATE, keep);
      const second = await node.backUp(repository, files('odd'), {}, keep);
      const moved = await node.restore(repository, second.backup);
      const third = await node.backUp(repository, files(moved), { node: 'h2', generation: 2 }, keep);
      assert.ok(first.addedBytes > 3e6 && second.addedBytes < 1e4 && third.addedBytes < 1e4);
      assert.deepEqual([await node.list(repository), third.warnings], [[second.backup, third.backup], []]);
      assert.equal((await node.shell('ls "$1/snapshots"', pathOf(repository, sftp))).split('\n').length, 2);
    },
  );

  await t.test('old backups are still removed after a power failure has emptied a file of the cache', async () => {
    const repository = repositoryIn(folder.target(), 'cached');
    const keep = { ...KEEP_ALL, last: 1 };
    await node.backUp(repository, files('small'), CREATE, keep);
    await inVolume('swarm-restic-cache', 'for file in /v/*/version; do truncate -s 0 "$file"; done');
    const { backup, warnings } = await node.backUp(repository, files('small'), {}, keep);
    assert.deepEqual([await node.list(repository), warnings], [[backup], []]);
  });

  await t.test('suspect snapshots remove only each other, and are restored only by their ids', async () => {
    const repository = repositoryIn(folder.target(), 'suspect');
    const keep = { ...KEEP_ALL, last: 1 };
    const suspect = async (source: BackupSource) => {
      const { snapshot, bytes } = await node.store(repository, source);
      assert.ok(isEmptyBackup({ kind: source.kind, bytes }));
      return (await node.call('backup-confirm', { repository, snapshot, keep, suspect: true })).backup;
    };
    const listed = async () => (await node.call('backup-list', { repository, withSuspect: true })).backups;
    const { backup: full } = await node.backUp(repository, files('small'), CREATE, keep);
    await suspect(dump('cat /nosuch | gzip'));
    await inVolume('emptied', 'mkdir /v/folder');
    const empty = await suspect(files('emptied'));
    assert.deepEqual([await node.list(repository), await listed(), empty.suspect], [[full], [full, empty], true]);
    assert.equal(await plain(repository, 'dump', '--host', 'confirmed', 'latest', '/data/file'), 'data\n');
    assert.equal(await inVolume(await node.restore(repository, empty), 'ls /v'), 'folder');
    const { backup: next } = await node.backUp(repository, files('small'), {}, keep);
    assert.deepEqual(await listed(), [empty, next]);
  });

  await t.test('failed runs do not count, remove no good backup, and are followed by "after"', async () => {
    const repository = repositoryIn(folder.target(), 'failing');
    const { backup } = await node.backUp(repository, dump('echo rows'), CREATE, { ...KEEP_ALL, last: 1 });
    const hooks = { before: inTask('echo before >>/tmp/hooks'), after: inTask('echo after >>/tmp/hooks') };
    const halfway = dump('head -c 3000000 /dev/urandom; echo lost the server >&2; exit 7');
    await assert.rejects(node.store(repository, halfway, hooks), /"dump" ended with exit code 7: lost the server/);
    await assert.rejects(node.store(repository, dump('true')), /"dump" has printed nothing/);
    const missing = { kind: 'dump' as const, containerId: task, command: ['no-such-program'] };
    await assert.rejects(node.store(repository, missing), { code: 'BACKUP_COMMAND_FAILED' });
    const before = inTask('echo busy; exit 1');
    await assert.rejects(node.store(repository, files('small'), { ...hooks, before }), /"before" ended .* 1: busy/);
    assert.equal(await node.docker('exec', task, 'cat', '/tmp/hooks'), 'before\nafter\nafter');
    // This file can be opened, but not read.
    await node.docker('volume', 'create', 'unreadable');
    const file = '/var/lib/docker/volumes/unreadable/_data/file';
    await node.shell('touch "$1"; mount --bind /proc/1/clear_refs "$1"', file);
    await assert.rejects(node.store(repository, files('unreadable')), { code: 'BACKUP_UNREADABLE' });
    const { snapshot, warnings } = await node.store(repository, files('small'), { after: inTask('exit 2') });
    assert.deepEqual(warnings, ['the command "after" ended with exit code 2']);
    assert.deepEqual(await node.list(repository), [backup]);
    await assert.rejects(node.restore(repository, { ...backup, kind: 'files', snapshot }), /no confirmed backup/);
  });

  await t.test('the output of a command is whole even if it is read long after the command has ended', async () => {
    const deps = {
      client: new EngineClient(`unix://${lab.engineSocket('h1')}`),
      clock: new SystemClock(),
      findRedactor: () => keepText,
    };
    const lateLength = async (bytes: number): Promise<number> => {
      const exec = {
        ...inTask(`head -c ${bytes} /dev/zero`),
        name: 'head',
        failure: () => new Error('head has failed'),
      };
      let length = 0;
      for await (const data of streamExec(deps, exec, new AbortController().signal)) {
        if (length === 0) await pause(4000); // longer than the engine waits for a reader
        length += data.length;
      }
      return length;
    };
    // About what the buffers on the way hold.
    const sizes = Array.from({ length: 16 }, (_, index) => 1_200_000 + index * 50_000);
    assert.deepEqual(await Promise.all(sizes.map(lateLength)), sizes);
  });

  await t.test(
    'a run creates no volume, no folder and no later repository, and enters no other container',
    async () => {
      const repository = repositoryIn(folder.target(), 'guarded');
      await assert.rejects(node.store(repository, files('missing'), CREATE), { code: 'BACKUP_VOLUME_MISSING' });
      assert.equal(await node.docker('volume', 'ls', '--quiet', '--filter', 'name=missing'), '');
      for (const store of [s3, sftp, folder])
        await assert.rejects(node.store(repositoryIn(store.target(), 'guarded'), files('small')), {
          code: 'REPOSITORY_MISSING',
        });
      const target = { ...folder.target(), address: '/var/lib/unmounted' };
      await assert.rejects(node.call('target-check', { target, create: true }), { code: 'TARGET_FOLDER_MISSING' });
      await node.shell('mkdir /var/lib/unmounted');
      await assert.rejects(node.store(repositoryIn(target, 'small'), files('small'), CREATE), {
        code: 'REPOSITORY_MISSING',
      });
      assert.match((await node.call('target-check', { target, create: true })).warnings.join(), /on the same disk/);
      const other = await node.docker(
        'run',
        '--detach',
        '--network',
        'none',
        '-v',
        'small:/v',
        TOOLS_IMAGE,
        'sleep',
        '1d',
      );
      await assert.rejects(node.store(repository, files('small', true), CREATE), { code: 'IN_USE' });
      const before = { containerId: other, command: ['true'] };
      await assert.rejects(node.store(repository, files('small'), { before }), /"before" cannot run: its task no/);
      await node.docker('rm', '--force', other);
    },
  );

  await t.test('wrong credentials, an unknown server and a missing image each have their error', async () => {
    const fails = (target: BackupTargetSpec, code: string) =>
      assert.rejects(node.call('target-check', { target, create: true }), { code });
    await fails(folder.target({ password: 'wrong' }), 'REPOSITORY_PASSWORD');
    await fails(s3.target({ secret_access_key: 'wrong #;' }), 'TARGET_DENIED');
    await fails({ ...s3.target(), ca_certificate: '' }, 'TARGET_UNTRUSTED');
    const other = await sftp.newKey('other');
    await fails(sftp.target({ ssh_key: other.secret }), 'TARGET_DENIED');
    await fails(
      { ...sftp.target(), known_hosts: sftp.knownHosts.replace(/ .*/, ` ${other.public}`) },
      'TARGET_UNTRUSTED',
    );
    await fails({ ...folder.target(), image: `${lab.address('h1')}:5000/restic` }, 'RESTIC_IMAGE');
    await fails({ ...folder.target(), image: TOOLS_IMAGE }, 'RESTIC_UNUSABLE');
    const pasted = sftp.target({
      password: `${BACKUP_PASSWORD}\r\n`,
      ssh_key: sftp.sshKey.trim().replaceAll('\n', '\r\n'),
    });
    await node.call('target-check', { target: pasted, create: false });
  });

  const runFails = (store: FolderStore, code: string, source = files('odd')) =>
    assert.rejects(node.store(repositoryIn(store.target(), 'refused'), source), { code });

  await t.test('a target that is full or stopped ends the run with its own error', async () => {
    for (const store of [s3, sftp, folder]) {
      await node.store(repositoryIn(store.target(), 'refused'), files('small'), CREATE);
      await store.fill(100_000);
    }
    // This S3 server only answers that it has an internal error.
    await Promise.all([
      runFails(s3, 'TARGET_NOT_STORING'),
      runFails(sftp, 'TARGET_FULL'),
      runFails(folder, 'TARGET_FULL'),
    ]);
    for (const store of [s3, sftp, folder]) await store.makeRoom();
    for (const server of [s3, sftp]) await server.stop();
    await Promise.all([s3, sftp].map((server) => runFails(server, 'TARGET_UNREACHABLE')));
    for (const server of [s3, sftp]) await server.serve();
  });

  await t.test('so does one that falls silent in the middle of a run', async (t) => {
    // restic reads the first bytes only when it has opened the repository.
    const runs = [s3, sftp].map(async (server) => {
      const failing = runFails(
        server,
        'TARGET_SILENT',
        dump(`head -c 5000000 /dev/urandom; touch /tmp/${server.port}
          until [ -e /tmp/silent ]; do sleep 1; done; head -c 60000000 /dev/urandom`),
      );
      await node.shell('until docker exec "$1" ls "/tmp/$2"; do sleep 0.2; done', task, String(server.port));
      await server.silence();
      t.after(() => server.answerAgain());
      return { failing };
    });
    const failing = (await Promise.all(runs)).map((run) => run.failing);
    await node.docker('exec', task, 'touch', '/tmp/silent');
    const checks = [s3, sftp].map((server) =>
      assert.rejects(node.call('target-check', { target: server.target(), create: false }), { code: 'TARGET_SILENT' }),
    );
    // Three attempts of an upload to S3 take over five minutes, which would count as a hang.
    const firstAttempt = pause(limits.restic_stall_ms).then(() => hear(() => ['restic retries its upload']));
    await Promise.all([...failing, ...checks, firstAttempt]);
    assert.equal(await ours(), '');
  });

  /** Begins a backup whose dump never ends, and waits until restic has its lock. */
  const hanging = async (repository: ResticRepository, store: FolderStore, more = {}, signal?: AbortSignal) => {
    await node.docker('exec', task, 'rm', '-f', '/tmp/hangs');
    const source = dump('head -c 5000000 /dev/urandom; touch /tmp/hangs; sleep 12345; true');
    const ended = assert.rejects(node.store(repository, source, { ...CREATE, ...more }, { ...(signal && { signal }) }));
    await node.shell('until docker exec "$1" ls /tmp/hangs; do sleep 0.2; done', task);
    await until('restic has its lock', async () => (await locksOf(repository, store)) !== '');
    return { ended };
  };

  await t.test('no secret shows during a run. When its caller goes, all of it ends, and "after" runs', async () => {
    for (const store of [s3, sftp]) {
      const repository = repositoryIn(store.target(), 'cancelled');
      const caller = new AbortController();
      const { ended } = await hanging(
        repository,
        store,
        { after: inTask(`touch /tmp/after${store.port}`) },
        caller.signal,
      );
      const processes = 'for pid in $(pidof restic ssh); do cat /proc/$pid/{cmdline,environ}; done';
      const seen = await node.shell(
        `docker inspect "$1"; docker events --since 1 --until 0s; ${processes}`,
        await ours(),
      );
      assert.match(seen, /--password-file/);
      for (const secret of [BACKUP_PASSWORD.slice(0, 13), SECRET_ACCESS_KEY, sftp.sshKey.split('\n')[3] ?? '']) {
        assert.ok(!seen.includes(secret));
        const places = [
          '/var/lib/docker/containers',
          '/var/lib/docker/volumes/swarm-restic-cache',
          '/run/lab/calls.log',
          '/run/lab/engine.log',
        ];
        const written = await node.docker('inspect', '--format', '{{.GraphDriver.Data.UpperDir}}', await ours());
        assert.equal((await lab.exec('h1', ['grep', '-rlF', '-D', 'skip', '--', secret, written, ...places])).code, 1);
      }
      caller.abort();
      await ended;
      await node.shell('until docker exec "$1" ls "/tmp/after$2"; do sleep 0.2; done', task, String(store.port));
      assert.deepEqual([await ours(), await locksOf(repository, store)], ['', '']);
      assert.doesNotMatch(await node.docker('exec', task, 'ps'), /12345/);
    }
  });

  await t.test('when swarmd dies, restic removes its lock and its container by itself', async () => {
    const repository = repositoryIn(folder.target(), 'orphan');
    const { ended } = await hanging(repository, folder);
    await node.kill();
    await Promise.all([ended, untilNoneLeft()]);
    await node.start();
    assert.deepEqual([await locksOf(repository), await node.list(repository)], ['', []]);
  });

  await t.test('the lock of a dead run goes. Those of living runs and of users stay', async () => {
    const repository = repositoryIn(folder.target(), 'locked');
    const { backup } = await node.backUp(repository, files('small'), CREATE);
    /** Kills a check or a prune while it has the repository alone. */
    const killAlone = (): Promise<void> =>
      until('the kill comes before restic has removed its lock', async () => {
        const watch = 'until ls "$1/locks" | grep -qv tmp; do :; done; kill -9 $(pidof restic)';
        const check = node.call('backup-check', { repository });
        await Promise.allSettled([node.shell(watch, pathOf(repository)), check]);
        if ((await locksOf(repository)) === '') return false;
        await assert.rejects(check, { code: 'RESTIC_KILLED' });
        return true;
      });
    await killAlone();
    await node.restore(repository, backup);
    assert.deepEqual((await node.backUp(repository, files('small'))).warnings, []);
    assert.equal(await locksOf(repository), '');

    // Another node cannot know whether the run lives, until its lock is too old for that.
    await killAlone();
    await node.kill();
    await node.start({ nodeId: 'node2' });
    await assert.rejects(node.call('backup-check', { repository }), /locked by the run swarm-restic-node1-/);
    await node.kill();
    await node.start({ nodeId: 'node2', ahead: 9 * 60_000 });
    assert.deepEqual(await node.call('backup-check', { repository }), { damage: '' });
    await node.kill();
    await node.start();

    const caller = new AbortController();
    const { ended } = await hanging(repository, folder, {}, caller.signal);
    const living = await locksOf(repository);
    assert.match((await node.backUp(repository, files('small'))).warnings.join(), /not removed: .* locked by the run/);
    assert.equal(await locksOf(repository), living);
    caller.abort();
    await Promise.all([ended, untilNoneLeft()]);

    const users = lab.start('h1', [...plainRestic(repository), 'backup', '--stdin']);
    await until('the user has a lock', async () => (await locksOf(repository)) !== '');
    const usersLock = await locksOf(repository);
    assert.match((await node.backUp(repository, files('small'))).warnings.join(), /locked by the restic of root on h1/);
    assert.equal(await locksOf(repository), usersLock);
    users.stdin?.end('x');
    await until('the user has ended', async () => (await locksOf(repository)) === '');
  });

  await t.test('damage is found by the check, and fails a restore, of which nothing is left', async () => {
    const repository = repositoryIn(sftp.target(), 'damaged');
    const { backup } = await node.backUp(repository, files('odd'), CREATE);
    assert.deepEqual(await node.call('backup-check', { repository }), { damage: '' });
    const largest = 'file=$(ls -S "$1"/data/*/* | head -n 1)';
    await node.shell(`${largest}; echo damage | dd of="$file" bs=1 seek=100000 conv=notrunc`, pathOf(repository, sftp));
    const { damage } = await node.call('backup-check', { repository });
    assert.match(damage, /pack \w+ contains/);
    await assert.rejects(node.restore(repository, backup), /restic restore failed .*verification failed/);
    assert.equal(await node.docker('volume', 'ls', '--quiet', '--filter', 'name=damaged'), '');
  });

  await t.test('a dump of PostgreSQL is loaded beside the database that runs', async () => {
    const image = await postgresImage();
    await loadImage(lab, image);
    const [data, env] = ['/var/lib/postgresql/data', 'POSTGRES_PASSWORD=secret'];
    const database = async (volume: string) => {
      const containerId = await node.runTask(
        '--volume',
        `${volume}:${data}`,
        '--env',
        env,
        '--env',
        'PGUSER=postgres',
        image.name,
      );
      await node.shell('until docker exec "$1" pg_isready -h 127.0.0.1; do sleep 0.2; done', containerId);
      return { containerId, sql: (query: string) => node.docker('exec', containerId, 'psql', '-Atc', query) };
    };
    const live = await database('db');
    await live.sql('create table orders as select id, md5(id::text) from generate_series(1, 200000) id');
    const repository = repositoryIn(s3.target(), 'db');
    const source = { kind: 'dump' as const, containerId: live.containerId, command: ['pg_dump', '-Fc'] };
    const { backup } = await node.backUp(repository, source, CREATE);
    await live.sql('delete from orders');
    const file = { name: 'password', uid: '999', gid: '999', mode: 0o400 };
    const container_spec = {
      image: image.name,
      never_pull: true,
      env: ['POSTGRES_PASSWORD_FILE=/run/secrets/password', 'PGUSER=postgres'],
      secrets: [{ secret_id: 's1', secret_name: 'password', file }],
      mounts: [
        { type: 'volume' as const, source: '{{.Service.Name}}', target: data },
        { type: 'volume' as const, source: 'small', target: '/other' },
      ],
      healthcheck: { test: ['CMD-SHELL', 'pg_isready -h 127.0.0.1'] },
    };
    const loader: RestoreLoader = {
      task: makeTask({ id: 't1', service_name: 'db', slot: 1, spec: { container_spec } }),
      secrets: [{ secret: makeSecret({ id: 's1' }), data: Buffer.from('secret').toString('base64') }],
      configs: [],
      ready: [],
      load: ['sh', '-c', '[ ! -e /other/file ] && pg_restore --dbname postgres'],
    };
    const volumes = await node.docker('volume', 'ls', '--quiet');
    const refusing = { ...loader, load: ['sh', '-c', 'echo no such role >&2; exit 3'] };
    await assert.rejects(node.restore(repository, backup, refusing), /"load" ended with exit code 3: no such role/);
    await assert.rejects(node.restore(repository, backup, { ...loader, load: ['true'] }), /before it had read all/);
    const noPassword = { ...loader, secrets: loader.secrets.map(({ secret }) => ({ secret, data: '' })) };
    await assert.rejects(node.restore(repository, backup, noPassword), /exit code 1: the superuser needs a password/);
    assert.equal(await node.docker('volume', 'ls', '--quiet'), volumes);
    const restored = await database(await node.restore(repository, backup, loader));
    const count = 'select count(*) from orders where md5 = md5(id::text)';
    assert.deepEqual([await restored.sql(count), await live.sql(count)], ['200000', '0']);
    assert.deepEqual([await ours(), await node.shell('ls /run/swarm/tasks')], ['', '']);

    // Such a container cannot stop itself, so the next swarmd does it.
    const ended = assert.rejects(node.restore(repository, backup, { ...loader, ready: ['false'] }));
    await until('it runs', async () => (await node.docker('ps', '--quiet', '--filter', 'name=swarm-load')) !== '');
    await node.kill();
    await node.start();
    await Promise.all([ended, untilNoneLeft()]);
    await node.docker('rm', '--force', live.containerId, restored.containerId);
  });

  await t.test('a node holds repositories', () => checkHeldRoundTrip(node, 'odd', 'held'));

  await t.test('an engine that remaps users stores and restores the owners that containers see', async () => {
    const repository = repositoryIn(s3.target(), 'remapped');
    const { backup } = await node.backUp(repository, files('odd'), CREATE);
    await lab.kill('h1', 'engine', 'SIGTERM');
    await node.shell(`echo nobody:200000:65536 >/run/ids; mount --bind /run/ids /etc/subuid; mount --bind /run/ids /etc/subgid
      sed -i 's/^{/{"userns-remap":"nobody:nogroup",/' /run/lab/engine.json`);
    await lab.startEngine('h1');
    for (const image of images) await loadImage(lab, image);
    const remapped = await node.restore(repository, backup);
    assert.equal(await inVolume(remapped, DESCRIBE_FILES), odd);
    assert.equal(await node.shell('stat -c %u /var/lib/docker/*/volumes/"$1"/_data', remapped), '200999');
    const again = await node.backUp(repository, files(remapped));
    const restored = await node.restore(repository, again.backup);
    assert.equal(await inVolume(restored, DESCRIBE_FILES), odd);
    await checkHeldRoundTrip(node, restored, 'remapped');
  });
});
