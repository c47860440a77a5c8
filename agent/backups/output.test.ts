import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ResticErrorCollector,
  createProgressReader,
  isSupportedResticVersion,
  parseResticLine,
  withoutTimes,
} from './output.js';

const ADDRESS = 's3:https://h1/b/c1/db';
const PATIENCE = 120_000;

const fatal = (message: string): string => JSON.stringify({ message_type: 'exit_error', code: 1, message });
const ofFile = (message: string): string => JSON.stringify({ message_type: 'error', error: { message } });
const retry = (request: string, reason: string): string => `${request} returned error, retrying after 1.4s: ${reason}`;

function after(lines: readonly string[], command = 'backup'): ResticErrorCollector {
  const complaints = new ResticErrorCollector(command, ADDRESS);
  for (const line of lines) complaints.handleLine(line, 0, PATIENCE);
  return complaints;
}

test('progress is read from status lines, in which zeros are missing', () => {
  const of = (line: string) => createProgressReader('restore')(parseResticLine(line));
  assert.deepEqual(of('{"message_type":"status","total_bytes":9,"bytes_done":4}'), { bytes: 4, totalBytes: 9 });
  assert.deepEqual(of('{"message_type":"status","bytes_restored":3}'), { bytes: 3, totalBytes: 0 });
  for (const line of ['{"message_type":"new"}', '{broken', 'text', '']) assert.equal(of(line), undefined);
});

test('the total of a backup is unknown until restic has counted all files', () => {
  const read = createProgressReader('backup');
  const lines = [{ total_bytes: 5 }, { total_bytes: 90, seconds_remaining: 7 }, { total_bytes: 90 }];
  const totals = lines.map((line) => read({ message_type: 'status', bytes_done: 4, ...line })?.totalBytes);
  assert.deepEqual(totals, [0, 90, 90]);
});

test('the passing of time is no progress', () => {
  const status = (seconds: number, bytes: number): string =>
    withoutTimes(
      `{"message_type":"status","seconds_elapsed":${seconds},"seconds_remaining":${seconds},"bytes_done":${bytes}}`,
    );
  assert.equal(status(1, 5), status(2, 5));
  assert.notEqual(status(1, 5), status(1, 6));
  assert.equal(withoutTimes('[0:05] 3 / 30 files deleted'), withoutTimes('[1:00:06] 3 / 30 files deleted'));
});

test('restic must be 0.18 or newer', () => {
  const versions = [
    'restic 0.9.6',
    'restic 0.17.3',
    'sh: not found',
    'restic 0.18.0 compiled with go1.24',
    'restic 1.0.0',
  ];
  assert.deepEqual(versions.map(isSupportedResticVersion), [false, false, false, true, true]);
});

test('each exit code has its error', () => {
  assert.deepEqual(
    [1, 2, 3, 10, 11, 12, 137].map((code) => after([]).createExitError(code).code),
    [
      'RESTIC_FAILED',
      'RESTIC_FAILED',
      'BACKUP_UNREADABLE',
      'REPOSITORY_MISSING',
      'REPOSITORY_LOCKED',
      'REPOSITORY_PASSWORD',
      'RESTIC_KILLED',
    ],
  );
});

test('a failure quotes the line with its cause, and not what follows from it', () => {
  const closed = fatal('Fatal: unable to start the sftp session, error: server unexpectedly closed connection');
  const causes = {
    'ssh: connect to host h1 port 22: Connection refused': 'TARGET_UNREACHABLE',
    'ssh: Could not resolve hostname h1: Name does not resolve': 'TARGET_UNREACHABLE',
    'Timeout, server h1 not responding.': 'TARGET_SILENT',
    'me@h1: Permission denied (publickey).': 'TARGET_DENIED',
    'Host key verification failed.': 'TARGET_UNTRUSTED',
  };
  for (const [line, code] of Object.entries(causes)) {
    const failure = after([closed, `${line}\r`]).createExitError(1);
    assert.equal(failure.code, code);
    assert.ok(failure.message.includes(line.slice(0, -1)) && failure.message.includes(ADDRESS), failure.message);
  }
});

test("a server's banner and ssh's advice are no complaints", () => {
  const lines = ['subprocess ssh: Access without a permit is forbidden', '** WARNING: the key exchange is old\r'];
  assert.equal(after(lines, 'forget').detail, '');
  assert.equal(
    after([...lines, fatal('Fatal: repository contains errors')], 'check').createExitError(1).code,
    'RESTIC_FAILED',
  );
});

test('the address does not pass for a cause', () => {
  const address = 'sftp:me@h1:/forbidden/timeout';
  const complaints = new ResticErrorCollector('init', address);
  complaints.handleLine(
    fatal(`Fatal: create repository at ${address} failed: config file already exists`),
    0,
    PATIENCE,
  );
  assert.equal(complaints.createExitError(1).code, 'RESTIC_FAILED');
});

test('an unknown failure comes without its stack trace', () => {
  const failure = after([fatal('odd\ngithub.com/restic/restic/internal/x.go:12')]).createExitError(1);
  assert.equal(failure.message, `restic backup failed with ${ADDRESS}: odd`);
});

test('a full disk of the node is not taken for a full target', () => {
  const lines = [ofFile('write /restored/data/a: no space left on device'), fatal('Fatal: There were 1 errors')];
  const failure = after(lines, 'restore').createExitError(1);
  assert.equal(failure.code, 'RESTIC_FAILED');
  assert.match(failure.message, /no space left on device/);
  const ownFile = fatal('Fatal: unable to save snapshot: write /tmp/restic-temp-pack-1: no space left on device');
  assert.equal(after([ownFile]).createExitError(1).code, 'RESTIC_FAILED');
});

test('files that have vanished are told from those that cannot be read', () => {
  const vanished = ofFile('open /data/a: no such file or directory');
  const many = Array.from({ length: 100 }, (_, index) => ofFile(`open /data/${index}: no such file or directory`));
  assert.equal(after([vanished]).hasOnlyVanishedFiles, true);
  assert.equal(after([...many, ofFile('read /data/b: input/output error')]).hasOnlyVanishedFiles, false);
  assert.equal(after([]).hasOnlyVanishedFiles, false);
});

test('a request that another attempt does not cure ends the command at once', () => {
  const codeOf = (reason: string) => after([]).handleLine(retry('Save(<data/1>)', reason), 0, PATIENCE)?.code;
  assert.equal(
    codeOf('client.PutObject: Storage backend has reached its minimum free drive threshold.'),
    'TARGET_FULL',
  );
  assert.equal(
    codeOf('The request signature we calculated does not match the signature you provided.'),
    'TARGET_DENIED',
  );
  assert.equal(codeOf('tls: failed to verify certificate: x509: unknown authority'), 'TARGET_UNTRUSTED');
  assert.equal(codeOf('dial tcp 10.77.0.1:9000: connect: connection refused'), undefined);
});

test('other requests may fail for a time, which begins again after a success', () => {
  const complaints = after([]);
  const failsAt = (now: number) =>
    complaints.handleLine(retry('Save(<data/1>)', 'Internal Error'), now, PATIENCE)?.code;
  assert.deepEqual([failsAt(0), failsAt(PATIENCE - 1)], [undefined, undefined]);
  complaints.handleLine('Save(<data/1>) operation successful after 2 retries', PATIENCE, PATIENCE);
  assert.equal(complaints.createStallError(PATIENCE).code, 'TARGET_SILENT');
  assert.deepEqual([failsAt(PATIENCE), failsAt(2 * PATIENCE)], [undefined, 'TARGET_NOT_STORING']);
  assert.equal(complaints.createStallError(PATIENCE).code, 'TARGET_NOT_STORING');
});

test('a target that has never answered is given up sooner', () => {
  const line = retry('Stat(<config/>)', 'dial tcp 10.77.0.1:9000: connect: connection refused');
  assert.equal(after([line]).handleLine(line, 10_000, PATIENCE)?.code, 'TARGET_UNREACHABLE');
});
