import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import { setOwnOomScore } from '../../lib/oom-score.js';
import { withSafeMount } from './safe-mount.js';
import { runTool, streamTool } from './tools.js';

const FILE = '/proc/self/oom_score_adj';
const skip = (process.getuid?.() !== 0 || Number(readFileSync(FILE, 'utf8')) !== 0) && 'needs root and a score of 0';

test('tools: run in a safe mount with the ordinary OOM score, if the daemon has another', { skip }, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'swarm-test-'));
  t.after(() => rmSync(folder, { recursive: true }));
  t.after(() => setOwnOomScore(0));
  setOwnOomScore(100);
  const output = await withSafeMount({ name: 'data', folder }, (cwd) =>
    text(streamTool(['cat', '-', FILE], { cwd, isLive: false, signal: t.signal })),
  );
  assert.equal(output, '0\n');
});

/** Runs a program that prints the lines to its standard error, and then ends with the command `end`. */
const runPrinting = (lines: string[], end: string, isLive = false): Promise<void> =>
  runTool(['sh', '-c', `printf '%s\\n' "$@" >&2; ${end}`, 'sh', ...lines], {
    cwd: '/',
    isLive,
    signal: new AbortController().signal,
  });

const LINKER_WARNING = "ERROR: ld.so: object 'a.so' from /etc/ld.so.preload cannot be preloaded: ignored.";
const VANISHED = 'tar: ./a: Cannot stat: No such file or directory';

test('tools: a warning fails no program that exits with 0', async () => {
  await runPrinting([LINKER_WARNING, 'tar: ./a: implausibly old time stamp 1901-12-13 20:45:52'], 'exit 0');
});

test('tools: an attribute that tar has lost is a failure, although tar exits with 0', async () => {
  for (const line of [
    "tar: setxattrat: Cannot set 'user.a' extended attribute for file './a': No space left on device",
    "tar: acl_set_file_at: Cannot set POSIX ACLs for file './a': No space left on device",
    'tar: ./a: Warning: Cannot lgetxattrat: Input/output error',
    'tar: POSIX ACL support is not available',
  ])
    await assert.rejects(runPrinting([line], 'exit 0'), { message: `cannot update the private copy: ${line}` });
});

test('tools: another exit code is accepted only while the writers run, and if changed files explain it', async () => {
  await runPrinting([LINKER_WARNING, VANISHED], 'exit 2', true);
  await assert.rejects(runPrinting([LINKER_WARNING, VANISHED], 'exit 2'), /copy: tar: .\/a: Cannot stat/);
  const readError = 'tar: ./b: Read error at byte 0, while reading 512 bytes: Input/output error';
  await assert.rejects(runPrinting([VANISHED, readError], 'exit 2', true), /Read error/);
  await assert.rejects(runPrinting([VANISHED], 'kill -KILL $$', true), /sh has ended with SIGKILL/);
  await assert.rejects(runPrinting(["env: 'tar': No such file or directory"], 'exit 127', true), /with 127: env/);
});
