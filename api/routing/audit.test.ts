import assert from 'node:assert/strict';
import test from 'node:test';
import { silentLog } from '../../lib/log.js';
import type { EventFeed } from '../events.js';
import { Auditor } from './audit.js';
import type { AccessedObject, ApiRequest } from './destination.js';

test("audit: the daemon's log names the program of an exec, and only the event has its arguments", () => {
  const [logged, events]: [unknown[], unknown[]] = [[], []];
  const feed = { publishAuditEvent: (event: unknown) => events.push(event) } as unknown as EventFeed;
  const auditor = new Auditor(feed, { ...silentLog, info: (fields: unknown) => void logged.push(fields) });
  const request = { request: { headers: {} }, call: { caller: { kind: 'local' } } } as ApiRequest;
  const accessed = { kind: 'container', call: { action: 'exec' }, container: { task: 'db.1', node: 'h1', id: 'c' } };
  auditor.record(request, accessed as AccessedObject, 'client -x hunter2');
  assert.deepEqual(logged, [
    { user: 'local', task: 'db.1', node: 'h1', program: 'client', action: 'exec', container: 'c' },
  ]);
  assert.match(JSON.stringify(events), /client -x hunter2/);
});
