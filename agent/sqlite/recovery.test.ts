/** Real SQLite writes the logs, and judges the result. The engine is a mock, whose containers are folders. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import test, { type TestContext } from 'node:test';
import { pack } from 'tar-stream';
import { EngineClient } from '../../engine/client.js';
import { TASK_LABEL } from '../../engine/labels.js';
import { SystemClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { SqliteRecovery } from './recovery.js';

const TARGET = '/srv/notes';
const WAL = 'PRAGMA journal_mode=WAL';
const insert = (rows: number): string => `CREATE TABLE IF NOT EXISTS t(x);
  WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${rows})
  INSERT INTO t SELECT randomblob(700) FROM n`;
/** The small cache makes SQLite write pages of a transaction that it never commits. */
const UNCOMMITTED = `PRAGMA cache_size=5; BEGIN; UPDATE t SET x = 0; ${insert(500)}`;

interface MockContainer {
  files: Map<string, Buffer>;
  status: 'created' | 'running' | 'exited';
  endedAt: number;
  /** The sources of its other mounts are gone. */
  isUnmountable?: boolean;
  isReadOnly?: boolean;
  isPinned?: boolean;
}

class MockHost {
  readonly root = fs.mkdtempSync(join(tmpdir(), 'swarm-sqlite-'));
  readonly file = join(this.root, 'volume/notes');
  readonly containers = new Map<string, MockContainer>();
  readonly #subpath: string;
  #time = Math.ceil(Date.now() / 1000) + 60;

  private constructor(subpath: string) {
    this.#subpath = subpath;
  }
  static async open(t: TestContext, subpath = ''): Promise<MockHost> {
    const host = new MockHost(subpath);
    fs.mkdirSync(join(host.root, 'volume'));
    fs.writeFileSync(host.file, '');
    const server = createServer(({ url = '' }, response) => host.#respond(new URL(url, 'http://engine'), response));
    await once(server.listen(join(host.root, 'engine.sock')), 'listening');
    t.after(() => {
      server.close().closeAllConnections();
      fs.rmSync(host.root, { recursive: true });
    });
    return host;
  }

  /** Runs the statements in a container, which keeps what SQLite has beside the file while it is still open. */
  run(id: string, statements: string[], settings: Partial<MockContainer> = {}): void {
    const path = join(fs.mkdtempSync(join(this.root, 'run-')), 'notes');
    fs.copyFileSync(this.file, path);
    using database = new DatabaseSync(path);
    database.exec(statements.join(';'));
    fs.writeFileSync(this.file, fs.readFileSync(path));
    const logs = ['-wal', '-journal'].filter((suffix) => fs.existsSync(path + suffix));
    const files = new Map(logs.map((suffix) => [TARGET + suffix, fs.readFileSync(path + suffix)]));
    this.containers.set(id, { files, status: 'exited', endedAt: ++this.#time, ...settings });
  }
  markChanged(): void {
    fs.utimesSync(this.file, ++this.#time, this.#time);
  }
  /** Each call has a new object, as after a restart of the daemon. */
  recover(id: string): Promise<void> {
    const engine = new EngineClient(`unix://${join(this.root, 'engine.sock')}`);
    const options = { folder: join(this.root, 'state'), clock: new SystemClock(), log: silentLog };
    return new SqliteRecovery({ ...options, engine, seesEngineFiles: () => Promise.resolve(true) }).recover(id);
  }
  /** Returns the rows that the file alone has. */
  countRows(): unknown {
    const path = join(fs.mkdtempSync(join(this.root, 'read-')), 'notes');
    fs.copyFileSync(this.file, path);
    using database = new DatabaseSync(path);
    assert.equal(database.prepare('PRAGMA integrity_check').get()?.['integrity_check'], 'ok');
    database.exec('CREATE TABLE IF NOT EXISTS t(x)');
    return database.prepare('SELECT count(*) AS n FROM t WHERE length(x) = 700').get()?.['n'];
  }
  listSetAside(): string[] {
    const folder = join(this.root, 'state/set-aside');
    return (fs.existsSync(folder) ? fs.readdirSync(folder) : []).map((name) => name.replace(/^\d+\./, ''));
  }

  #describe(Id: string, { status, endedAt, isReadOnly, isPinned }: MockContainer): object {
    const FinishedAt = new Date(endedAt * 1000).toISOString();
    const Subpath = this.#subpath;
    const mount = Subpath
      ? { Type: 'volume', Name: 'volume', Source: join(this.root, 'volume') }
      : { Type: 'bind', Source: (isPinned ? `/run/.swarm-mounts/${'a'.repeat(25)}/0` : '') + this.file };
    return {
      Id,
      Name: `/app.1.${Id}`,
      State: { Status: status, Running: status === 'running', StartedAt: new Date().toISOString(), FinishedAt },
      Config: { Labels: { [TASK_LABEL]: Id, 'com.docker.swarm.task.name': `app.1.${Id}` } },
      HostConfig: { Mounts: [{ Source: mount.Name ?? mount.Source, Target: TARGET, VolumeOptions: { Subpath } }] },
      Mounts: [{ ...mount, Destination: TARGET, RW: !isReadOnly }],
    };
  }
  #respond({ pathname, searchParams }: URL, response: ServerResponse): unknown {
    const [id = '', call] = pathname.split('/containers/')[1]?.split('/') ?? [];
    if (id === 'json') return response.end(JSON.stringify([...this.containers].map((each) => this.#describe(...each))));
    const container = this.containers.get(id)!;
    if (call === 'json') return response.end(JSON.stringify(this.#describe(id, container)));
    const archive = pack();
    if (call === 'export') for (const [path, data] of container.files) archive.entry({ name: path.slice(1) }, data);
    else {
      const path = searchParams.get('path')!;
      const data = path === TARGET ? fs.readFileSync(this.file) : container.files.get(path);
      if (!data || container.isUnmountable) return response.writeHead(404).end();
      response.setHeader('X-Docker-Container-Path-Stat', btoa(JSON.stringify({ size: data.length })));
      archive.entry({ name: basename(path) }, data);
    }
    archive.finalize();
    return archive.pipe(response);
  }
}

const CRASHES: Record<string, [statements: string[], rows: number]> = {
  'a WAL': [[WAL, insert(3), insert(4)], 7],
  'a WAL with an open transaction': [[WAL, insert(300), UNCOMMITTED], 300],
  'a WAL that has begun again over older frames': [[WAL, insert(300), 'PRAGMA wal_checkpoint', insert(1)], 301],
  'a WAL that shrinks the file': [[insert(300), WAL, 'DELETE FROM t WHERE rowid > 2', 'VACUUM'], 2],
  'a WAL with the largest pages': [['PRAGMA page_size=65536', WAL, insert(200)], 200],
  'a journal with several segments': [[insert(300), UNCOMMITTED], 300],
  'a journal that is never synced': [['PRAGMA synchronous=OFF', insert(300), UNCOMMITTED], 300],
};
for (const [name, [statements, rows]] of Object.entries(CRASHES))
  test(`sqlite: the file gets the commits, and only those, from ${name}`, async (t) => {
    const host = await MockHost.open(t);
    host.run('a', statements);
    assert.throws(() => assert.equal(host.countRows(), rows), 'the file needs its log');
    await host.recover('a');
    assert.equal(host.countRows(), rows);
  });

test('sqlite: a file in a shared folder gets its log, but not the target of a link that has replaced it', async (t) => {
  const host = await MockHost.open(t);
  host.run('a', [WAL, insert(3)], { isPinned: true });
  await host.recover('a');
  assert.equal(host.countRows(), 3);
  host.run('b', [WAL, insert(4)], { isPinned: true });
  fs.renameSync(host.file, join(host.root, 'outside'));
  fs.symlinkSync(join(host.root, 'outside'), host.file);
  await host.recover('b');
  assert.equal(host.countRows(), 3);
});

test('sqlite: the journal of a finished transaction, and a commit that a power cut has torn, change nothing', async (t) => {
  const host = await MockHost.open(t);
  host.run('a', ['PRAGMA journal_mode=PERSIST', insert(5), insert(5)]);
  await host.recover('a');
  host.run('b', [WAL, insert(1), insert(20)]);
  const log = host.containers.get('b')!.files.get(`${TARGET}-wal`)!;
  log.fill(1, log.length - 100);
  await host.recover('b');
  assert.equal(host.countRows(), 11);
});

test('sqlite: the next container of a file gets the log, also from one that the engine cannot mount', async (t) => {
  for (const subpath of ['', 'notes']) {
    const host = await MockHost.open(t, subpath);
    host.run('a', [WAL, insert(3)], { isUnmountable: true });
    host.containers.set('b', { files: new Map(), status: 'created', endedAt: 0 });
    await host.recover('b');
    assert.equal(host.countRows(), 3);
  }
});

test('sqlite: a log is replayed once', async (t) => {
  const host = await MockHost.open(t);
  host.run('a', [WAL, insert(3)]);
  await host.recover('a');
  host.run('b', [insert(4)]);
  for (const id of ['b', 'a']) await host.recover(id);
  assert.deepEqual([host.countRows(), host.listSetAside()], [7, []]);
});

test('sqlite: an interrupted replay goes on, although it has changed the file', async (t) => {
  const host = await MockHost.open(t);
  host.run('a', [WAL, insert(3)]);
  const base = join(host.root, `state/containers/a/${host.containers.get('a')!.endedAt}000.%2Fsrv%2Fnotes`);
  fs.mkdirSync(join(host.root, 'state/containers/a'), { recursive: true });
  fs.symlinkSync('missing/folder', `${base}.done`);
  await assert.rejects(host.recover('a'), { code: 'SQLITE_LOG_UNRECOVERED' });
  fs.rmSync(`${base}.done`);
  fs.truncateSync(host.file, 4096);
  host.markChanged();
  await host.recover('a');
  assert.equal(host.countRows(), 3);
});

test('sqlite: a log is set aside if the file has changed since', async (t) => {
  const host = await MockHost.open(t);
  host.run('a', [WAL, insert(3)]);
  host.run('b', [insert(40), 'PRAGMA wal_checkpoint(TRUNCATE)'], { status: 'running' });
  host.markChanged();
  await host.recover('a');
  assert.deepEqual([host.countRows(), host.listSetAside()], [40, ['app.1.a.notes-wal']]);
});

test('sqlite: a second service keeps a log from the file only if it has written to its own', async (t) => {
  for (const [statement, rows, setAside] of [
    ['SELECT * FROM sqlite_schema', 3, []],
    [insert(1), 0, ['app.1.a.notes-wal']],
  ] as const) {
    const host = await MockHost.open(t);
    host.run('a', [WAL, insert(3)]);
    host.run('b', [statement], { status: 'running' });
    await host.recover('a');
    assert.deepEqual([host.countRows(), host.listSetAside()], [rows, setAside]);
  }
});

test('sqlite: a file that is mounted read-only, or that a link in the volume leads to, is left alone', async (t) => {
  const reader = await MockHost.open(t);
  reader.run('a', [WAL, insert(3)], { isReadOnly: true });
  await reader.recover('a');
  const linked = await MockHost.open(t, 'notes');
  linked.run('a', [WAL, insert(3)]);
  fs.renameSync(linked.file, join(linked.root, 'outside'));
  fs.symlinkSync('../outside', linked.file);
  await linked.recover('a');
  assert.deepEqual([reader.countRows(), linked.countRows()], [0, 0]);
});
