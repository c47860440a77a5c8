import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import test from 'node:test';
import { nextTurn, SystemClock } from '../../lib/clock.js';
import { interruptGroup } from './interrupt.js';

const skip = process.platform !== 'linux' && 'it needs /proc';
const HANGS = `sh -c 'echo >&2; exec sleep 1000'`;

/** Returns how the shell has ended, once all processes have closed their output. */
async function interrupted(script: string, signal: 'SIGTERM' | 'SIGKILL', nextRound = 'at its end') {
  const shell = spawn('sh', ['-c', script], { detached: true });
  const closed = once(shell, 'close');
  shell.stdout.resume();
  await once(shell.stderr, 'data');
  const clock = new SystemClock();
  clock.after = (_, next) => {
    void (nextRound === 'at once' ? nextTurn() : closed).then(next);
    return () => undefined;
  };
  await interruptGroup(clock, shell.pid!, signal);
  await closed;
  return shell.exitCode ?? shell.signalCode;
}

/** Only a shell that has reaped its child knows that child's exit code. */
for (const [signal, code] of [
  ['SIGTERM', 143],
  ['SIGKILL', 137],
] as const)
  test(`interrupt: with ${signal}, each shell reaps its child`, { skip }, async () => {
    assert.equal(await interrupted(`out=$(${HANGS}; exit $?); exit $?`, signal), code);
  });

test('interrupt: a shell with a trap runs no further command', { skip }, async () => {
  assert.equal(await interrupted(`trap 'exit 1' TERM; out=$(${HANGS}; :); exit 0`, 'SIGTERM'), 1);
});

test('interrupt: a loop ends too', { skip }, async () => {
  assert.equal(await interrupted(`while :; do ${HANGS}; done`, 'SIGKILL', 'at once'), 'SIGKILL');
});
