/** The files that the nodes of earlier commits have stored open whole (manager/testdata/README.md). */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { formatJournal, parseJournal } from '../../agent/directories/journal-format.js';
import { BlockStore } from '../../agent/kept-logs/block-store.js';
import { NetworkRecordStore } from '../../agent/network/record-store.js';
import { NetworkRecordIndex } from '../../agent/network/records.js';
import { AgentState } from '../../agent/state.js';
import { TASK_LABEL } from '../../engine/labels.js';
import { must } from '../../lib/assert.js';
import { SystemClock } from '../../lib/clock.js';
import { HistoryStore } from '../../lib/history/store.js';
import { silentLog as log } from '../../lib/log.js';
import { listFixtures, readFixture, unpackFiles, type FixtureHost } from '../../manager/testing/fixtures.js';
import { STACK_LABEL } from '../../model/labels.js';
import { makeTask } from '../../proto/objects.js';
import { createLogHost } from '../log-host.js';
import { loadMembership } from '../membership/resume.js';

const clock = new SystemClock();
const decode = (base64 = ''): string => Buffer.from(base64, 'base64').toString();

function unpack({ state }: FixtureHost) {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'swarm-fixture-'));
  unpackFiles(state, folder.path);
  return folder;
}

const load = async (stateDir: string) => must(await loadMembership({ stateDir, log }, undefined), 'a membership');

async function readKeptLines(stateDir: string): Promise<string[]> {
  const { openDb } = createLogHost(stateDir, { clock, log });
  const database = new HistoryStore({ openDb, load: (db) => BlockStore.load(db), onLost: () => undefined });
  try {
    return await database.use(async (store) => {
      const blocks = await Promise.all(store.listPieces(() => true).map((piece) => piece.load()));
      return blocks.flatMap((block) => String(block?.text).split('\n'));
    });
  } finally {
    await database.db.close();
  }
}

for (const { commit, hosts, objects } of listFixtures())
  for (const [name, host] of Object.entries(hosts).filter(([, { state }]) => 'node.json' in state))
    test(`${commit}: ${name} resumes with its settings, tasks, networks, write records and logs`, async () => {
      using folder = unpack(host);
      const stateDir = folder.path;
      const { state, identity } = await load(stateDir);
      const { nodeId } = identity;
      assert.deepEqual(state, JSON.parse(decode(host.state['node.json'])));

      const agent = await AgentState.open({ stateDir, nodeId, clock, log });
      await agent.state.close();
      const running = agent.tasks.filter(({ status }) => status.state === 'running');
      const expected = objects['tasks']?.filter(
        (task) => task['node_id'] === nodeId && task['desired_state'] === 'running',
      );
      assert.deepEqual(running.map(({ id }) => id).sort(), expected?.map(({ id }) => id).sort());
      const withContainer = new Set(host.containers.map(({ Config }) => Config.Labels[TASK_LABEL]));
      assert.deepEqual(
        running.filter(({ id }) => !withContainer.has(id)),
        [],
      );

      const networks = new NetworkRecordStore({ stateDir, nodeId, log, records: new NetworkRecordIndex() });
      const stored = new Set((await networks.open()).update_networks.map(({ id }) => id));
      await networks.close();
      const attached = running.flatMap((task) => task.networks.map(({ network_id }) => network_id));
      assert.deepEqual(
        attached.filter((id) => !stored.has(id)),
        [],
      );

      const journal = decode(host.engine['swarm-writes.json']);
      if (journal === '') return;
      const { entries, damage } = parseJournal(journal);
      assert.equal(damage, undefined);
      assert.partialDeepStrictEqual(JSON.parse(formatJournal(entries)), JSON.parse(journal));
      const writers = running.filter(({ spec }) => spec.container_spec.args.join().includes('written to'));
      const lines = await readKeptLines(stateDir);
      assert.ok(
        lines.filter((line) => line.startsWith('written to')).length >= Math.max(1, writers.length),
        lines.join(),
      );
    });

/** Returns a worker's folder, whose node.json and its spare copy have these contents. */
function unpackWith(original: object, spare: object) {
  const folder = unpack(WORKER);
  writeFileSync(join(folder.path, 'node.json'), JSON.stringify(original));
  writeFileSync(join(folder.path, 'spare/node.json.copy'), JSON.stringify(spare));
  return folder;
}
const WORKER = must(readFixture('1450aa6c6').hosts['h2'], 'a worker');
const TODAY = { ...(JSON.parse(decode(WORKER.state['node.json'])) as object), advertiseInterface: '' };
const { advertiseInterface: _, ...EARLIER } = TODAY;

for (const [when, original, spare] of [
  ['at the first start', EARLIER, EARLIER],
  ['after a crash between its two writes', EARLIER, TODAY],
  ['when the spare copy brings the earlier form back', {}, EARLIER],
] as const)
  test(`node.json and its copy get the missing interface ${when}`, async () => {
    using folder = unpackWith(original, spare);
    assert.deepEqual((await load(folder.path)).state, TODAY);
    for (const file of ['node.json', 'spare/node.json.copy'])
      assert.deepEqual(JSON.parse(readFileSync(join(folder.path, file), 'utf8')), TODAY);
  });

test('a file that cannot be migrated stays as it is, and nobody is told to leave the swarm', async () => {
  using folder = unpackWith(EARLIER, EARLIER);
  mkdirSync(join(folder.path, 'node.json.new'));
  await assert.rejects(load(folder.path), { code: 'FILE_UNWRITABLE' });
  assert.deepEqual(JSON.parse(readFileSync(join(folder.path, 'node.json'), 'utf8')), EARLIER);
});

test('the file of a later version is refused, and not changed', async () => {
  const later = { ...EARLIER, format: 2 };
  using folder = unpackWith(later, later);
  await assert.rejects(load(folder.path), { code: 'STATE_FORMAT' });
  assert.deepEqual(JSON.parse(readFileSync(join(folder.path, 'node.json'), 'utf8')), later);
});

test('a stored task whose confinement names no stack keeps its volume before a manager answers', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'swarm-fixture-'));
  const options = { stateDir: folder.path, nodeId: 'n', clock, log };
  const { state } = await AgentState.open(options);
  const spec = { container_spec: { mounts: [{ type: 'volume' as const, source: 'data', target: '/data' }] } };
  state.put(makeTask({ id: 't', spec, service_labels: { [STACK_LABEL]: 'shop' }, confinement: { holder: 'ci' } }));
  await state.close();
  const again = await AgentState.open(options);
  await again.state.close();
  assert.partialDeepStrictEqual(again.tasks[0]?.confinement, { stacks: ['shop'], inherited_volumes: ['data'] });
});
