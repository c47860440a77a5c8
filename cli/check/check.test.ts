import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { must } from '../../lib/assert.js';
import { SystemClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { makeCluster, makeNode, makeServiceSpec, makeTask, makeVolume } from '../../proto/objects.js';
import { LiveIdentity } from '../../proto/rpc/identity.js';
import { RpcServer } from '../../proto/rpc/server.js';
import { TestRoot } from '../../proto/testing/rpc.js';
import { runHelper } from '../../host/run-program.js';
import { renderFindings } from '../render/findings.js';
import { FakeSwarm } from '../testing/fake-swarm.js';
import { checkHost, isProblem, type HostView } from '../../host/check.js';
import { checkNodejs } from '../../host/check-nodejs.js';
import { findPackaging } from '../../host/distributions.js';
import { isSupportedNodejs, OLDEST_NODEJS } from '../../host/nodejs-version.js';
import { checkPeers, createNetworkProber, type NetworkProber } from './peers.js';
import { createHostView } from '../../host/view.js';

const HANGS_MS = 300_000;
const NODE = { version: '26.1.0', path: '/usr/bin/node', hasSharedOpenssl: false };
const NOW = Date.parse('2027-01-01');
const info = { ServerVersion: '28.5.2', DockerRootDir: '/images', Swarm: { LocalNodeState: 'inactive' } };

/** A host that has everything a node needs, except for the changes in `more`. */
function host(more: Partial<HostView> & { info?: object; api?: string } = {}): HostView {
  const answers: Record<string, unknown> = {
    '/info': { ...info, ...more.info },
    '/version': { ApiVersion: more.api ?? '1.51' },
  };
  const files: Record<string, string> = {
    '/proc/net/route': 'Iface\tDestination\tGateway\tFlags\neth0\t00000000\t0100000A\t0003',
    '/sys/class/net/eth0/mtu': '1500',
  };
  return {
    node: NODE,
    clock: { now: () => NOW },
    packaging: findPackaging('ID=debian', new Set(['apt'])),
    run: (program, args, input = '') => {
      if (program === 'unshare') return Promise.resolve({ code: 0, output: input }); // wg shows the key that it got
      const output = program === 'timedatectl' ? 'yes' : args.includes('--list-rules') ? '-N DOCKER' : `${program} v1`;
      return Promise.resolve({ code: 0, output: `${output}\n` });
    },
    fetchFromEngine: (path) => Promise.resolve(answers[path]),
    read: (path) => files[path],
    freeBytes: () => 50e9,
    isReadOnly: () => false,
    ...more,
  };
}
const troubles = async (view: HostView): Promise<string[]> =>
  (await checkHost(view, '/state')).filter(isProblem).map(({ subject, level, fix }) => [subject, level, fix].join(' '));

test('check: a host that has everything a node needs passes', async () => {
  assert.deepEqual(await troubles(host()), []);
});

test('check: the supported versions of Node.js are those of the docs and the package', () => {
  assert.deepEqual(['20.19.0', '25.9.0', '26.0.0', '100.0.0'].filter(isSupportedNodejs), ['26.0.0', '100.0.0']);
  const { found, fix } = checkNodejs({ ...NODE, version: '24.1.0' }, NOW);
  assert.equal(found, 'Node.js 24.1.0, but 26 is needed');
  assert.match(fix ?? '', /^install Node\.js 26 for the whole system/);
  const text = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');
  assert.ok(text('docs/guides/install.md').includes(`Node.js ${OLDEST_NODEJS} or`));
  const { engines } = JSON.parse(text('package.json')) as { engines: { node: string } };
  assert.equal(engines.node, `>=${OLDEST_NODEJS}`);
});

test('check: a release line of Node.js passes until its last day, and the advice names no line that has ended', async () => {
  const checkOn = async (time: string, version: string): Promise<string> => {
    const [finding] = await checkHost(
      host({ node: { ...NODE, version }, clock: { now: () => Date.parse(time) } }),
      '/',
    );
    return [finding?.level, finding?.found, finding?.fix].filter(Boolean).join('; ');
  };
  assert.equal(await checkOn('2029-01-01', '26.1.0'), 'good; Node.js 26.1.0');
  assert.match(await checkOn('2029-04-30T23:59Z', '26.1.0'), /^good; .* gets security fixes until 2029-04-30$/);
  assert.match(await checkOn('2029-05-01', '26.1.0'), /^poor; .*; install the latest LTS release/);
  assert.equal(await checkOn('2040-01-01', '28.0.0'), 'good; Node.js 28.0.0');
});

test("check: a distribution's own Node.js passes, unless it is too old", () => {
  const debian = { version: '26.1.0', path: '/usr/bin/node', hasSharedOpenssl: true };
  const others = [{ version: '20.19.2' }, { path: '/opt/conda/bin/node' }, { hasSharedOpenssl: false }];
  const afterEndOfLife = Date.parse('2029-05-01');
  assert.equal(checkNodejs(debian, afterEndOfLife).level, 'good');
  for (const other of others) assert.equal(checkNodejs({ ...debian, ...other }, afterEndOfLife).level, 'poor');
});

/** An enforcing host. `type`: that of its Node.js. `started`: the program of its unit, if it has one. */
function withSelinux(type: string, started?: string, files: Record<string, string> = {}): HostView {
  const all: typeof files = { '/sys/fs/selinux/enforce': '1', '/proc/1/comm': 'systemd', ...files };
  const says = (output: string) => Promise.resolve({ code: 0, output });
  return host({
    read: (file) => all[file] ?? host().read(file),
    run(program, args, input) {
      if (program === 'stat') return says(`system_u:object_r:${args.includes('/usr/bin/env') ? 'bin_t' : type}:s0\n`);
      if (!args.includes('--property=ExecStart')) return host().run(program, args, input);
      const commands = started
        ? [
            [started, '/opt/node/main.js'],
            ['/bin/sh', '-c', 'read -r line'],
          ]
        : [];
      return says(
        commands.map((argv) => `ExecStart={ path=${argv[0]} ; argv[]=${argv.join(' ')} ; pid=7 }\n`).join('\n'),
      );
    },
  });
}

test('check: under SELinux, the service must start a program of a type that is known to work', async () => {
  for (const type of ['lib_t', 'var_lib_t', 'unlabeled_t', 'user_home_t']) {
    assert.match((await troubles(withSelinux(type, NODE.path))).join(), /^selinux poor run "swarm restart-daemon"/);
    for (const started of [undefined, '/usr/bin/env']) assert.deepEqual(await troubles(withSelinux(type, started)), []);
  }
  assert.deepEqual(await troubles(withSelinux('bin_t', NODE.path)), []);
  assert.deepEqual(await troubles(withSelinux('lib_t', NODE.path, { '/sys/fs/selinux/enforce': '0' })), []);
  assert.deepEqual(await troubles(withSelinux('lib_t', NODE.path, { '/proc/1/comm': 'init' })), []);
});

test('check: a boolean of SELinux that denies executable memory is named', async () => {
  const withBoolean = (name: string, value: string) =>
    troubles(withSelinux('bin_t', undefined, { [`/sys/fs/selinux/booleans/${name}`]: value }));
  assert.deepEqual(await withBoolean('deny_execmem', '1 1'), ['selinux poor setsebool -P deny_execmem off']);
  assert.deepEqual(await withBoolean('allow_execmem', '0 0'), ['selinux poor setsebool -P allow_execmem on']);
  assert.deepEqual([await withBoolean('deny_execmem', '0 0'), await withBoolean('allow_execmem', '1 1')], [[], []]);
});

test('check: a key is set with the real wg and read back, and a wg that may not read it is reported', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'swarm-check-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const PATH = `PATH=${folder}:/usr/sbin:/usr/bin:/sbin:/bin`;
  const run: HostView['run'] = (program, args, input = '') =>
    ['wg', 'unshare'].includes(program)
      ? runHelper('/usr/bin/env', [PATH, program, ...args], input, HANGS_MS)
      : host().run(program, args, input);
  const wireguard = async () =>
    must(
      (await checkHost(host({ run }), '/')).find(({ subject }) => subject === 'wireguard'),
      'a finding',
    );
  const real = await wireguard();
  if (real.level === 'unknown' || real.fix?.startsWith('apt-get')) return t.skip(real.found);
  assert.deepEqual([real.level, real.fix], ['good', undefined]);

  const whenSetting = (action: string): void =>
    writeFileSync(join(folder, 'wg'), `#!/bin/sh\n[ "$1" = set ] && { ${action}; }\nexec /usr/bin/wg "$@"\n`, {
      mode: 0o755,
    });
  whenSetting('echo "fopen: Permission denied" >&2; exit 1');
  const refused = await wireguard();
  assert.equal(refused.level, 'poor');
  assert.match(refused.found, /cannot set a key and read it back: fopen: Permission denied$/);
  whenSetting('exit 0');
  assert.equal((await wireguard()).level, 'poor', 'the key was lost without an error');
});

test('check: a docker command without BuildKit passes, and the user learns the package', async () => {
  const check = async (version: string, hasBuildx: boolean): Promise<string> => {
    const run: HostView['run'] = (program, args, input) =>
      args.includes('docker')
        ? Promise.resolve({ code: args.includes('buildx') && !hasBuildx ? 1 : 0, output: `Docker version ${version}` })
        : host().run(program, args, input);
    const finding = (await checkHost(host({ run }), '/state')).find(({ subject }) => subject === 'buildkit');
    return `${finding?.level}: ${finding?.fix ?? 'nothing to do'}`;
  };
  assert.match(await check('26.1.5', false), /^limited: apt-get install docker-buildx,/);
  assert.equal(await check('26.1.5', true), 'good: nothing to do');
  assert.equal(await check('20.10.24', false), 'good: nothing to do');
});

test('check: without root, it says what it did not check, and how to', async () => {
  const barred: HostView['run'] = (program, args, input) => {
    if (program === 'unshare') return Promise.resolve({ code: 1, output: 'unshare failed: Operation not permitted' });
    const isList = args.includes('--list-rules') || args[0] === 'list';
    return isList
      ? Promise.resolve({ code: 4, output: 'Permission denied (you must be root)' })
      : host().run(program, args, input);
  };
  const unchecked = async (view: HostView) =>
    (await checkHost(view, '/state')).flatMap(({ subject, level, found }) => {
      if (level !== 'unknown') return [];
      assert.match(found, /run "swarm check" as root/);
      return [subject];
    });
  assert.deepEqual(await unchecked(host({ run: barred })), ['engine: rules', 'wireguard']);
  const askEngine = () => Promise.reject(new Error('connect EACCES /var/run/docker.sock'));
  assert.deepEqual(await unchecked(host({ fetchFromEngine: askEngine })), ['engine']);
});

test('check: an MTU that cannot be read is not checked', async () => {
  for (const text of [undefined, '']) {
    const read = (path: string) => (path.endsWith('/mtu') ? text : host().read(path));
    assert.match(renderFindings(await checkHost(host({ read }), '/state')), /^mtu +not checked +cannot read .* eth0/m);
  }
});

test('check: what the host cannot tell is not called good', async () => {
  const run: HostView['run'] = (program, args, input) =>
    program === 'timedatectl' ? Promise.resolve({ code: 1, output: '' }) : host().run(program, args, input);
  const read = (path: string) => (path === '/proc/net/route' ? '' : host().read(path));
  const findings = await checkHost(host({ run, read }), '/state');
  assert.deepEqual(
    findings.filter(({ level }) => level === 'unknown').map(({ subject }) => subject),
    ['clock', 'mtu'],
  );
  assert.match(renderFindings(findings), /^clock +not checked +timedatectl does not work here/m);
});

test('check: each missing part is reported with the command that fixes it', async () => {
  const missing =
    (program: string): HostView['run'] =>
    (ran, args, input) =>
      host()
        .run(ran, args, input)
        .then((result) => (ran === program ? { code: undefined, output: '' } : result));
  assert.deepEqual(await troubles(host({ run: missing('nft') })), ['nft poor apt-get install nftables']);
  assert.deepEqual(await troubles(host({ run: missing('conntrack') })), ['conntrack poor apt-get install conntrack']);
  const wireguard = async (view: HostView) =>
    (await checkHost(view, '/state')).find(({ subject }) => subject === 'wireguard');
  assert.match((await wireguard(host({ run: missing('wg') })))?.fix ?? '', /install wireguard-tools/);
  assert.match((await wireguard(host({ run: missing('unshare') })))?.fix ?? '', /install wireguard-go/);
  assert.equal((await wireguard(host()))?.fix, undefined);
  const gone = () => Promise.reject(new Error('connect ENOENT'));
  assert.deepEqual(await troubles(host({ fetchFromEngine: gone })), ['engine poor systemctl start docker']);
  const flushed: HostView['run'] = (program, args, input) =>
    args.includes('--list-rules')
      ? Promise.resolve({ code: 0, output: '-P PREROUTING ACCEPT\n' })
      : host().run(program, args, input);
  assert.deepEqual(await troubles(host({ run: flushed })), ['engine: rules poor systemctl restart docker']);
  const read = (path: string) => (path === '/etc/docker/daemon.json' ? '{ "iptables": false }' : host().read(path));
  assert.deepEqual(await troubles(host({ run: flushed, read })), [], 'an engine that is to make none');
  const docker = { Swarm: { LocalNodeState: 'active' } };
  assert.deepEqual(await troubles(host({ info: docker })), ['swarm mode poor docker swarm leave']);
  const leftovers: HostView['fetchFromEngine'] = (path) =>
    path.startsWith('/networks?') ? Promise.resolve([{ Name: 'back' }]) : host().fetchFromEngine(path);
  assert.deepEqual(await troubles(host({ fetchFromEngine: leftovers })), [
    'networks poor docker network disconnect -f back back-endpoint; systemctl restart docker',
  ]);
  assert.deepEqual(await troubles(host({ freeBytes: (folder) => (folder === '/images' ? 1e9 : 1e7) })), [
    'disk: images poor ',
    'disk: state bad ',
  ]);
  assert.deepEqual(await troubles(host({ isReadOnly: (folder) => folder === '/state' })), ['disk: state bad ']);
  assert.deepEqual(await troubles(host({ api: '1.40' })), ['engine bad ']);
});

test("check: advice names the distribution's own package manager and packages", async () => {
  const run: HostView['run'] = (program, args, input) =>
    ['ip', 'conntrack'].includes(program)
      ? Promise.resolve({ code: undefined, output: '' })
      : host().run(program, args, input);
  const advise = async (osRelease: string, programs = ['apt', 'dnf']) =>
    (await troubles(host({ run, packaging: findPackaging(osRelease, new Set(programs)) })))
      .join()
      .replace(/\w+ poor /g, '');
  const rocky = 'NAME="Rocky Linux"\nVERSION_ID="10.0"\nID="rocky"\nID_LIKE="rhel centos fedora"\n';
  for (const text of [rocky, rocky.replaceAll('\n', '\r\n'), "ID='Fedora'"])
    assert.equal(await advise(text), 'dnf install iproute,dnf install conntrack-tools');
  assert.equal(await advise('ID=raspbian\nID_LIKE=debian'), 'apt-get install iproute2,apt-get install conntrack');
  assert.equal(await advise('ID=alpine'), 'apk add iproute2,apk add conntrack-tools');
  const unknown = 'install the package that has ip,install the package that has conntrack';
  assert.deepEqual([await advise(''), await advise('ID=fedora\nVARIANT_ID=coreos', [])], [unknown, unknown]);
});

test('check: an engine that uses nftables needs its rules and IP forwarding', async () => {
  const bridge = { Name: 'bridge', Options: { 'com.docker.network.bridge.name': 'docker0' } };
  const forwards: Record<string, string> = {};
  const plain = host({ info: { FirewallBackend: { Driver: 'nftables+firewalld' } } });
  const view = (nft: { code: number; output: string }, networks: object[] = [bridge]): HostView => ({
    ...plain,
    run: (program, args, input) => (args[0] === 'list' ? Promise.resolve(nft) : plain.run(program, args, input)),
    read: (path) => forwards[path] ?? plain.read(path),
    fetchFromEngine: (path) => (path.includes('bridge') ? Promise.resolve(networks) : plain.fetchFromEngine(path)),
  });
  const rules = 'engine: rules poor systemctl restart docker';
  const later = { code: 0, output: 'elements = { "br-0123" : jump filter-forward-in__br-0123 }' };
  const none = { code: 1, output: 'Error: No such file or directory' };
  assert.deepEqual(await troubles(view({ code: 0, output: 'elements = { "docker0" : jump x }' })), []);
  assert.deepEqual(await troubles(view(none)), [rules]);
  assert.deepEqual(await troubles(view(later)), [rules], 'it has made a network since');
  assert.deepEqual(await troubles(view(none, [])), [], 'an engine without a network of its own');
  assert.deepEqual(await troubles(view({ code: 1, output: 'Operation not permitted' })), [], 'nobody can tell');

  forwards['/proc/sys/net/ipv6/conf/all/forwarding'] = '0';
  const told = (await checkHost(view(later, []), '/state')).find(({ subject }) => subject === 'forwarding: IPv6');
  assert.deepEqual([told?.level, told?.fix], ['limited', 'sysctl -w net.ipv6.conf.all.forwarding=1']);
  forwards['/proc/sys/net/ipv4/ip_forward'] = '0';
  forwards['/etc/docker/daemon.json'] = '{ "firewall-backend": "nftables" }';
  const gone = { ...view(later), fetchFromEngine: () => Promise.reject(new Error('connect ENOENT')) };
  assert.deepEqual(await troubles(gone), ['engine poor sysctl -w net.ipv4.ip_forward=1; systemctl start docker']);
});

test('check: init refuses a host on which no node can work, and starts nothing', async (t) => {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  const env = { SWARM_HOST: `unix://${join(fake.dir, 'none.sock')}` };
  const { code, err } = await fake.swarm(['init'], {
    env,
    checkHost: () => checkHost(host({ api: '1.40' }), '/state'),
  });
  assert.equal(code, 1);
  assert.match(err, /Error: this host cannot be a node: engine: .*20\.10 or later is needed/);
});

test('check: the ports of other nodes are tried, and failures are reported', async () => {
  const reach: NetworkProber = {
    probeTcp: (at, port) => Promise.resolve(at === 'fd00::1' && port === 2377 ? undefined : 'connect ECONNREFUSED'),
    probeUdp: (at) => Promise.resolve(at === '10.0.0.3' ? 'recvmsg ECONNREFUSED' : undefined),
    measureClockSkew: () => Promise.resolve(1_000),
  };
  const found = await checkPeers(reach, [
    { name: 'h1', manager: '[fd00::1]:2377', data: { host: 'fd00::1', port: 4789 } },
    { name: 'h2', manager: '10.0.0.2:2377' },
    { name: 'h3', data: { host: '10.0.0.3', port: 4789 } },
    { name: 'h8', encrypted: { host: '10.0.0.3', port: 4790 } },
    { name: 'h9', data: { host: '10.0.0.3', port: 4789 }, lacksOpenNetworks: true },
    ...[
      { facts: 0, missing: [], err: '' },
      { facts: 2, missing: [], err: '' },
      { facts: 2, missing: ['network front: VXLAN 4097'], err: '' },
      { facts: 0, missing: [], err: 'no answer' },
    ].map((networks, i) => ({
      ...{ name: `h${i + 4}`, data: { host: '10.0.0.3', port: 4789 } },
      networks: () => Promise.resolve(networks),
    })),
  ]);
  const refused = '4789/udp fails: recvmsg ECONNREFUSED.';
  assert.deepEqual(
    found.map(({ subject, level, found: said }) => [subject, level, said]),
    [
      ['to h1', 'good', '2377/tcp answers, 4789/udp is not refused'],
      ['to h2', 'poor', '2377/tcp fails: connect ECONNREFUSED'],
      ['to h3', 'poor', `${refused} Check that h3 is up, and that its firewall opens UDP port 4789 to all nodes`],
      ['to h8', 'poor', '4790/udp fails: recvmsg ECONNREFUSED. Open UDP port 4790 to all nodes in the firewall of h8'],
      ['to h9', 'unknown', '4789/udp cannot be checked until h9 has tasks in a network that is not encrypted'],
      ['to h4', 'unknown', '4789/udp cannot be checked until h4 has an overlay network'],
      ['to h5', 'poor', `${refused} Open UDP port 4789 to all nodes in the firewall of h5`],
      ['to h6', 'poor', `${refused} h6 lacks overlay networks that it should have: "swarm network verify" lists them`],
      [
        'to h7',
        'poor',
        `${refused} The managers cannot tell whether h7 has overlay networks: no answer. "swarm node ls" shows its state`,
      ],
    ],
  );
});

test('check: a manager whose clock differs is reported', async () => {
  const HOUR = 3_600_000;
  const ahead = new Map([
    ['h1', 2 * HOUR],
    ['h2', -50 * HOUR],
    ['h3', undefined],
  ]);
  const reach: NetworkProber = {
    probeTcp: () => Promise.resolve(undefined),
    probeUdp: () => Promise.resolve(undefined),
    measureClockSkew: (at) => Promise.resolve(ahead.get(at)),
  };
  const found = await checkPeers(
    reach,
    [...ahead.keys()].map((name) => ({ name, manager: `${name}:2377` })),
  );
  assert.deepEqual(
    found.map(({ level, found: said }) => [level, said]),
    [
      ['poor', "2377/tcp answers, its clock is ahead of this host's by 2 hours. Synchronize both clocks with NTP"],
      ['poor', "2377/tcp answers, its clock is behind this host's by 2 days. Synchronize both clocks with NTP"],
      ['good', '2377/tcp answers'],
    ],
  );
});

test("check: a manager's time is read without a certificate", async (t) => {
  const clock = new SystemClock();
  const root = await TestRoot.create(clock, 'c1');
  const server = new RpcServer({ clock, log: silentLog });
  t.after(() => server.close({ graceMs: 0 }));
  const addr = await server.listenTls('127.0.0.1:0', new LiveIdentity(await root.identity('n1')));
  const [host = '', port] = addr.split(':');
  const late = new (class extends SystemClock {
    override now = (): number => Date.now() - 3_600_000;
  })();
  const ahead = await createNetworkProber(late).measureClockSkew(host, Number(port));
  assert.ok(Math.abs((ahead ?? 0) - 3_600_000) < 60_000, `${ahead}`);
  await server.close({ graceMs: 0 });
  assert.equal(await createNetworkProber(late).measureClockSkew(host, Number(port)), undefined);
});

test('check: a node without overlay networks passes, even if there are services', async (t) => {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  const socket = createSocket('udp4');
  await new Promise<void>((resolve) => socket.bind(0, '127.0.0.1', resolve));
  const { port } = socket.address();
  await new Promise<void>((resolve) => socket.close(resolve)); // so that the port refuses datagrams
  fake.cluster = makeCluster({ ...fake.cluster, data_path_port: port });
  fake.nodes.set('n2', makeNode({ id: 'n2', description: { hostname: 'h2', data_path_addr: '127.0.0.1' } }));
  fake.put(makeServiceSpec({ name: 'web' }));
  const check = (version = '1.2.4') => fake.swarm(['check'], { clock: new SystemClock(), version });
  fake.networks.verifies = { nodes: [{ node_id: 'n2' }] };
  assert.match(
    (await check('1.2.5')).out,
    /swarmd +WARNING +runs 1\.2\.4, while 1\.2\.5 is installed .*restart your own service, or end swarmd/,
  );
  fake.error = 'this node is not connected to a manager: cannot reach h1';
  assert.match((await check()).out, /node +WARNING +this node is not connected to a manager: cannot reach h1/);
  fake.error = '';
  const fresh = await check();
  assert.match(fresh.out, /to h2 +not checked +\d+\/udp cannot be checked until h2 has an overlay network/);
  assert.equal(fresh.code, 0);
  fake.networks.verifies = { nodes: [{ node_id: 'n2', facts: 3 }] };
  const closed = await check();
  assert.match(closed.out, /to h2 +WARNING +\d+\/udp fails: .*Open UDP port \d+ to all nodes/);
  assert.equal(closed.code, 1);
});

test('check: doubts about volumes are warnings, also without backups, and so is a suspect backup', async (t) => {
  const used = { node_id: 'n1', in_use: true, has_data: true };
  const backedUp = { ...used, id: 'db', name: 'db', policy: { backup: { target: 'vault' } } };
  let volumes = [makeVolume(backedUp), makeVolume({ ...used, id: 'files', name: 'files', missing: 'gone' })];
  const fake = await FakeSwarm.start({
    ListVolumes: () => ({ volumes }),
    ListBackupTargets: () => ({ targets: [] }),
  });
  t.after(() => fake.stop());
  const check = () => fake.swarm(['check'], { clock: new SystemClock() });
  const { code, out } = await check();
  assert.match(out, /^volumes +WARNING +The volume files had data on node \S+, but that is gone/m);
  assert.deepEqual([code, /^backups/m.test(out)], [1, false]);
  volumes = [makeVolume({ ...backedUp, backup_status: { suspect: { bytes: 20 } } })];
  assert.match((await check()).out, /^backups +WARNING +db: the last backup is suspect: .*backup --accept db"/m);
});

test('check: the port of encrypted networks is tried on nodes that run tasks in one', async (t) => {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  for (const id of ['n2', 'n3'])
    fake.nodes.set(id, makeNode({ id, description: { hostname: id, data_path_addr: '127.0.0.1' } }));
  const { id } = fake.networks.create({ name: 'secret', driver_config: { options: { encrypted: '' } } });
  const networks = [{ network_id: id, addresses: [] }];
  fake.tasks.set('t1', makeTask({ id: 't1', node_id: 'n2', status: { state: 'running' }, networks }));
  const { out } = await fake.swarm(['check'], { clock: new SystemClock() });
  assert.deepEqual([/to n2 .*4790\/udp/.test(out), /to n3 .*4790\/udp/.test(out)], [true, false]);
});

test('check: the engine is queried over its socket, and a missing program has no exit code', async (t) => {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  const socket = join(fake.dir, 'engine.sock');
  const server = createServer((request, response) => response.end(JSON.stringify({ asked: request.url })));
  t.after(() => server.close());
  await new Promise<void>((resolve) => server.listen(socket, resolve));
  const view = createHostView(() => Promise.resolve({ code: 127, output: '' }), `unix://${socket}`, new SystemClock());
  assert.deepEqual(await view.fetchFromEngine('/info'), { asked: '/info' });
  assert.equal((await view.run('nft', [])).code, undefined);
  assert.ok(view.freeBytes('/no/such/folder') > 0);
  assert.equal(view.isReadOnly(join(fake.dir, 'none')), false);
});
