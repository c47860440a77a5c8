import assert from 'node:assert/strict';
import test from 'node:test';
import { makeNode } from '../../../proto/objects.js';
import { parseHostFacts, type HostPreparationFacts } from './facts.js';
import { listJoiningHostAddresses, listNodeAddresses, needsNat, listNodePorts } from './peers.js';
import { describeStep, isRequiredStep, planPreparation, type PreparationOptions } from './plan.js';

type Lines = Record<string, string | string[]>;

const TOOLS = ['nft', 'conntrack', 'iptables', 'ip', 'tc', 'sysctl', 'wg', 'git', 'ssh'];
const FIT = {
  wireguard: 'kernel',
  system: 'Linux',
  ids: 'debian ',
  systemd: 'yes',
  engine: '28.5.1',
  program: [...TOOLS, 'apt', 'docker'],
};
const BARE = { engine: '', program: ['apt', 'dnf', 'ip', 'tc', 'sysctl'] };
const NO_CHOICE = { listen_addr: '', advertise_addr: '', data_path_addr: '' };
const PORTS = listNodePorts([], 0, NO_CHOICE);
const OPTIONS: PreparationOptions = {
  hasOwnEngine: false,
  runtime: undefined,
  peers: { addresses: ['10.0.0.1'], ports: PORTS },
};

const factsWith = (lines: Lines): HostPreparationFacts =>
  parseHostFacts(
    Object.entries({ ...FIT, ...lines })
      .flatMap(([name, values]) => [values].flat().map((value) => `${name}=${value}`))
      .join('\n'),
  );

function plan(lines: Lines, options: Partial<PreparationOptions> = {}): string {
  const { steps, obstacles } = planPreparation(factsWith(lines), { ...OPTIONS, ...options });
  return (obstacles.length > 0 ? obstacles.map((obstacle) => `No: ${obstacle}`) : steps.map(describeStep)).join('\n');
}

test('a host that has everything gets nothing, also with the oldest engine', () => {
  assert.equal(plan({ engine: '20.10.5+dfsg1' }), '');
  assert.match(plan({ engine: '19.03.8' }), /^No: Docker Engine 19.03.8 is too old/);
});

test('the packages are those of the distribution, or of its nearest relative', () => {
  assert.match(
    plan({ ...BARE, ids: 'linuxmint ubuntu debian' }),
    /^Install with apt: docker.io, nftables, conntrack, iptables, wireguard-tools, git, openssh-client \(.*\nStart Docker Engine.*$/,
  );
  assert.match(plan({ ...BARE, ids: 'fedora ' }), /^Install with dnf: moby-engine, nftables, conntrack-tools/);
  assert.match(plan({ ...BARE, ids: 'amzn fedora' }), /^Install with dnf: docker, /);
});

test('where we cannot install an engine, the user learns how', () => {
  assert.match(plan({ ...BARE, ids: 'rocky rhel centos fedora' }), /^No: Docker Engine is missing.*install\/rhel/);
  assert.match(plan({ ...BARE, ids: 'ol fedora' }), /^No: Docker Engine is missing.*install\/rhel/);
  assert.match(plan({ ...BARE, ids: 'constructor' }), /^No: .*docs.docker.com/);
  assert.match(plan({ ...BARE, ids: 'amzn centos rhel fedora', program: [] }), /^No: .*docs.docker.com/);
  assert.match(plan({ ...BARE, systemd: '' }), /^No: .*apt-get install docker.io/);
  assert.equal(plan({ system: 'Darwin' }), 'No: It runs Darwin, and a node needs Linux.');
});

test('an engine that is there is at most started', () => {
  const stopped = { engine: '', dockerd: 'Docker version 26.1.5, build 411e817' };
  assert.match(plan(stopped), /^Start Docker Engine.*$/);
  assert.match(plan({ ...stopped, systemd: '' }), /^No: Docker Engine does not run/);
  assert.equal(plan({ ...stopped, program: [...TOOLS, 'apt'], socket: 'yes' }), '');
  assert.equal(
    plan({ program: ['apt', 'docker', 'ip', 'tc', 'sysctl', 'iptables'] }),
    'Install with apt: nftables, conntrack, wireguard-tools, git, openssh-client',
  );
});

test('an engine from snap is refused, unless the host has another, or the user names one', () => {
  assert.match(plan({ snap: 'yes' }), /^No: Its Docker Engine is a snap.*snap remove docker/);
  assert.equal(plan({ snap: 'yes', dockerd: 'Docker version 28.5.1' }), '');
  assert.equal(plan({ snap: 'yes' }, { hasOwnEngine: true }), '');
});

test('packages that a broken run has only unpacked are installed again', () => {
  const broken = { engine: '', dockerd: 'Docker version 26.1.5', unfinished: ['docker.io', 'conntrack', 'vim'] };
  assert.match(plan(broken), /^Install with apt: docker.io, conntrack \(/);
});

test('a firewall gets the rules that it lacks', () => {
  const peers = { addresses: ['10.0.0.1', '10.0.0.11'], ports: PORTS };
  const rule = ['2377 proto tcp', '4789:4790 proto udp'].map((to) => `ufw allow from 10.0.0.11 to any port ${to}`);
  assert.equal(plan({ firewall: 'ufw', rule }, { peers }), 'Open in ufw: 2377/tcp, 4789-4790/udp, only for 10.0.0.1');
  assert.equal(plan({ firewall: 'ufw' }, { peers: { addresses: [], ports: PORTS } }), '');
});

test('libatomic is installed before a Node.js that needs it, where it is missing', () => {
  const runtime = { description: 'Node.js 26.1.0', needsLibatomic: true };
  const libatomic = 'missing';
  assert.match(plan({ libatomic }, { runtime }), /^Install with apt: libatomic1\n.*Node.js 26/);
  const fedora = { libatomic, ids: 'fedora', program: [...TOOLS, 'dnf', 'docker'] };
  assert.match(plan(fedora, { runtime }), /^Install with dnf: libatomic\n/);
  assert.match(plan({ libatomic, ids: 'suse' }, { runtime }), /^No: Node.js 26.1.0 needs libatomic.so.1. Install/);
  assert.doesNotMatch(plan({}, { runtime }), /libatomic/);
  assert.doesNotMatch(plan({ libatomic }, { runtime: { ...runtime, needsLibatomic: false } }), /libatomic/);
});

test("the distribution's engine gets buildx, unless its docker command has BuildKit built in", () => {
  for (const ids of ['debian', 'ubuntu', 'fedora']) assert.match(plan({ ...BARE, ids }), /\(and .*docker-buildx/);
  assert.equal(plan({ buildx: 'missing' }), 'Install with apt: docker-buildx');
  assert.equal(plan({ buildx: 'missing', engine: '20.10.24+dfsg1' }), '');
});

test('a kernel without WireGuard gets wireguard-go', () => {
  assert.equal(plan({ wireguard: '' }), 'Install with apt: wireguard-go');
});

test('a node behind NAT is let in from anywhere, but not at the port of plain VXLAN', () => {
  const peers = { addresses: [], ports: PORTS, areBehindNat: true };
  assert.match(plan({ firewall: 'ufw' }, { peers }), /^Open in ufw: 2377\/tcp, 4790\/udp, for all addresses/);
  assert.equal(plan({ firewall: 'ufw', rule: ['ufw allow 2377/tcp', 'ufw allow 4790/udp'] }, { peers }), '');
  assert.ok(needsNat(['192.168.1.5'], '203.0.113.1'));
  assert.ok(!needsNat(['192.168.1.5'], '10.0.0.1'));
  assert.ok(!needsNat(['10.0.0.5', '203.0.113.5'], '203.0.113.1'));
});

test('a host that could join before needs no step now', () => {
  const needs = (lines: Lines, runtime?: PreparationOptions['runtime']) =>
    planPreparation(factsWith(lines), { ...OPTIONS, runtime }).steps.some(isRequiredStep);
  assert.ok(!needs({ program: ['apt', 'docker'], firewall: 'firewalld' }));
  assert.ok(needs(BARE));
  assert.ok(needs({}, { description: 'Node.js 24.1.0', needsLibatomic: false }));
});

test("a newcomer is let in at the address of its route, and at those of the user's flags", () => {
  const address = ['203.0.113.5 eth0', '10.0.0.5 eth1', '172.17.0.1 docker0', '2001:db8::5 eth0'];
  const of = (lines: Lines, choice = {}) =>
    listJoiningHostAddresses(factsWith(lines), '10.0.0.1', { ...NO_CHOICE, ...choice });
  const routed = { address, source: '10.0.0.5' };
  assert.deepEqual(of(routed, { listen_addr: '0.0.0.0:2377' }), ['10.0.0.5']);
  assert.deepEqual(of(routed, { data_path_addr: 'eth0' }), ['10.0.0.5', '203.0.113.5']);
  assert.deepEqual(of(routed, { advertise_addr: '[2001:DB8::0:7]:2377' }), ['10.0.0.5', '2001:db8::7']);
  assert.deepEqual(of({ address: ['2001:db8::5', '10.0.0.5', '172.17.0.1'], source: 'any' }), ['10.0.0.5']);
});

test("the ports and the nodes' addresses are those of the swarm", () => {
  const node = makeNode({
    status: { addr: '10.0.0.1' },
    manager_status: { addr: '10.0.0.1:3000' },
    description: { data_path_addr: '10.1.0.1' },
  });
  assert.deepEqual(listNodeAddresses(node), ['10.0.0.1', '10.1.0.1']);
  assert.deepEqual(listNodePorts([node], 7000, { ...NO_CHOICE, listen_addr: 'eth1:3000' }), [
    { protocol: 'tcp', first: 3000, last: 3000 },
    { protocol: 'udp', first: 7000, last: 7001 },
  ]);
});
