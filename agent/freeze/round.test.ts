// Tier: rest
/** Rounds with real files, cgroups and processes. The engine is a fake, so that a test decides when it lists a writer. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { must } from '../../lib/assert.js';
import { SECOND, SystemClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { SystemRandom } from '../../lib/random.js';
import { FREEZE_SIGNALS } from '../../model/volume/calls/freeze.js';
import { makeReadyCheck } from '../../proto/blank.js';
import type { ReadyCheck } from '../../proto/types.js';
import { TestHolder } from '../holder/testing/holder.js';
import type { NodeCallContext } from '../server/calls.js';
import { parseCgroupMounts } from '../usage/cgroups.js';
import type { VolumeGuard } from '../volumes/volume-guard.js';
import { FreezeService } from './service.js';

const mounts = process.getuid?.() === 0 ? parseCgroupMounts(readFileSync('/proc/self/mountinfo', 'utf8')) : [];
const findMount = (controller: string) => mounts.find(({ controllers }) => controllers.includes(controller))?.folder;
const cgroups = findMount('freezer') ?? findMount('');
const skip = cgroups === undefined && 'needs root';

const MIB = 2 ** 20;

/** Reads each byte of stdin into a shared mapping of the file, and answers. Node.js cannot map a file. */
const SYSCALLS = process.arch === 'arm64' ? { mmap: 222, read: 63 } : { mmap: 9, read: 0 };
const WRITER = `
  open(FILE, '+<', $ARGV[0]);
  $page = syscall(${SYSCALLS.mmap}, 0, 1, 3, 1, fileno(FILE), 0);
  syswrite(STDOUT, "\\n") while syscall(${SYSCALLS.read}, 0, $page, 1) > 0;`;

/** Every file seems to have been changed some seconds ago. */
const clock = new (class extends SystemClock {
  override now = () => super.now() + 10 * SECOND;
  /** By their duration, so that a test can end one early. */
  readonly timers = new Map<number, () => void>();
  override after(ms: number, fn: () => void) {
    this.timers.set(ms, fn);
    return super.after(ms, fn);
  }
})();

function setUp(t: TestContext, readyCheck?: ReadyCheck) {
  const [root, cgroup] = [mkdtempSync(join(tmpdir(), 'swarm-test-')), mkdtempSync(`${cgroups}/swarm-test-`)];
  const [id, data] = [basename(cgroup), join(root, 'volume/_data')];
  const other = join(root, 'other/_data');
  for (const folder of [data, other, join(root, 'containers', id)]) mkdirSync(folder, { recursive: true });
  writeFileSync(join(data, 'db'), '-');
  const child = spawn('perl', ['-e', WRITER, join(data, 'db')]);
  writeFileSync(`${cgroup}/cgroup.procs`, String(child.pid));
  const subgroups: string[] = [];
  t.after(async () => {
    if (child.kill('SIGKILL')) await once(child, 'exit');
    for (const subgroup of subgroups) rmdirSync(subgroup);
    rmdirSync(cgroup);
    rmSync(root, { recursive: true });
  });

  const Mounts: object[] = [{ Name: 'data', Source: data, RW: true }];
  /** `missedListings`: how many listings of the running containers come before its start. */
  const writer = { Name: '/db', State: { Pid: child.pid, StartedAt: '' }, Config: {}, Mounts, missedListings: 0 };
  const engine = {
    findVolume: (Name: string) =>
      Promise.resolve({ Name, Driver: 'local', Mountpoint: Name === 'data' ? data : other }),
    listContainers: (_: object, all = false) =>
      Promise.resolve(all || writer.missedListings-- <= 0 ? [{ Id: id }] : []),
    client: { find: (path: string) => Promise.resolve(path === '/info' ? { DockerRootDir: root } : writer) },
  };
  const volumeGuard = { engine, check: () => Promise.resolve() } as unknown as VolumeGuard;
  const findReadyCheck = () => readyCheck;
  const holder = new TestHolder(t, 10 * MIB, clock);
  const basics = { clock, random: new SystemRandom(), log: silentLog };
  const service = new FreezeService({ ...basics, volumeGuard, findReadyCheck, holder: holder.service });
  holder.listPrivateCopies = () => service.listCopies();
  const [volume, context] = [{ name: 'data', mark: '', isBudgeted: false }, { signal: t.signal } as NodeCallContext];
  return {
    data,
    other,
    writer,
    volume,
    holder,
    service,
    /** Moves the writer into a new child of its container's cgroup. */
    moveToSubgroup: (name: string): void => {
      subgroups.push(join(cgroup, name));
      mkdirSync(join(cgroup, name));
      writeFileSync(join(cgroup, name, 'cgroup.procs'), String(child.pid));
    },
    write: async (byte: string): Promise<void> => {
      child.stdin.write(byte);
      await once(child.stdout, 'data');
    },
    refresh: (maxFreeze = 60_000) => service.calls['freeze-refresh']({ volume, maxFreeze }, context),
    /** Calls `interfere` after the files are copied, and before the thaw. */
    freezeWith: (interfere: () => void, volumes = [volume]) => {
      function* receiveSignals(): Generator<string> {
        yield FREEZE_SIGNALS.freeze;
        interfere();
        yield FREEZE_SIGNALS.thaw;
      }
      const signals = receiveSignals();
      const upload = { iterator: () => ({ next: () => Promise.resolve(signals.next()) }) };
      const barrier = { ...context, upload, download: () => Promise.resolve() } as unknown as NodeCallContext;
      return service.calls['freeze-copy']({ volumes, maxFreeze: 60_000, coordinated: true }, barrier);
    },
    /** Returns the content of the frozen copy. */
    freeze: async (): Promise<string> => {
      const request = { volumes: [volume], maxFreeze: 60_000, coordinated: false };
      const { copies } = await service.calls['freeze-copy'](request, context);
      return readFileSync(join(service.getFrozenCopy('data', must(copies[0], 'a copy').id).folder, 'db'), 'utf8');
    },
  };
}

test('freeze: a copy has the mapped writes of a container that has started during the refresh', { skip }, async (t) => {
  const { writer, write, refresh, freeze } = setUp(t);
  writer.missedListings = 1;
  await write('a');
  await refresh();
  await write('b');
  assert.equal(await freeze(), 'b');
});

test('freeze: a container that binds a subpath of the volume is a writer', { skip }, async (t) => {
  const { data, writer, write, refresh, freeze } = setUp(t);
  writer.Mounts = [
    { Name: 'data', Source: data, RW: false },
    { Source: join(data, '../swarm-links/db'), RW: true },
  ];
  await write('a');
  await refresh();
  await write('b');
  assert.equal(await freeze(), 'b');
});

test(
  'freeze: a task is refused if the freeze could outlast all retries of its readiness check',
  { skip },
  async (t) => {
    const { refresh } = setUp(t, makeReadyCheck({ command: ['true'], timeout: 500e6, retries: 2 }));
    await assert.rejects(refresh(3_000), /the container db: a freeze of 3s could take it out of service/);
    await refresh(2_999);
  },
);

test(
  'freeze: a change during the freeze is blamed on a container that has just started, if any',
  { skip },
  async (t) => {
    const { data, writer, freezeWith } = setUp(t);
    const freezeWithChange = () => freezeWith(() => writeFileSync(join(data, 'new'), ''));
    await assert.rejects(freezeWithChange(), /a process that was not frozen has changed/);
    rmSync(join(data, 'new'));
    writer.missedListings = 1;
    await assert.rejects(freezeWithChange(), /db has started during the freeze/);
  },
);

test(
  "freeze: a round that takes too long names its largest changing file, and knows MySQL's log",
  { skip },
  async (t) => {
    const { data, holder, refresh, freezeWith } = setUp(t);
    holder.disk.size = 100 * MIB;
    const runOvertime = async (sizes: Record<string, number>): Promise<unknown> => {
      await refresh();
      for (const [name, size] of Object.entries(sizes)) writeFileSync(join(data, name), Buffer.alloc(size, 1));
      return freezeWith(() => must(clock.timers.get(60_000), 'the timeout')());
    };
    writeFileSync(join(data, 'unchanged'), Buffer.alloc(5e6, 1));
    for (const [sizes, message] of [
      [{ small: 10 }, /the method "stop"$/],
      [{ ibdata1: 3e6, 'binlog.000001': 2e6 }, /The largest changing file is "\.\/ibdata1" \(2\.86 MiB\)$/],
      [{ ibdata1: 3e6, 'binlog.000001': 4e6 }, /"\.\/binlog\.000001" \(3\.81 MiB\)\. .*--skip-log-bin/],
    ] as const)
      await assert.rejects(runOvertime(sizes), { code: 'FREEZE_OVERTIME', message, volume: 'data' });
  },
);

test('freeze: a volume with too many names is refused before anything is copied', { skip }, async (t) => {
  const { data, refresh } = setUp(t);
  for (let index = 0; index < 2_000; index++) writeFileSync(join(data, String(index)), '');
  await assert.rejects(refresh(1), { code: 'FREEZE_TOO_LARGE', message: /^data has 2,?002 files/ });
  await refresh();
});

test('freeze: a round of two volumes names the one that was disturbed', { skip }, async (t) => {
  const { data, other, volume, freezeWith } = setUp(t);
  for (const [name, folder] of Object.entries({ data, other })) {
    const freezing = freezeWith(() => writeFileSync(join(folder, 'new'), ''), [volume, { ...volume, name: 'other' }]);
    await assert.rejects(freezing, { code: 'FREEZE_DISTURBED', volume: name });
  }
});

test(
  "freeze: a container in crun's child cgroup is frozen, unless other cgroups are beside it",
  { skip },
  async (t) => {
    const { moveToSubgroup, write, refresh, freeze } = setUp(t);
    moveToSubgroup('container');
    await write('a');
    await refresh();
    await write('b');
    assert.equal(await freeze(), 'b');
    moveToSubgroup('init.scope');
    await assert.rejects(refresh(), /it manages cgroups of its own/);
  },
);

test('freeze: only a copy for the built-in target keeps to the budget of a fifth of the disk', { skip }, async (t) => {
  const { data, volume, refresh } = setUp(t);
  writeFileSync(join(data, 'large'), Buffer.alloc(2 * MIB, 1));
  volume.isBudgeted = true;
  await assert.rejects(refresh(), { code: 'FREEZE_OVER_SHARE', message: /even if the rest is free\. Give the stack/ });
  assert.equal(existsSync(join(data, '../swarm-freeze')), false);
  volume.isBudgeted = false;
  await refresh();
});

test(
  'freeze: a copy keeps to the budget of inodes, and is told to make room only if that helps',
  { skip },
  async (t) => {
    const { data, volume, holder, refresh } = setUp(t);
    for (let index = 0; index < 100; index++) writeFileSync(join(data, `empty-${index}`), '');
    volume.isBudgeted = true;
    holder.disk.inodes = 500;
    await assert.rejects(refresh(), { code: 'FREEZE_OVER_SHARE', message: /needs 10\d inodes, .* only 90 inodes/ });
    Object.assign(holder.disk, { inodes: 1000, otherInodes: 800 });
    await assert.rejects(refresh(), { code: 'FREEZE_NO_SPACE', message: /only \d\d inodes\. Make room/ });
    holder.disk.otherInodes = 0;
    await refresh();
  },
);

test('freeze: any copy is removed when other data fills the disk, even during a round', { skip }, async (t) => {
  const { data, volume, holder, service, refresh, freezeWith, write } = setUp(t);
  writeFileSync(join(data, 'large'), Buffer.alloc(MIB, 1));
  const setOtherData = async (mib: number): Promise<number> => {
    holder.disk.other = mib * MIB;
    await holder.service.calls['holder-measure']({}, {} as NodeCallContext);
    return service.listCopies().length;
  };
  volume.isBudgeted = true;
  await refresh();
  assert.deepEqual([await setOtherData(7), await setOtherData(8)], [1, 0]);
  assert.equal(existsSync(join(data, '../swarm-freeze')), false);

  volume.isBudgeted = false;
  await refresh();
  assert.equal(await setOtherData(8), 1);
  let eviction: Promise<number> | undefined;
  const interfere = (): void => {
    const [copy] = service.listCopies();
    eviction = copy?.remove().then(() => service.listCopies().length);
  };
  await assert.rejects(freezeWith(interfere), { code: 'FREEZE_NO_SPACE' });
  assert.equal(await eviction, 0);
  await write('a');
  await refresh();
  assert.equal(await setOtherData(8.6), 0);
});
