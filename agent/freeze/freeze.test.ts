// Tier: rest
/** Freezes real processes, in each version of cgroups that this machine has mounted. */
import assert from 'node:assert/strict';
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import test, { type TestContext } from 'node:test';
import { SystemClock } from '../../lib/clock.js';
import { parseCgroupMounts } from '../usage/cgroups.js';
import { whileFrozen } from './freeze.js';
import { Freezer, type FreezerCgroup } from './freezer.js';

const isRoot = process.getuid?.() === 0;
const mounts = isRoot ? parseCgroupMounts(readFileSync('/proc/self/mountinfo', 'utf8')) : [];
const findMount = (controller: string) => mounts.find(({ controllers }) => controllers.includes(controller))?.folder;
const unitsFolder = findMount('') ?? findMount('name=systemd');
const clock = new SystemClock();

/** Starts a script in a new cgroup. `echo` resolves when it has answered. */
function startWriter(t: TestContext, root: FreezerCgroup, script = 'exec cat') {
  const cgroup = { ...root, folder: mkdtempSync(`${root.folder}/swarm-test-`) };
  const [child, freezer] = [spawn('sh', ['-c', script]), new Freezer(cgroup)];
  writeFileSync(`${cgroup.folder}/cgroup.procs`, String(child.pid));
  t.after(async () => {
    await freezer.release();
    await stop(child);
    rmdirSync(cgroup.folder);
  });
  const echo = async (lines = 1): Promise<void> => {
    child.stdin.write('\n'.repeat(lines));
    for (let left = lines; left > 0;) left -= String(await once(child.stdout, 'data')).length;
  };
  return { cgroup, freezer, echo, pid: String(child.pid) };
}

async function stop(child: ChildProcessWithoutNullStreams): Promise<void> {
  if (child.kill('SIGKILL')) await once(child, 'exit');
}

/** Starts a process that stands for swarmd, and resolves when it has frozen the cgroup. It never thaws by itself. */
async function startDaemon(t: TestContext, cgroup: FreezerCgroup, limit: number, unit?: string) {
  const script = `
    const { whileFrozen } = await import('${new URL('freeze.js', import.meta.url).href}');
    const { Freezer } = await import('${new URL('freezer.js', import.meta.url).href}');
    const clock = { monotonic: () => 0, after: (ms, run) => (ms < 100 && setTimeout(run, ms), () => {}) };
    const freezers = [new Freezer(${JSON.stringify(cgroup)})];
    await whileFrozen({ freezers, clock, limit: ${limit}, signal: new AbortController().signal }, () => {
      console.log('frozen');
      return new Promise((resolve) => process.stdin.once('data', resolve));
    }).catch((error) => console.log(error.code));`;
  const daemon = spawn(process.execPath, ['--input-type=module', '-e', script]);
  if (unit !== undefined) writeFileSync(`${unit}/cgroup.procs`, String(daemon.pid));
  t.after(() => stop(daemon));
  await once(daemon.stdout, 'data');
  return daemon;
}

test('root finds a freezer, so that the tests below are not all skipped', { skip: !isRoot && 'needs root' }, () => {
  assert.ok(findMount('freezer') ?? findMount(''));
});

for (const [version, controller] of [
  [1, 'freezer'],
  [2, ''],
] as const) {
  const folder = findMount(controller) ?? '';
  const skip = folder === '' && `needs root, and the freezer of cgroup v${version}`;
  const root = { version, folder };

  test(
    `cgroup v${version}: a process answers only after the freeze, and is back in its cgroup`,
    { skip },
    async (t) => {
      const { cgroup, freezer, echo, pid } = startWriter(t, root);
      const other = startWriter(t, root);
      const events: string[] = [];
      let answer: Promise<unknown> | undefined;
      await whileFrozen({ freezers: [freezer], clock, limit: 60_000, signal: t.signal }, async () => {
        answer = echo().then(() => events.push('answer'));
        for (let count = 0; count < 100; count++) await other.echo();
        events.push('work');
      });
      await answer;
      assert.deepEqual(events, ['work', 'answer']);
      assert.equal(readFileSync(`${cgroup.folder}/cgroup.procs`, 'utf8'), `${pid}\n`);
      assert.equal(existsSync(`${cgroup.folder}/swarm-freeze`), false);
    },
  );

  test(`cgroup v${version}: a shell that keeps calling vfork is frozen`, { skip }, async (t) => {
    const { freezer, echo } = startWriter(t, root, 'while read -r _; do /bin/echo; done');
    const options = { freezers: [freezer], clock, limit: 60_000, signal: t.signal };
    for (let round = 0; round < 30; round++) {
      const answers = echo(50);
      await whileFrozen(options, () => Promise.resolve());
      await answers;
    }
  });

  test(`cgroup v${version}: the cgroup of a container that has exited is not created again`, { skip }, async (t) => {
    const gone = mkdtempSync(`${folder}/swarm-test-`);
    rmdirSync(gone);
    const freezers = [new Freezer({ version, folder: gone })];
    const freezing = whileFrozen({ freezers, clock, limit: 60_000, signal: t.signal }, () => Promise.resolve());
    await assert.rejects(freezing, { code: 'ENOENT' });
    assert.equal(existsSync(gone), false);
  });

  test(`cgroup v${version}: the freeze ends when swarmd is killed`, { skip }, async (t) => {
    const { cgroup, freezer, echo } = startWriter(t, root);
    const daemon = await startDaemon(t, cgroup, 3_600_000);
    assert.equal(await freezer.isFrozen(), true);
    await stop(daemon);
    await echo();
  });

  test(
    `cgroup v${version}: the timer leaves the cgroup of swarmd's unit, whose processes systemd may all kill`,
    { skip },
    async (t) => {
      const { cgroup, echo } = startWriter(t, root);
      const unit = mkdtempSync(`${unitsFolder}/swarm-test-`);
      const daemon = await startDaemon(t, cgroup, 3_600_000, unit);
      t.after(() => rmdirSync(unit));
      assert.equal(readFileSync(`${unit}/cgroup.procs`, 'utf8'), `${daemon.pid}\n`);
      await stop(daemon);
      await echo();
    },
  );

  test(
    `cgroup v${version}: the freeze ends while swarmd is stalled, which then voids the round`,
    { skip },
    async (t) => {
      const { cgroup, echo } = startWriter(t, root);
      const daemon = await startDaemon(t, cgroup, 2_000);
      daemon.kill('SIGSTOP');
      await echo();
      daemon.kill('SIGCONT');
      daemon.stdin.write('\n');
      assert.equal(String(await once(daemon.stdout, 'data')), 'FREEZE_OVERTIME\n');
    },
  );
}
