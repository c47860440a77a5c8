import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../../lib/assert.js';
import { SimClock, sleep } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import { encodeSearchFrame } from '../../../../model/logs/calls.js';
import type { LogFilter } from '../../../../proto/gen/swarm/v1/LogFilter.js';
import type { SearchLogsRequest } from '../../../../proto/gen/swarm/v1/SearchLogsRequest.js';
import type { SearchLogsResponse, SearchLogsResponseInput } from '../../../../proto/gen/swarm/v1/SearchLogsResponse.js';
import { makeCluster, makeNode, makeService, makeTask } from '../../../../proto/objects.js';
import type { CallNode, NodeCallOptions } from '../../../access/tunnels/node-calls.js';
import { storeWith } from '../../../testing/store.js';
import { LogBroker } from '../merged-logs.js';
import { purgeLogs } from '../purge-requests.js';
import type { TaskLogReader } from '../task-lines.js';

const at = (second: number): string => `2026-01-01T00:00:0${second}.000000000Z`;
const ALL: LogFilter = {
  ...{ pattern: '', ignore_case: false, since: '', until: '' },
  ...{ stdout: true, stderr: true, requests: false },
};

const OF_WEB = { service_id: 'web', service_name: 'web', slot: 1 };

/** A node's response with a line for each of these seconds. */
const said = (task_id: string, ...seconds: number[]): SearchLogsResponseInput => ({
  origins: [{ ...OF_WEB, task_id }],
  lines: seconds.map((second) => ({ task_id, timestamp: at(second), data: Buffer.from(`${task_id}${second}`) })),
});

/** What each node answers. The store knows that the task "e" is on h1. */
type Answers = Record<string, SearchLogsResponseInput[] | 'hangs'>;

async function world(answers: Answers) {
  const clock = new SimClock();
  const nodes = Object.keys(answers).map((id) =>
    makeNode({ id, description: { hostname: id }, status: { state: 'ready' } }),
  );
  const task = makeTask({ ...OF_WEB, id: 'e', node_id: 'h1', status: { state: 'running' } });
  const store = await storeWith(clock, [
    { action: 'create', kind: 'cluster', object: makeCluster({ id: 'c' }) },
    { action: 'create', kind: 'service', object: makeService({ id: 'web', spec: { name: 'web' } }) },
    ...nodes.map((object) => ({ action: 'create', kind: 'node', object }) as const),
    { action: 'create', kind: 'task', object: task },
  ]);
  const calls: { node: string; signal: AbortSignal }[] = [];
  const callNode = (async (node: string, _name: string, _request: object, { signal, download }: NodeCallOptions) => {
    calls.push({ node, signal });
    const answer = answers[node];
    if (!Array.isArray(answer)) await sleep(clock, 1e9, signal);
    else for (const response of answer) await download?.(encodeSearchFrame(response));
    signal.throwIfAborted();
    return {};
  }) as CallNode;
  const logReader: TaskLogReader = { read: () => assert.fail('a search reads no engine') };
  const logs = new LogBroker({ store, clock, logReader, callNode });
  const search = async (some: Partial<SearchLogsRequest> = {}) => {
    const got: SearchLogsResponse[] = [];
    const request = { scope: null, filter: ALL, newest_first: false, limit: 0, spans: 0, task_limit: 0, ...some };
    const sink = { write: (response: SearchLogsResponse) => got.push(response) > 0, onDrain: () => undefined };
    await logs.search(request, sink, new AbortController().signal);
    return {
      lines: got.flatMap(({ lines }) => lines.map(({ data }) => String(data))).join(' '),
      missing: got.flatMap(({ missing }) => missing.map(({ message }) => message)).join('\n'),
      gaps: got.flatMap(({ gaps }) => gaps.map(({ cause }) => cause)),
      counts: got.findLast(({ counts }) => counts.length > 0)?.counts,
    };
  };
  const goDown = (id: string) =>
    store.update((view) => {
      const object = makeNode({ ...must(view.nodes.get(id), id), status: { state: 'down' } });
      return [{ action: 'update', kind: 'node', object }];
    });
  const purge = (name: string) =>
    purgeLogs({ store, clock, callNode }, { service_names: [name] }, new AbortController().signal);
  return { clock, calls, search, goDown, purge };
}

test('search: the answers of all nodes are merged by time, in both directions and up to the limits', async () => {
  const forward = await world({ h1: [said('a', 1, 4), said('a', 5)], h2: [said('b', 2), said('b', 3, 6)], h3: [] });
  assert.equal((await forward.search()).lines, 'a1 b2 b3 a4 a5 b6');
  const { search, calls } = await world({ h1: [said('a', 5, 4), said('a', 1)], h2: [said('b', 6, 3), said('b', 2)] });
  assert.equal((await search({ newest_first: true, task_limit: 2 })).lines, 'b6 a5 a4 b3');
  assert.equal((await search({ newest_first: true, limit: 2 })).lines, 'b6 a5');
  assert.deepEqual(
    calls.filter(({ signal }) => !signal.aborted),
    [],
  );
});

test('search: the counts of the nodes are added, and later ones replace earlier ones', async () => {
  const { search } = await world({ h1: [{ counts: [1, 0] }, { counts: [2, 1] }], h2: [{ counts: [0, 5] }] });
  assert.deepEqual((await search({ spans: 2, filter: { ...ALL, since: at(0), until: at(8) } })).counts, [2, 6]);
});

test('search: a node that is down, goes down or hangs is named, and the others count', async () => {
  const { clock, search, goDown } = await world({ h1: [said('a', 1)], h2: 'hangs', h3: 'hangs', h4: 'hangs' });
  await goDown('h2');
  const searching = search();
  await clock.advance(1);
  await goDown('h3');
  await clock.advance(limits.log_search_wait_ms);
  const { lines, missing } = await searching;
  assert.equal(lines, 'a1');
  assert.match(missing, /^.*h2.*it is down.*\n.*h3.*it is down.*\n.*h4.*nothing more for 10 minutes.*$/);
});

test('search: a node cannot answer with a task of another node, or with lines that it has not named', async () => {
  const { search } = await world({ h1: [], h2: [said('e', 1)], h3: [{ ...said('b', 2), origins: [] }] });
  const { lines, missing } = await search();
  assert.equal(lines, '');
  assert.match(missing, /h2.*must be a task of this node/);
  assert.match(missing, /h3.*must be a task that the node has named/);
});

test('search: a wrong pattern reaches no node', async () => {
  const { search, calls } = await world({ h1: [] });
  await assert.rejects(search({ filter: { ...ALL, pattern: '(' } }), { code: 'LOG_PATTERN_INVALID' });
  assert.deepEqual(calls, []);
});

test('purge: it names the nodes that have not confirmed it, and hides what any node still sends', async () => {
  const answers: Answers = { h1: [said('a', 1, 5)], h2: [said('x', 0, 3)], h3: 'hangs' };
  const { clock, search, purge, goDown } = await world(answers);
  await clock.advance(3_000);
  const purging = purge('web');
  await clock.advance(limits.log_purge_wait_ms);
  assert.deepEqual(
    (await purging).pending.map(({ node_id }) => node_id),
    ['h3'],
  );
  await goDown('h3');
  const { lines, gaps } = await search();
  assert.deepEqual([lines, gaps], ['x3 a5', ['purged']]);
  await assert.rejects(purge(''), { code: 'INVALID_FIELD' });
});
