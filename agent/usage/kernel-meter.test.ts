import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { KernelMeter } from './kernel-meter.js';

const ID = 'c0ffee'.padEnd(64, '0');
const netDev = (...links: [name: string, received: number, sent: number][]): string =>
  'Inter-|   Receive |  Transmit\n face |bytes packets|bytes packets\n' +
  links
    .map(([name, received, sent]) => `${name.padStart(6)}:${received} 1 0 0 0 0 0 0 ${sent} 1 0 0 0 0 0 0\n`)
    .join('');
const mount = (root: string, folder: string, type: string, options: string): string =>
  `37 36 0:33 ${root} /sys/fs/cgroup${folder} rw,relatime shared:9 - ${type} ${type} ${options}\n`;

/** A text that begins with "-> " is the target of a link. */
type Tree = Record<string, string>;

const HOST: Tree = {
  'proc/stat': 'cpu  1000 200 300 90000 5000 40 60 700 0 0\ncpu0 1 1 1 1 1 1 1 1 0 0\n',
  'proc/meminfo': 'MemTotal:        4000 kB\nMemFree:          100 kB\nMemAvailable:    3000 kB\n',
  'proc/loadavg': '1.25 0.50 0.25 1/200 999\n',
  'proc/diskstats': [
    '   8       0 sda 1 0 10 0 1 0 20 0 0 0 0',
    '   8       1 sda1 1 0 10 0 1 0 20 0 0 0 0',
    ' 259       0 nvme0n1 1 0 1 0 1 0 2 0 0 0 0',
    ' 253       0 dm-0 1 0 10 0 1 0 20 0 0 0 0\n',
  ].join('\n'),
  'proc/net/dev': netDev(['lo', 9, 9], ['wan0', 100, 200], ['eth1', 1, 2], ['docker0', 50, 50], ['veth1a', 50, 50]),
  'sys/class/net/wan0/device': '-> ../../../0000:00:03.0',
  'proc/self/ns/net': '-> net:[1]',
  'proc/7/ns/net': '-> net:[2]',
  'proc/7/net/dev': netDev(['lo', 9, 9], ['eth0', 10, 20], ['eth1', 1, 2]),
};

const v1 = (path: string, root = ''): Tree => ({
  'proc/self/mountinfo':
    mount('/', '/unified', 'cgroup2', 'rw') +
    ['cpu,cpuacct', 'memory', 'blkio'].map((name) => mount(root || '/', `/${name}`, 'cgroup', `rw,${name}`)).join(''),
  'proc/7/cgroup': ['5:blkio', '4:memory', '2:cpu,cpuacct', '0:'].map((line) => `${line}:${root}${path}\n`).join(''),
  [`sys/fs/cgroup/cpu,cpuacct${path}/cpuacct.usage`]: '2500000000\n',
  [`sys/fs/cgroup/memory${path}/memory.usage_in_bytes`]: '9000\n',
  [`sys/fs/cgroup/memory${path}/memory.stat`]: 'inactive_file 1\ntotal_inactive_file 4000\n',
  [`sys/fs/cgroup/blkio${path}/blkio.throttle.io_service_bytes_recursive`]:
    '253:0 Read 300\n253:0 Write 400\n8:0 Read 300\n8:0 Write 400\n8:0 Sync 700\n8:0 Total 700\nTotal 1400\n',
});
const v2 = (path: string, inner = ''): Tree => ({
  'proc/self/mountinfo': mount('/', '', 'cgroup2', 'rw,nsdelegate'),
  'proc/7/cgroup': `0::${path}${inner}\n`,
  [`sys/fs/cgroup${path}/cpu.stat`]: 'usage_usec 2500000\nuser_usec 2000000\n',
  [`sys/fs/cgroup${path}/memory.current`]: '9000\n',
  [`sys/fs/cgroup${path}/memory.stat`]: 'anon 3000\nactive_file 2000\ninactive_file 4000\n',
  [`sys/fs/cgroup${path}/io.stat`]: '253:0 rbytes=300 wbytes=400 rios=1\n8:0 rbytes=300 wbytes=400 rios=1\n259:0 \n',
});
const [CGROUPFS, SYSTEMD] = [`/docker/${ID}`, `/system.slice/docker-${ID}.scope`];
const WITHOUT_NETWORK = { cpu: 2.5, memory: 5000, read: 300, written: 400 };
const ALL = { ...WITHOUT_NETWORK, received: 11, sent: 22 };

function setUp(t: TestContext, tree: Tree) {
  const root = mkdtempSync(join(tmpdir(), 'kernel-'));
  t.after(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries(tree)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    if (text.startsWith('-> ')) symlinkSync(text.slice(3), join(root, path));
    else writeFileSync(join(root, path), text);
  }
  const meter = new KernelMeter(new SimClock(), root);
  const read = () => meter.read([{ id: ID, pid: 7 }], { engine: '/missing', state: '/' });
  const totals = async () => (await read()).containers.get(ID)?.totals;
  return { read, totals, remove: (path: string) => rmSync(join(root, path), { recursive: true }) };
}

const LAYOUTS: Record<string, Tree> = {
  'cgroup v1 with cgroupfs': v1(CGROUPFS),
  'cgroup v1 with systemd': v1(SYSTEMD),
  'cgroup v1 on a host that is a container': v1(CGROUPFS, '/lxc/host'),
  'cgroup v2 with cgroupfs': v2(CGROUPFS),
  'cgroup v2 with systemd': v2(SYSTEMD),
  'a container whose first process has moved to a cgroup of its own': v2(SYSTEMD, '/init.scope'),
};
for (const [name, tree] of Object.entries(LAYOUTS)) {
  test(`kernel meter: reads ${name}`, async (t) => {
    assert.deepEqual(await setUp(t, { ...HOST, ...tree }).totals(), ALL);
  });
}

test('kernel meter: the host’s bytes count once, at its cards and disks', async (t) => {
  const { state_disk, ...host } = (await setUp(t, HOST).read()).host;
  assert.deepEqual(host, {
    use: { cpu: 16, memory: 1_024_000, received: 101, sent: 202, read: 11 * 512, written: 22 * 512 },
    load: 1.25,
    memory_total: 4_096_000,
    engine_disk: null,
  });
  assert.ok(state_disk && state_disk.used <= state_disk.total && state_disk.total > 0);
});

test('kernel meter: a task in the host’s network has no traffic of its own', async (t) => {
  const { totals } = setUp(t, { ...HOST, ...v2(SYSTEMD), 'proc/7/ns/net': '-> net:[1]' });
  assert.deepEqual(await totals(), WITHOUT_NETWORK);
});

test('kernel meter: a process of another container, or outside the visible cgroups, is not measured', async (t) => {
  for (const tree of [v2('/docker/other'), v2(`/..${CGROUPFS}`)])
    assert.equal(await setUp(t, { ...HOST, ...tree }).totals(), undefined);
});

test('kernel meter: what cannot be read is left out, and never 0', async (t) => {
  const { read, totals, remove } = setUp(t, { ...HOST, ...v2(SYSTEMD) });
  for (const file of ['memory.current', 'io.stat']) remove(`sys/fs/cgroup${SYSTEMD}/${file}`);
  assert.deepEqual(await totals(), { cpu: 2.5, received: 11, sent: 22 });
  remove('sys');
  remove('proc');
  const { host, containers } = await read();
  assert.deepEqual([host.use, host.load, host.memory_total, containers.size], [{}, undefined, undefined, 0]);
});
