// Tier: rest
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, readFileSync, readlinkSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import test from 'node:test';
import { Accounting } from '../../lab/accounting.js';
import { processesOf } from '../../lab/cgroups.js';
import { asUser } from '../../lab/host.js';
import { Lab } from '../../lab/lab.js';
import { CHECKOUT } from '../../lab/programs.js';
import { must, until } from '../../lab/run.js';
import { labDir } from '../../lab/state.js';

/** Returns everything on this machine that a lab must not change. */
async function machine(): Promise<Record<string, string>> {
  return {
    links: (await must(['ip', '-oneline', 'link'])).replace(/ state \w+/g, ''),
    addresses: await must(['ip', '-brief', 'address']),
    routes: await must(['ip', 'route']),
    rules: await must(['iptables', '-t', 'nat', '-S']),
    mounts: readFileSync('/proc/self/mounts', 'utf8'),
  };
}

function assertGone(name: string): void {
  assert.equal(processesOf(name).size, 0);
  assert.ok(!existsSync(labDir(name)));
  assert.ok(!readFileSync('/proc/self/mounts', 'utf8').includes(`swarm-lab-${name}`));
}

/** Asks the kernel about a daemon that has got the variable EXTRA. */
async function assertRunsAsUnit(lab: Lab, host: string): Promise<void> {
  const proc = lab.procFolder(host, 'swarmd');
  const read = (file: string): string => readFileSync(join(proc, file), 'utf8');
  assert.match(read('cmdline'), /node\/main\.js\0--state-dir\0\/var\/lib\/swarm\0--host\0/);
  const variables = read('environ').match(/(?<=^|\0)\w+/g) ?? [];
  assert.equal(variables.toSorted().join(' '), 'EXTRA INVOCATION_ID JOURNAL_STREAM LANG PATH SYSTEMD_EXEC_PID USER');
  assert.equal(readlinkSync(join(proc, 'cwd')), '/');
  assert.match(readlinkSync(join(proc, 'fd/2')), /^pipe:/);
  assert.match(read('oom_score_adj'), /^(-500|100)\n$/);
  const run = await lab.must(host, ['findmnt', '--noheadings', '--output', 'VFS-OPTIONS,PROPAGATION', '/run']);
  assert.match(run, /nosuid,nodev,noexec\S* +shared\n$/);
  await until('the log has its lines', () => /^\{.*swarmd serves/m.test(lab.log(host, 'swarmd')));
}

const PAGE = 'http://h1:8080/group';

test('lab: hosts have their own engines, can be cut off and powered off, and leave nothing behind', async (t) => {
  const name = `lab-${process.pid}`;
  const before = await machine();
  const lab = await Lab.up({ name, hosts: 2, owned: true });
  t.after(() => lab.down());

  const web = ['docker', 'run', '-d', '--name', 'web', '-p', '8080:80', 'busybox', 'httpd', '-f', '-h', '/etc'];
  await lab.must('h1', web);
  assert.equal((await lab.must('h1', ['docker', 'ps', '--format', '{{.Names}}'])).trim(), 'web');
  assert.equal((await lab.must('h2', ['docker', 'ps', '-q'])).trim(), '');
  assert.equal((await lab.must('h2', ['hostname'])).trim(), 'h2');
  assert.match(await lab.fetch('h2', PAGE), /root/);
  await lab.startSwarmd('h2', [], { EXTRA: 'a b' });
  await assertRunsAsUnit(lab, 'h2');
  assert.deepEqual(await machine(), before);

  await lab.cut('h1');
  await assert.rejects(lab.fetch('h2', PAGE), /timeout|unreachable|EHOSTUNREACH/i);
  await lab.heal('h1');
  assert.match(await lab.fetch('h2', PAGE), /root/);

  await lab.must('h1', ['sh', '-c', 'echo 1 >/run/lab/swarmd.pid']);
  await lab.powerOff('h1');
  await assert.rejects(async () => lab.exec('h1', ['true']), /h1 .* is off/);
  await lab.boot('h1');
  assert.equal(lab.isRunning('h1', 'swarmd'), false, 'another process has its id from before');
  assert.match(await lab.must('h1', ['docker', 'ps', '-a', '--format', '{{.Names}} {{.Status}}']), /^web Exited/);

  await lab.down();
  assertGone(name);
  assert.deepEqual(await machine(), before);
});

test('lab: two labs at the same time are separate, and each name is unique', async (t) => {
  const names = [`one-${process.pid}`, `two-${process.pid}`];
  const labs = await Promise.all(names.map((name) => Lab.up({ name, hosts: 1, owned: true })));
  t.after(() => Promise.all(labs.map((lab) => lab.down())));
  await assert.rejects(Lab.up({ name: names[0] ?? '', hosts: 1, owned: true }), /is up/);
  for (const lab of labs) assert.match(await lab.must('h1', ['ip', '-brief', 'address']), /10\.77\.0\.1\/24/);
});

test('lab: hosts can be switched off and on by several processes at the same time', async (t) => {
  const name = `places-${process.pid}`;
  const lab = await Lab.up({ name, hosts: 2, owned: true });
  t.after(() => lab.down());
  await Promise.all(
    ['h1', 'h2'].map(async (host) => {
      const place = Lab.open(name);
      await place.powerOff(host);
      await place.boot(host);
    }),
  );
  for (const host of ['h1', 'h2']) assert.equal((await Lab.open(name).must(host, ['hostname'])).trim(), host);
});

test('lab: the next run removes the leftovers of a killed one', async () => {
  const name = `crashed-${process.pid}`;
  const program = `
    import { Lab } from "${import.meta.resolve('../../lab/lab.js')}";
    await Lab.up({ name: '${name}', hosts: 1, owned: true });
    console.log('up');
    process.stdin.resume();
  `;
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], { stdio: ['pipe', 'pipe', 'inherit'] });
  await once(createInterface({ input: child.stdout }), 'line');
  assert.ok(processesOf(name).size > 0);
  child.kill('SIGKILL');
  await once(child, 'exit');
  await Lab.sweep();
  assertGone(name);
});

test('lab: a checkout works in a folder that only root may enter, and that hosts mount over', async (t) => {
  const copy = mkdtempSync('/var/lib/swarm checkout-'); // has mode 700
  t.after(() => rmSync(copy, { recursive: true }));
  for (const part of ['package.json', 'e2e/lab', 'dist/.built', 'dist/lib', 'dist/host', 'dist/e2e', 'dist/bundle'])
    cpSync(join(CHECKOUT, part), join(copy, part), { recursive: true });
  symlinkSync(join(CHECKOUT, 'dist/cli'), join(copy, 'dist/cli')); // for the text of the unit
  const program = `
    import { Lab } from './dist/e2e/lab/lab.js';
    const lab = await Lab.up({ name: 'moved-${process.pid}', hosts: 1, owned: true });
    console.log(await lab.must('h1', ${JSON.stringify(asUser(['swarm', '--help']))}).finally(() => lab.down()));
  `;
  assert.match(await must([process.execPath, '--input-type=module', '-e', program], { cwd: copy }), /Usage: +swarm/);
});

test('lab: accounting has the processor time of programs that have ended, also in containers', async (t) => {
  const lab = await Lab.up({ name: `costs-${process.pid}`, hosts: 1, owned: true });
  t.after(() => lab.down());
  const host = lab.hosts[0]!;
  const accounting = new Accounting();
  await accounting.begin({ ...host, lab: lab.name, init: host.init! });
  await lab.exec('h1', ['docker', 'run', '--ulimit', 'cpu=1', 'busybox', 'md5sum', '/dev/zero']);
  for (let i = 0; i < 3; i++) await lab.swarm('h1', ['--version']);
  const uses = new Map(accounting.end().map((use) => [use.program, use]));
  assert.equal(Math.round(uses.get('md5sum')?.seconds ?? 0), 1);
  assert.equal(uses.get('swarm')?.processes, 3);
});
