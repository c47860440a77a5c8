// Tier: promises
// Software: current
// Promise: You see what happened
// Failure: a new version crashes
/** Runs the tour of docs/guides/monitoring.md as it is printed. Only the address of ntfy is the lab's. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { until } from '../../lab/run.js';
import { startNtfy } from '../../receivers/ntfy.js';
import { available } from '../available.js';
import { Cluster } from '../cluster.js';
import { printedIn } from '../printed.js';

test('monitoring: the guide leads from a broken version to one message, the timeline and the all-clear', async (t) => {
  const cluster = await Cluster.up(t, 1);
  const ntfy = await available(t, startNtfy(cluster.lab, 'h1'));
  if (!ntfy) return;
  const printed = (mark: string): string => printedIn('monitoring.md', mark);
  const type = (block: string): Promise<string> => {
    const commands = block.replace(/https:\/\/\S+/, must(ntfy.args[0], 'the URL of ntfy'));
    return cluster.lab.must('h1', ['env', 'SWARM_AUTHOR=ana', 'bash', '-ec', `exec 2>&1\n${commands}`]);
  };
  const message = async (at: number): Promise<string> => {
    await until(`message ${at} arrives`, async () => (await ntfy.messages()).length > at, { everyMs: 500 });
    const { title, text } = must((await ntfy.messages())[at], 'the message');
    return `${title}\n${text}`;
  };

  await type(printed('## A first tour'));
  assert.match(await message(0), /Test message/);

  assert.match(await type(printed('ends at once:')), /demo[^]*What to do[^]*^exit code 1$/m);
  assert.match(await message(1), /demo[^]*before, ana changed/);

  let seen = '';
  await until(
    'the history has the lines of the task, and a first minute',
    async () => {
      seen = await type(printed('**See what happened:**'));
      return /no database/.test(seen) && /^h1 .*\d/m.test(seen);
    },
    { everyMs: 2_000 },
  );
  assert.match(seen, /ana updated .*demo[^]*CODE: 0 -> 3/);

  assert.match(await type(printed('wait for the all-clear:')), /All is well/);
  assert.match(await message(2), /^Over/);
  await type(printed('Then end the tour:'));
  assert.equal((await ntfy.messages()).length, 3);
});
