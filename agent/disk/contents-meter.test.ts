import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { SERVICE_NAME_LABEL, TASK_LABEL } from '../../engine/labels.js';
import { clearLogs } from '../../engine/log-files.js';
import { SimClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { describeFillers } from '../../model/usage/disks.js';
import { DiskContentsMeter, createMeterClient } from './contents-meter.js';

const KIB = 1024;

/** A disk of 1000 KiB with real files of logs. Only the containers of `web` have no limit. */
function setUp(t: TestContext) {
  const root = mkdtempSync(join(tmpdir(), 'contents-'));
  t.after(() => rmSync(root, { recursive: true }));
  const write = (folder: string, files: Record<string, number>): void => {
    mkdirSync(join(root, folder), { recursive: true });
    for (const [name, size] of Object.entries(files))
      writeFileSync(join(root, folder, name), Buffer.alloc(size * KIB, 1));
  };
  const container = (Id: string, service: string, State: string, files: Record<string, number>) => {
    write(`containers/${Id}`, { ...files, 'config.v2.json': 4 });
    const Labels = { [TASK_LABEL]: Id, [SERVICE_NAME_LABEL]: service };
    return { Id, State, Labels, Names: [service ? `/${service}.1.${Id}` : '/by-hand'] };
  };
  const containers = [
    container('web1', 'web', 'exited', { 'web1-json.log': 100 }),
    container('web2', 'web', 'running', { 'web2-json.log': 200 }),
    container('db1', 'db', 'running', { 'db1-json.log': 20, 'db1-json.log.1': 100 }),
    container('mine', '', 'running', { 'mine-json.log': 40 }),
  ];
  write('logs', { '1.ldb': 60 });
  const usage = { LayersSize: 0, Volumes: [{ Name: 'data', UsageData: { Size: 280 * KIB } }] };
  const answers: Record<string, object> = {
    '/containers/json': containers,
    '/system/df': usage,
    '/info': { DockerRootDir: root },
  };
  const asked: string[] = [];
  const get = <Answer>(path: string): Promise<Answer> => {
    asked.push(path);
    const LogConfig = { Type: 'json-file', Config: path.includes('web') ? {} : { 'max-size': '1m' } };
    return Promise.resolve((answers[path] ?? { HostConfig: { LogConfig } }) as Answer);
  };
  const disk = { used: 0, total: 1000 * KIB, fillers: [] };
  const host = { use: null, engine_disk: disk, state_disk: disk };
  const meter = { read: () => Promise.resolve({ host, containers: new Map() }) };
  const engine = { get, find: get };
  const contents = new DiskContentsMeter({
    meter,
    engine,
    keptLogs: join(root, 'logs'),
    clock: new SimClock(),
    log: silentLog,
  });
  const fillersAt = async (used: number): Promise<string[]> => {
    disk.used = used * KIB;
    const { engine_disk } = (await contents.read([], { engine: root, state: root })).host;
    return (engine_disk?.fillers ?? []).map((one) => describeFillers([one]));
  };
  return { root, engine, asked, fillersAt, write };
}

test('contents: all that fills a full disk is named, the largest first', async (t) => {
  assert.deepEqual(await setUp(t).fillersAt(1000), [
    'the log of task web.1 (300 KiB, without a limit)',
    'volume data (280 KiB)',
    'other files of the host (200 KiB)',
    'the log of task db.1 (120 KiB)',
    'kept logs (60 KiB)',
    'the logs of standalone containers (40 KiB)',
  ]);
});

test('contents: the folders of backups are named', async (t) => {
  const { root, write, fillersAt } = setUp(t);
  write('swarm-backups/a', { pack: 90 });
  for (const name of ['a', 'b']) write(`volumes/${name}/swarm-freeze`, { file: 30 });
  const text = (await fillersAt(1000)).join('; ').replaceAll(root, '');
  assert.match(text, /default backups in \/swarm-backups \(\d+ KiB\)/);
  assert.match(text, /private copies for backups in \/volumes\/\*\/swarm-freeze \([67]\d KiB\)/);
});

test('contents: a disk with room tells only of large logs without a limit, and is seldom measured', async (t) => {
  const { engine, asked, fillersAt } = setUp(t);
  assert.deepEqual(await fillersAt(800), ['the log of task web.1 (300 KiB, without a limit)']);
  assert.ok(!asked.includes('/system/df'));
  await clearLogs(engine, ['web']);
  assert.deepEqual(await fillersAt(500), []);
  asked.length = 0;
  await fillersAt(500);
  assert.deepEqual(asked, []);
});

test('clearing logs: those of tasks are emptied, except a small file that the engine may have rotated to', async (t) => {
  const { root, engine, fillersAt } = setUp(t);
  assert.deepEqual(await clearLogs(engine, []), {
    SpaceReclaimed: 400 * KIB,
    Services: ['db', 'web'],
    Unlimited: ['web'],
  });
  assert.deepEqual(readdirSync(join(root, 'containers/db1')), ['config.v2.json', 'db1-json.log']);
  assert.deepEqual(
    (await fillersAt(1000)).filter((one) => one.includes('the log')),
    ['the logs of standalone containers (40 KiB)', 'the log of task db.1 (20 KiB)'],
  );
});

test('a newer engine is asked for its disk usage in an API version that has the fields', async (t) => {
  const engine = createServer(({ url }, response) =>
    response.writeHead(200, { 'Api-Version': '1.55', 'Content-Type': 'application/json' }).end(JSON.stringify({ url })),
  );
  await once(engine.listen(0, '127.0.0.1'), 'listening');
  t.after(() => engine.close());
  const client = createMeterClient(`tcp://127.0.0.1:${(engine.address() as AddressInfo).port}`);
  assert.deepEqual(await client.get('/system/df'), { url: '/v1.51/system/df' });
});
