import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { OpenFilesCeiling } from './open-files.js';

/** A host with dockerd, as /proc shows it. */
function setUp(t: TestContext) {
  const proc = mkdtempSync(join(tmpdir(), 'proc-'));
  t.after(() => rmSync(proc, { recursive: true }));
  mkdirSync(join(proc, 'sys/fs'), { recursive: true });
  const setKernelLimit = (count: number) => writeFileSync(join(proc, 'sys/fs/nr_open'), `${count}\n`);
  const end = (pid: number) => rmSync(join(proc, String(pid)), { recursive: true });
  const start = (pid: number, { name = 'containerd', caps = '1ffffffffff', user = 4026531837, innerPid = '' } = {}) => {
    const folder = join(proc, String(pid));
    mkdirSync(join(folder, 'ns'), { recursive: true });
    writeFileSync(join(folder, 'comm'), `${name}\n`);
    writeFileSync(join(folder, 'status'), `NSpid:\t${pid}${innerPid}\nNSpgid:\t1\nCapEff:\t00000${caps}\n`);
    writeFileSync(
      join(folder, 'limits'),
      'Max open files            1024                 524288               files\n',
    );
    symlinkSync(`user:[${user}]`, join(folder, 'ns/user'));
  };
  setKernelLimit(1_073_741_816);
  start(7, { name: 'dockerd' });
  return { ceiling: new OpenFilesCeiling(proc), start, end, setKernelLimit };
}

test('open files: only a containerd with the privilege goes above its own hard limit, and never above the kernel', (t) => {
  const { ceiling, start, end, setKernelLimit } = setUp(t);
  start(10);
  start(11, { user: 4026532500, innerPid: '\t46' });
  assert.equal(ceiling.read(), 1_073_741_816);
  end(10);
  start(12, { user: 4026532500 });
  assert.equal(ceiling.read(), 524_288, 'in LXC, or rootless');
  end(12);
  start(13, { caps: '1fffeffffff' });
  assert.equal(ceiling.read(), 524_288, 'without CAP_SYS_RESOURCE');
  setKernelLimit(100_000);
  assert.equal(ceiling.read(), 100_000);
});

test('open files: nothing is known without the processes of an engine', (t) => {
  const { ceiling, start, end } = setUp(t);
  assert.equal(ceiling.read(), undefined);
  start(10);
  assert.equal(ceiling.read(), 1_073_741_816);
  end(7);
  ceiling.forget();
  assert.equal(ceiling.read(), undefined);
});
