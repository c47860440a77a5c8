import assert from 'node:assert/strict';
import test from 'node:test';
import { errorTable } from '../../lib/errors/table.js';
import { createLog, type Log } from '../../lib/log.js';
import { assertEvery } from '../../lib/testing/every.js';
import { redactLogLine } from './log-line.js';
import { redactErrorText, withoutCredentials } from './redact.js';

/** Returns what a report shows of a line of the real logger, after its time. */
function reported(write: (log: Log) => void): string {
  let line = '';
  write(createLog('info', { write: (text) => (line = text) }));
  return redactLogLine(line).replace(/^\S+Z /, '');
}

test('report: an error keeps its row and its causes', () => {
  assert.equal(
    redactErrorText('cannot reach the container engine at hunter2: connect ECONNREFUSED hunter2'),
    'cannot reach the container engine at {addr}: {detail} [ECONNREFUSED]',
  );
  assert.equal(redactErrorText('exec: "hunter2": executable file not found'), '(hidden) [executable file not found]');
  assert.equal(redactErrorText('exit code 3'), 'exit code 3');
  assert.equal(redactErrorText('exit code 123456'), '(hidden)');
});

test('report: no error of the table shows a parameter', () => {
  const gists = Object.values(errorTable).map(({ message }) =>
    redactErrorText(message.replace(/\{\w+\}/g, 'a\nhunter2')),
  );
  assertEvery(gists, (gist) => !gist.includes('hunter2'));
});

test('report: credentials are hidden by their form, and addresses of daemons are not', () => {
  for (const [text, expected = text] of [
    ['SWMTKN-1-a-b, SWMKEY-1-a+/b, SWMCRT-1-a_b', 'SWMTKN-1-(hidden), SWMKEY-1-(hidden), SWMCRT-1-(hidden)'],
    ['at "ntfy+https://example.com/topic": no', 'at "ntfy+https://(hidden)": no'],
    ['postgres://ana:a"b@db/shop', 'postgres://(hidden)'],
    ['tcp://ana:a@b/c@h1:2376', 'tcp://(hidden)@h1:2376'],
    ['a -----BEGIN PRIVATE KEY-----\nabc\n-----END PRIVATE KEY----- b', 'a (hidden) b'],
    ['DB_PASSWORD=abc b', 'DB_PASSWORD=(hidden) b'],
    ['ssh://root@h1:22 unix:///run/swarm/swarm.sock 10.0.0.1:2377'],
  ] as [string, string?][])
    assert.equal(withoutCredentials(text), expected);
});

test('report: a line of the log keeps only numbers and listed fields', () => {
  const fields = { task: 't1', bytes: 5, command: 'hunter2', nodes: ['n1', { a: 'hunter2' }], reason: 'hunter2' };
  assert.equal(
    reported((log) => log.warn(fields, 'it fails')),
    'warn it fails task=t1 bytes=5 command=(hidden) nodes=[n1,{a=(hidden)}] reason="(hidden)"',
  );
  assert.equal(
    reported((log) => log.info({ code: 'USAGE' }, 'hunter2')),
    'info (hidden) code=USAGE',
  );
});

test('report: a crash keeps its kind and our own frames', () => {
  const err = Object.assign(new TypeError('hunter2 is not a function'), { input: 'hunter2' });
  err.stack = `hunter2\n    at hunter2 (/app/a.js:1:1)\n    at async Agent.run (file:///opt/dist/bundle/node/main.js:7:9)`;
  assert.equal(
    reported((log) => log.fatal({ err }, 'swarmd ends')),
    'fatal swarmd ends err="TypeError (hidden) [is not a function] at Agent.run (node/main.js:7:9)"',
  );
});

test('report: lines that are cut, or of other programs, keep only causes', () => {
  for (const line of ['{"level":30,"command":"hunter2', '{"msg":"hunter2"}', 'hunter2', 'null'])
    assert.equal(redactLogLine(line), '(hidden)');
  assert.equal(
    redactLogLine('swarmd: cannot listen on a: EADDRINUSE'),
    'cannot listen on {addr}: {detail} [EADDRINUSE]',
  );
  assert.equal(
    redactLogLine('swarmd.service: Main process exited, code=killed, status=9/KILL'),
    '(hidden) [Main process exited, code=killed, status=9]',
  );
});
