import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { createLog } from '../../lib/log.js';
import { REQUESTS_SOCKET } from './paths.js';
import { parseRequestReport } from './request-line.js';
import { RequestLogListener } from './request-log.js';
import { changesOf, recordsOf, service } from './testing/records.js';

const NOON = Date.UTC(2026, 0, 1, 12);
const hex = (text: string): string => Buffer.from(text, 'latin1').toString('hex');

function report(path: string, { id = 'web', at = NOON, end = '200 512 7 -- t1:10.0.0.1:80:http' } = {}): string {
  return `request ${id} ${at} 2001:db8::1 ${hex('GET')} ${hex('a.test')} ${hex(path)} ${end}`;
}

test('request lines: they are printable ASCII, without a query or the parameters of a path', () => {
  const textOf = (...given: Parameters<typeof report>): string | undefined =>
    parseRequestReport(report(...given))?.text;
  assert.equal(textOf('/a'), '2001:db8::1 GET a.test/a 200 512B 7ms task=t1');
  assert.match(textOf('/a b\n\x1b[2J\x9b') ?? '', / a\.test\/a%20b%0A%1B\[2J%9B 200 /);
  assert.match(textOf('/a;id=1;b=2/c#token=3') ?? '', / a\.test\/a;\.\.\.\/c 200 /);
  assert.equal(textOf('/', { end: '-1 0 -1 CR <NOSRV>' }), '2001:db8::1 GET a.test/ - 0B 0ms (the visitor left)');
  assert.equal(parseRequestReport('Proxy http stopped (cumulated conns: FE: 1, BE: 0).'), undefined);
});

test('request log: it listens only while a route logs, and passes whole lines on with rising times', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'requests-'));
  const [path, stop] = [join(folder, REQUESTS_SOCKET), new AbortController()];
  t.after(() => {
    stop.abort();
    rmSync(folder, { recursive: true });
  });
  const records = recordsOf({ update_routes: [service('web', 'a.test:80')] });
  const [kept, news] = [[] as string[], new EventTarget()];
  const requestLog = new RequestLogListener({
    records,
    folder: { getPath: (file) => join(folder, file) },
    onRequests: ({ stack }, lines) => {
      for (const { timestamp, data } of lines)
        kept.push(`${stack} ${timestamp} ${data.toString().split(' ')[2] ?? ''}`);
      news.dispatchEvent(new Event('lines'));
    },
    signal: stop.signal,
    log: createLog('silent'),
  });
  await requestLog.reconcile();
  assert.ok(!existsSync(path));

  const update_routes = [{ ...service('web', 'a.test:80,log=true'), stack: 'shop' }];
  records.apply(changesOf({ update_routes }), 'full');
  await requestLog.reconcile();
  const worker = connect(path).resume();
  const text = [report('/1'), report('/2', { at: NOON - 1 }), report('/3', { id: 'gone' }), report('/4'), ''].join(
    '\n',
  );
  for (const part of [text.slice(0, -20), text.slice(-20)]) {
    worker.write(part);
    await once(news, 'lines');
  }
  assert.deepEqual(kept, [
    'shop 2026-01-01T12:00:00.000000000Z a.test/1',
    'shop 2026-01-01T12:00:00.000000001Z a.test/2',
    'shop 2026-01-01T12:00:00.000000002Z a.test/4',
  ]);

  records.apply(changesOf({}), 'full');
  await Promise.all([requestLog.reconcile(), once(worker, 'close')]);
  assert.ok(!existsSync(path));
});
