import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { limits } from '../../lib/limits.js';
import { buildStandaloneProblem } from '../../model/health/standalone-problem.js';
import type { Io } from '../app.js';
import { renderUnitFile } from '../system-service.js';
import { FakeSwarm } from '../testing/fake-swarm.js';

const TIME = '2026-01-01T12:00:00Z';
const logged = (...all: string[]): string =>
  all.map((msg) => `${JSON.stringify({ level: 30, time: TIME, msg })}\n`).join('');

async function start(t: TestContext) {
  const problem = {
    labels: { service: 'web' },
    text: 'web runs 0 of 1 task: failed to mount hunter2',
    detail: 'hunter2',
  };
  const fake = await FakeSwarm.start({
    GetHealth: () => ({
      time: TIME,
      troubles: [{ ...buildStandaloneProblem('no_task', 'web is down', 'Look'), problems: [problem] }],
      under_way: ['web: hunter2'],
      silences: [{ until: TIME, comment: 'hunter2' }],
    }),
  });
  t.after(() => fake.stop());
  fake.nodes.clear(); // so that no address is probed
  const log = join(fake.dir, 'swarmd.log');
  writeFileSync(log, logged('the last line'));
  const report = async (io: Partial<Io> = {}, ...flags: string[]): Promise<string> => {
    const { code, out, err } = await fake.swarm(['report', '--state-dir', fake.dir, ...flags], io);
    assert.equal(code, 0, err);
    assert.doesNotMatch(out + err, /hunter2/);
    assert.match(out, /swarm 1\.2\.3.*contains host names, IP addresses/s);
    return out;
  };
  return { fake, log, report };
}

test('report: has the status without what it quotes', async (t) => {
  const { report } = await start(t);
  assert.match(await report(), /Server Version: 1\.2\.4.*0 of 1 task: \(hidden\) \[failed to mount\].*Silenced/s);
});

test('report: a section that fails says why, and the others follow', async (t) => {
  const { report } = await start(t);
  const out = await report({ checkHost: () => Promise.reject(new Error('no tcp://a:hunter2@engine')) });
  assert.match(out, /Not available: no tcp:\/\/\(hidden\)@engine.*the last line/s);
});

test('report: has the log of a daemon that is down, or hangs', async (t) => {
  const { fake, report } = await start(t);
  const expected = /== Daemon ==\nNot available.*the last line/s;
  assert.match(await report({ env: { SWARM_HOST: `${fake.host}.gone` } }), expected);
  fake.onRequest = () => new Promise(() => undefined);
  assert.match(await report({ timeouts: { responseMs: 20 } }), expected);
});

test('report: says what is wrong with the address', async (t) => {
  const { report } = await start(t);
  assert.match(await report({ env: { SWARM_HOST: 'tcp://127.0.0.1:1' } }), /Not available: .*or use ssh/);
  assert.match(await report({ env: { SWARM_HOST: 'ftp://a:hunter2@127.0.0.1' } }), /Not available: .*SWARM_HOST/);
});

test('report: --tail reaches into the end of the previous file', async (t) => {
  const { fake, log, report } = await start(t);
  writeFileSync(`${log}.1`, logged('x'.repeat(limits.report_log_bytes_max), 'one', 'two'));
  assert.match(await report({}, '--tail', '2'), /log:\n\S+ info two\n\S+ info the last line\n\n/);
  assert.match(await report(), /log:\n\S+ info one\n/);
  for (const wrong of ['0', 'all', '1001'])
    assert.match((await fake.swarm(['report', '--tail', wrong])).err, /from 1 to 1000/);
});

test('report: reads the journal of the unit at the socket, or says where it has looked', async (t) => {
  const { fake } = await start(t);
  const command = ['swarmd', '--state-dir', join(fake.dir, 'other'), '--host', fake.host];
  writeFileSync(join(fake.dir, 'swarmd-other.service'), renderUnitFile(command));
  const withJournal = async (output: string): Promise<string> => {
    const runHelper = () => Promise.resolve({ code: 0, output });
    return (await fake.swarm(['report'], { unitFolder: fake.dir, runHelper })).out;
  };
  assert.match(await withJournal(logged('one')), /From journalctl --unit \S+-other'?:\n\S+ info one\n/);
  assert.match(await withJournal(''), /Nothing from journalctl.*\nNothing from .*ENOENT.*\nRun this command as root/);
});
