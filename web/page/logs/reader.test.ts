import assert from 'node:assert/strict';
import test from 'node:test';
import type {
  LogFollowRequest,
  LogPage,
  LogPageRequest,
  LogChunk,
  LogQuery,
  LogEntryPosition,
} from '../../protocol/logs.js';
import { LINES_MAX } from './lines.js';
import { LogViewReader } from './reader.js';

const at = (number: number): LogEntryPosition => `2026-01-01T00:00:00.${String(number).padStart(9, '0')}Z`;

/** The lines from `first` up to `end`. */
const part = (first: number, end: number): LogChunk => ({
  entries: Array.from({ length: end - first }, (_, index) => ({
    is: 'stdout',
    at: at(first + index),
    task: 't',
    text: String(first + index),
  })),
  tasks: [{ id: 't', name: 'web.1', node: 'h1' }],
});

const source = { kind: 'service', name: 'web' } as const;
const QUERY: LogQuery = { source, of: 'output', pattern: '', ignoresCase: true, since: '', until: '' };

function started(from: LogEntryPosition | null, query = QUERY) {
  const server: {
    page?: { request: LogPageRequest; send: (page: LogPage) => void };
    follow?: { request: () => LogFollowRequest; send: (part: LogChunk) => void } | undefined;
  } = {};
  const reader = new LogViewReader(
    {
      page: (request, handlers) => {
        server.page = { request, send: (page) => handlers.onItem(page) };
        return () => undefined;
      },
      follow: (request, handlers) => {
        server.follow = { request, send: (item) => handlers.onItem(item) };
        return () => (server.follow = undefined);
      },
    },
    query,
  );
  reader.start(from);
  const subject = { title: 'web', service: 'web', stack: '', isRemoved: false, requests: 'none', command: '' } as const;
  const answer = (lines: LogChunk, edge: LogEntryPosition | null): void =>
    server.page?.send({ ...lines, edge, subject });
  const range = (): unknown => [reader.lines.all[0]?.text, reader.lines.all.at(-1)?.text, reader.lines.all.length];
  return { reader, server, answer, range, isFollowing: () => server.follow !== undefined };
}

test('log reader: it follows from the last line that it has, and takes no line twice', () => {
  const { server, answer, range } = started(null);
  answer({ ...part(10, 20), searchedAt: 7 }, at(10));
  server.follow?.send(part(5, 25));
  assert.deepEqual(range(), ['10', '24', 15]);
  assert.deepEqual(server.follow?.request(), {
    query: QUERY,
    searchedAt: 7,
    from: at(10),
    known: [{ task: 't', at: at(24) }],
  });
});

test('log reader: at a moment it reads both sides, and follows once it has reached the present', () => {
  const { reader, server, answer, range, isFollowing } = started(at(50));
  answer(part(40, 50), null);
  assert.equal(reader.subject.peek(), undefined);
  answer(part(50, 60), at(60));
  assert.deepEqual([reader.subject.value?.title, reader.isPaused.value, isFollowing()], ['web', true, false]);
  reader.load('later');
  assert.equal(server.page?.request.from, at(60));
  answer(part(60, 65), null);
  assert.deepEqual([range(), isFollowing()], [['40', '64', 25], true]);
});

test('log reader: when it is full, the oldest lines go, but not while the user reads them', () => {
  const { reader, server, answer, range, isFollowing } = started(null);
  answer(part(10, 20), at(10));
  reader.load('earlier');
  reader.resume();
  server.follow?.send(part(20, LINES_MAX + 100));
  answer(part(0, 10), null); // too late: it would leave a hole
  assert.deepEqual([range(), reader.lines.start], [['100', String(LINES_MAX + 99), LINES_MAX], at(100)]);

  reader.pause();
  server.follow?.send(part(LINES_MAX + 100, LINES_MAX + 110));
  assert.deepEqual(range(), ['100', String(LINES_MAX + 99), LINES_MAX]);
  assert.deepEqual([reader.lines.end, isFollowing()], [at(LINES_MAX + 100), false]);
});

test('log reader: a range with an end is not followed', () => {
  const { answer, isFollowing } = started(null, { ...QUERY, until: at(20) });
  answer(part(10, 20), null);
  assert.equal(isFollowing(), false);
});

test('log reader: a node that a page has lacked stays named, whatever comes later', () => {
  const { reader, server, answer } = started(null);
  answer({ ...part(10, 20), notices: ['h2 is down'] }, at(10));
  server.follow?.send({ ...part(20, 21), notices: ['h2 is down', 'h3 is down'] });
  assert.deepEqual(reader.notices.value, ['h2 is down', 'h3 is down']);
  server.follow?.send({ ...part(21, 22), notices: [] });
  reader.load('earlier');
  answer({ ...part(0, 10), notices: [] }, null);
  assert.deepEqual(reader.notices.value, ['h2 is down']);
});
