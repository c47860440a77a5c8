import assert from 'node:assert/strict';
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { must } from '../../lib/assert.js';
import { SimClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import type { RunProgram } from '../../lib/systemd.js';
import { DockerEngine } from './docker.js';
import { findRefusalReason, SystemdEngineUnit } from './systemd-unit.js';
import type { EngineStop } from './unit.js';

const RUNS = { ActiveState: 'active', Job: '', InactiveEnterTimestampMonotonic: '0' };
const STOPPED = { ActiveState: 'inactive', Job: '', InactiveEnterTimestampMonotonic: '5000' };
const refused = { code: 'ENGINE_UNREACHABLE' };

/** A systemd that answers as the test says, and runs the lock's real command. */
function systemd(t: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'unit-'));
  const clock = new SimClock();
  const host = { service: RUNS, state: 'running', answers: true, runsServices: true, questions: 0 };
  let child: ChildProcess | undefined;
  t.after(() => {
    child?.kill('SIGKILL');
    rmSync(folder, { recursive: true });
  });
  const startService = async (args: readonly string[]): Promise<void> => {
    const socket = connect(must(/StandardInput=file:(\S+)/.exec(args.join(' '))?.[1], 'its socket'));
    await once(socket, 'connect');
    child = spawn('/bin/sh', args.slice(-2), { stdio: [socket, socket, 'inherit'] });
    socket.destroy();
  };
  const run: RunProgram = async (program, args) => {
    if (!host.answers || (program === 'systemd-run' && !host.runsServices)) return { code: 1, output: 'Access denied' };
    if (program === 'systemd-run') await startService(args);
    if (args[0] !== 'show') return { code: 0, output: `${host.state}\n` };
    host.questions++;
    const lines = Object.entries(host.service).map(([name, value]) => `${name}=${value}\n`);
    return { code: 0, output: `${lines.join('')}\nActiveState=active\nJob=\n` };
  };
  const unit = new SystemdEngineUnit({ addr: 'unix:///run/docker.sock', folder, run, clock, log: silentLog });
  return { unit, host, clock, folder, lock: () => must(child, 'the service of the lock') };
}

test('requests are refused while systemd stops the engine, and while they would start it again', () => {
  const listens = { ActiveState: 'active' };
  for (const service of [{ ...RUNS, Job: '71' }, { ActiveState: 'deactivating' }])
    for (const socket of [listens, {}])
      assert.equal(findRefusalReason(service, socket), 'systemd is stopping docker.service');
  for (const service of [STOPPED, { ...STOPPED, ActiveState: 'failed' }]) {
    assert.equal(findRefusalReason(service, listens), 'docker.service is stopped: run "systemctl start docker"');
    assert.equal(
      findRefusalReason(service, { ActiveState: 'inactive' }),
      undefined,
      'an engine may have been started by hand',
    );
  }
  assert.equal(findRefusalReason(RUNS, listens), undefined);
  assert.equal(findRefusalReason({ ...STOPPED, ActiveState: 'activating', Job: '72' }, listens), undefined);
  assert.equal(
    findRefusalReason({ ...RUNS, ActiveState: 'inactive' }, listens),
    undefined,
    'it has not run since the boot',
  );
});

test('the guard asks systemd once for many requests, and lets them pass if it gives no answer', async (t) => {
  const { unit, host, clock } = systemd(t);
  host.service = STOPPED;
  await Promise.all([1, 2, 3].map(() => assert.rejects(unit.guard(), refused)));
  await assert.rejects(unit.guard(), refused);
  assert.equal(host.questions, 1);
  host.answers = false;
  await clock.advance(2_000);
  await unit.guard();
});

test('no call of the engine gets past the guard', async (t) => {
  const { unit, host, clock, folder } = systemd(t);
  host.service = STOPPED;
  const engine = new DockerEngine({ addr: `unix://${folder}/engine.sock`, clock, unit });
  const nothing = (): void => undefined;
  const calls = [
    () => engine.ping(),
    () => engine.inspectContainer('c'),
    () => engine.startContainer('c'),
    () => engine.watchEvents({}, nothing, nothing),
  ];
  for (const call of calls) await assert.rejects(call, /docker\.service is stopped/);
});

for (const [state, withHost] of [
  ['running', false],
  ['stopping', true],
] as const) {
  test(`a stop waits until it is prepared, and requests end before it begins (system ${state})`, async (t) => {
    const { unit, host, clock, folder, lock } = systemd(t);
    let prepared = (): void => undefined;
    let announce: (stop: EngineStop) => void = () => undefined;
    const announced = new Promise<EngineStop>((resolve) => (announce = resolve));
    await unit.delayStop((stop) => {
      announce(stop);
      return new Promise((resolve) => (prepared = resolve));
    });
    assert.deepEqual(readdirSync(folder), []);
    const exited = once(lock(), 'exit');
    Object.assign(host, { state, service: { ...RUNS, Job: '71' } });
    lock().kill('SIGTERM');
    assert.deepEqual(await announced, { withHost });
    await clock.advance(10_000);
    await unit.guard(); // the preparation may need the engine
    assert.equal(lock().exitCode, null);
    prepared();
    assert.deepEqual(await exited, [0, null]);
    await assert.rejects(unit.guard(), refused);
  });
}

test('a lock that is cancelled, or that comes too late for a stop, ends without a preparation', async (t) => {
  const { unit, host, lock } = systemd(t);
  const prepare = (): never => assert.fail('nothing was announced');
  const cancel = await unit.delayStop(prepare);
  cancel();
  assert.deepEqual(await once(lock(), 'exit'), [0, null]);
  await unit.guard();
  host.service = { ...RUNS, ActiveState: 'deactivating' };
  await assert.rejects(unit.delayStop(prepare), refused);
  assert.deepEqual(await once(lock(), 'exit'), [0, null]);
});

test('without a lock the engine is used, and the guard keeps asking systemd', async (t) => {
  const { unit, host, clock, folder } = systemd(t);
  host.runsServices = false;
  await unit.delayStop(() => assert.fail('nothing was announced'));
  assert.deepEqual(readdirSync(folder), []);
  await unit.guard();
  host.service = STOPPED;
  await clock.advance(2_000);
  await assert.rejects(unit.guard(), refused);
});
