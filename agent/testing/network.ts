/**
 * Shared by the tests of this folder: small records, and a host in memory. Its ip, bridge, nft and iptables do what the
 * real ones do with our input, and fail where those fail.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { must } from '../../lib/assert.js';
import { SimClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { SeededRandom } from '../../lib/random.js';
import { getCodec } from '../../proto/messages.js';
import { computeBridgeMac, computeNetworkFacts, computeContainerMac } from '../../model/network/facts.js';
import type { NetworkChanges, NetworkChangesInput } from '../../proto/gen/swarm/v1/NetworkChanges.js';
import type { NetworkEndpointInput } from '../../proto/gen/swarm/v1/NetworkEndpoint.js';
import type { NodeNetworkInput } from '../../proto/gen/swarm/v1/NodeNetwork.js';
import { FakeEngine } from './fake-engine.js';
import type { AttachedContainer } from '../../proto/types.js';
import type { CommandRunner } from '../network/commands.js';
import type { ProgramResult } from '../network/launcher.js';
import { DnsNameTable } from '../network/dns/names.js';
import { NodeNetworkController } from '../network/network-controller.js';
import { NO_NETWORK_CALLBACKS, type NetworkCallbacks } from '../network/options.js';
import { FALLBACK_TABLE } from '../../host/network/fallback-table.js';
import { BRIDGE_OPTION, ERROR_INLET_PREFIX, WIREGUARD_DEVICE } from '../../host/network/device-names.js';
import { FakeFilters } from './fake-mtu-errors.js';
import { FakeTable } from './fake-table.js';
import { FakeTunnel } from './fake-tunnel.js';
import type { PathProbeOptions } from '../network/paths/path-controller.js';
import type { HostDevice } from '../network/readback.js';
import { RESETS_REMOVAL_SCRIPT } from '../../host/network/resets-table.js';
import { findPackaging } from '../../host/distributions.js';
import { createDirtyRecords, NetworkRecordIndex } from '../network/records.js';
import { describeNetworkFact } from '../../model/network/fact-text.js';
import type { NetworkFact } from '../../proto/gen/swarm/v1/NetworkFact.js';

const changesCodec = getCodec<NetworkChangesInput, NetworkChanges>('NetworkChanges');
export const changesOf = (input: NetworkChangesInput): NetworkChanges => changesCodec.canonical(input);

export const networkRecord = (id: string, number: number, more: NodeNetworkInput = {}): NodeNetworkInput => ({
  id,
  name: `net-${id}`,
  vni: 4096 + number,
  ipam: [{ subnet: `10.0.${number}.0/24`, gateway: `10.0.${number}.1` }],
  data_path_port: 4789,
  ...more,
});
export const ingressRecord = (): NodeNetworkInput =>
  networkRecord('ing', 0, { name: 'ingress', ingress: true, node_address: '10.0.0.7/24' });
export const peerRecord = (n: number) => ({
  node_id: `node${n}`,
  addr: `192.168.0.${n}`,
  ingress_address: `10.0.0.${200 + n}`,
  ingress_mac: computeBridgeMac(`10.0.0.${200 + n}`),
});
export const endpointRecord = (
  task: string,
  service: string,
  networkId: string,
  address: string,
  more: NetworkEndpointInput = {},
): NetworkEndpointInput => ({
  key: `${task}/${networkId}`,
  network_id: networkId,
  task_id: task,
  service_id: service,
  node_id: 'self',
  name: `${service}.1.${task}`,
  addresses: [address],
  mac: computeContainerMac(address),
  serving: true,
  lasting_names: [],
  ...more,
});
export const serviceRecord = (service: string, networkId: string, virtual_ip: string, aliases: string[] = []) => ({
  key: `${service}/${networkId}`,
  network_id: networkId,
  service_id: service,
  name: service,
  aliases,
  virtual_ip,
});

/** Creates a node with a fake engine, a fake host, and a name server that only records its input. */
export function node(t: TestContext, log = silentLog) {
  const stateDir = mkdtempSync(join(tmpdir(), 'networks-'));
  t.after(() => rmSync(stateDir, { recursive: true }));
  const clock = new SimClock();
  const engine = new FakeEngine({ clock, images: { app: {} } });
  const host = new FakeHost(engine);
  const listening = new Set<string>();
  const attached: AttachedContainer[][] = [];
  let addr = '192.168.0.100';
  /** The problems at each call of `onCapabilitiesChange`. */
  const abilities: NodeNetworkController['problems'][] = [];
  /** Number of calls of `onRepaired`. */
  const repairs = { count: 0 };
  const names = { table: new DnsNameTable(new NetworkRecordIndex(), 'self') };
  const open = async (paths: Partial<PathProbeOptions & NetworkCallbacks> = {}): Promise<NodeNetworkController> => {
    const networks: NodeNetworkController = new NodeNetworkController({
      nodeId: 'self',
      engine,
      commands: host,
      stateDir,
      selfAddr: () => addr,
      sendSyn: undefined,
      sendProbe: undefined,
      ownPort: () => undefined,
      listeners: [],
      ...NO_NETWORK_CALLBACKS,
      ...paths,
      onAttached: (containers) => attached.push(containers),
      onCapabilitiesChange: () => abilities.push(networks.problems),
      onRepaired: () => void repairs.count++,
      clock,
      random: new SeededRandom(1),
      log,
      nameServer: {
        update: (...told) => (names.table = new DnsNameTable(...told)),
        listen: (gateways) => {
          listening.clear();
          for (const gateway of gateways) listening.add(gateway);
          return Promise.resolve('');
        },
        close: () => Promise.resolve(listening.clear()),
      },
    });
    await networks.open();
    return networks;
  };
  /** Starts a container in one of the engine's networks. Returns its id. */
  const run = async (name: string, network: string, address: string, Labels = {}): Promise<string> => {
    const NetworkingConfig = { EndpointsConfig: { [network]: { IPAMConfig: { IPv4Address: address } } } };
    const config = { name, Image: 'app', Labels, HostConfig: { NetworkMode: network }, NetworkingConfig };
    const { id } = await engine.createContainer(config);
    await engine.startContainer(id);
    return id;
  };
  const move = (to: string) => (addr = to);
  return { clock, engine, host, names, listening, attached, abilities, repairs, open, run, stateDir, move };
}

/** Label of a task's container. */
export const OF_TASK = { 'com.docker.swarm.task.id': 't1' };

export function expected(...changes: NetworkChangesInput[]): NetworkFact[] {
  const records = new NetworkRecordIndex();
  for (const each of changes) records.apply(changesOf(each), 'increment', createDirtyRecords());
  return computeNetworkFacts(records, 'self');
}

export const toSentences = (facts: readonly NetworkFact[]): string[] => facts.map(describeNetworkFact).sort();

export const WEB: NetworkChangesInput = {
  update_networks: [ingressRecord(), networkRecord('a', 1)],
  update_peers: [peerRecord(1)],
  update_services: [serviceRecord('web', 'a', '10.0.1.2')],
  update_endpoints: [
    endpointRecord('t1', 'web', 'a', '10.0.1.11'),
    endpointRecord('t2', 'web', 'a', '10.0.1.12', { node_id: 'node1' }),
    endpointRecord('t2', 'web', 'ing', '10.0.0.12', { node_id: 'node1' }),
  ],
  update_ports: [{ key: 'tcp/8080', service_id: 'web', protocol: 'tcp', published_port: 8080, target_port: 80 }],
};
/** A host with only the parts that networks need. */
export class FakeHost implements CommandRunner {
  packaging = findPackaging('ID=debian', new Set(['apt']));
  /** What the trial of networks prints. */
  trial = '@end rules 0\n@end devices 0\n';
  readonly table = new FakeTable();
  /** Text of the table of agent/network/dns/fallback.ts, if it exists. */
  fallback: string | undefined;
  readonly devices = new Map<string, HostDevice>();
  readonly filters = new FakeFilters(this.devices);
  /** Forwarding entries: "dev mac" to the VTEP. `ports` are those of bridges. */
  readonly forwards = new Map<string, string>();
  readonly ports = new Set<string>();
  /** "dev address" to the hardware address. */
  readonly neighbours = new Map<string, string>();
  readonly rules: string[] = [];
  /** Rules of the chain INPUT. */
  readonly inputRules: string[] = [];
  /** Rules of the chain INPUT in ip6tables. */
  readonly input6Rules: string[] = [];
  /** Whether the host has the tool wg, and WireGuard in its kernel. */
  hasWireguard = false;
  readonly tunnel = new FakeTunnel();
  /** Alias of the tunnel's device: `ip link set dev DEVICE alias …`. */
  #alias = '';
  /** Devices that cannot become ports, because their bridge is missing. */
  readonly loose = new Set<string>();
  routes: { dst: string; dev: string }[] = [{ dst: '192.168.0.0/24', dev: 'eth0' }];
  /** Output of `conntrack -L`, by protocol. */
  readonly flows: Record<string, string> = {};
  readonly forgotten: string[] = [];
  readonly sysctls = new Map([['net.ipv4.ip_forward', '1']]);
  /** The programs that have run, with their input. */
  readonly runs: { argv: string; input: string }[] = [];
  /** Programs end only when this has resolved. */
  paused: Promise<void> | undefined;
  /** The next run of a program fails with this message. */
  readonly failNext = new Map<string, string>();
  /** Each run of a program fails with this message. */
  readonly failAlways = new Map<string, string>();
  /** Programs that are not installed. */
  readonly missing = new Set<string>();
  /** Returns a message for each command that must fail. */
  refuse: ((argv: string) => string | undefined) | undefined;
  /** Lines of a batch fail if they contain one of these texts. */
  readonly refused = new Set<string>();
  readonly #engine: FakeEngine;
  /** Ids of the engine's networks whose bridges were deleted. */
  readonly #lost = new Set<string>();

  constructor(engine: FakeEngine) {
    this.#engine = engine;
    this.devices.set('eth0', { ...device('eth0'), addresses: ['192.168.0.100/24'] });
  }

  /** Deletes a bridge, like `ip link delete`. The engine does not notice. */
  lose(bridge: string): void {
    const network = this.#engine.networks?.find(({ options }) => options[BRIDGE_OPTION] === bridge);
    this.#lost.add(must(network, `the network of ${bridge}`).id);
    this.#forget(bridge);
  }
  /** Returns the input or the arguments of this program's runs, and clears the list of all runs. */
  ran(program: string): string[] {
    return this.runs.splice(0).flatMap(({ argv, input }) => (argv.startsWith(program) ? [input || argv] : []));
  }

  async run(argv: readonly string[], input = ''): Promise<ProgramResult> {
    if (argv[0] === 'sh' && argv[4] === 'wg') return this.run(argv.slice(4), input); // see setKeyCommand
    this.runs.push({ argv: argv.join(' '), input });
    this.#bridges();
    await this.paused;
    const failure =
      this.refuse?.(argv.join(' ')) ?? this.failNext.get(argv[0] ?? '') ?? this.failAlways.get(argv[0] ?? '');
    this.failNext.delete(argv[0] ?? '');
    if (failure !== undefined) return { code: 1, stdout: '', stderr: failure };
    if (this.missing.has(argv[0] ?? '')) return { code: 127, stdout: '', stderr: `${argv[0]}: not found` };
    return this.#answer(argv, input);
  }

  #answer(argv: readonly string[], input: string): ProgramResult {
    const said = (stdout: string): ProgramResult => ({ code: 0, stdout, stderr: '' });
    const outcome = (stderr: string): ProgramResult => ({ code: stderr === '' ? 0 : 1, stdout: '', stderr });
    const line = argv.join(' ');
    if (line === 'ip -json -details address show')
      return said(JSON.stringify([...this.devices.values()].map(linkJson)));
    if (line.startsWith('ip -4 -json route show')) return said(JSON.stringify(this.routes));
    if (line.startsWith('ip -json neigh')) {
      const all = [...this.neighbours].map(([key, lladdr]) => ({
        dev: key.split(' ')[0],
        dst: key.split(' ')[1],
        lladdr,
      }));
      return said(JSON.stringify(all));
    }
    if (line === 'bridge -json fdb show') return said(JSON.stringify(this.#forwardsJson()));
    if (input.startsWith(`table ${FALLBACK_TABLE}\n`)) {
      this.fallback = input.includes('{') ? input : undefined;
      return said('');
    }
    if (line === `nft list table ${FALLBACK_TABLE}`)
      return this.fallback === undefined ? outcome('Error: No such file or directory') : said(this.fallback);
    if (argv[0] === 'unshare') return said(this.trial);
    if (argv[0] === 'tc') return this.filters.run(input);
    if (line === 'nft -f -') return outcome(this.table.load(input.replace(RESETS_REMOVAL_SCRIPT, '')));
    if (line === 'nft -j -s -n list chains') return said('{"nftables":[]}');
    if (line.startsWith('nft -j -s -n list')) {
      return this.table.exists ? said(this.table.json()) : outcome('Error: No such file or directory');
    }
    if (argv.includes('-batch')) return outcome(this.#batch(argv, input));
    if (argv[0] === 'wg') return this.#wg(argv.slice(1), input);
    if (line === `ip link add ${WIREGUARD_DEVICE} type wireguard`) return outcome(this.#addTunnel());
    if (line === `ip link delete dev ${WIREGUARD_DEVICE}`) return outcome(this.#ip(argv.slice(1)));
    if (line.startsWith(`ip link set dev ${WIREGUARD_DEVICE} alias `)) {
      this.#alias = argv[6] ?? '';
      return said('');
    }
    if (line === `ip -json link show dev ${WIREGUARD_DEVICE}`)
      return this.devices.has(WIREGUARD_DEVICE)
        ? said(JSON.stringify([{ ifname: WIREGUARD_DEVICE, ifalias: this.#alias }]))
        : outcome(`Device "${WIREGUARD_DEVICE}" does not exist.`);
    if (argv[0] === 'wireguard-go') return { code: 127, stdout: '', stderr: '' };
    if (argv[0] === 'iptables' || argv[0] === 'ip6tables') return this.#iptables(argv[0], argv.slice(3));
    if (line.startsWith('sysctl -e')) {
      const known = argv
        .slice(2)
        .flatMap((name) => (this.sysctls.has(name) ? `${name} = ${this.sysctls.get(name)}\n` : []));
      return said(known.join(''));
    }
    if (line.startsWith('sysctl -q -w')) {
      for (const setting of argv.slice(3)) {
        const [name = '', value = ''] = setting.split('=');
        this.sysctls.set(name, value);
      }
    }
    if (line.startsWith('conntrack -L') && line.endsWith('-f ipv6')) return said('');
    if (line.startsWith('conntrack -L')) return said(this.flows[argv[3] ?? ''] ?? '');
    if (line.startsWith('conntrack -D')) this.forgotten.push(line);
    return said('');
  }

  #wg([verb = '', device = '', ...words]: readonly string[], input: string): ProgramResult {
    if (!this.hasWireguard) return { code: 127, stdout: '', stderr: '' };
    if (verb === '--version') return { code: 0, stdout: 'wireguard-tools v1.0', stderr: '' };
    if (!this.devices.has(device)) return { code: 1, stdout: '', stderr: 'Unable to access interface: No such device' };
    return this.tunnel.run(verb, words, input);
  }
  #addTunnel(): string {
    if (!this.hasWireguard) return 'Error: Unknown device type.';
    if (this.devices.has(WIREGUARD_DEVICE)) return 'RTNETLINK answers: File exists';
    this.devices.set(WIREGUARD_DEVICE, { ...device(WIREGUARD_DEVICE), mtu: 1420, isUp: false });
    this.tunnel.reset();
    this.#alias = '';
    return '';
  }

  #batch(argv: readonly string[], input: string): string {
    const errors: string[] = [];
    for (const line of input.trim().split('\n')) {
      const isRefused = [...this.refused].some((part) => line.includes(part));
      const make = (): string => (argv[0] === 'ip' ? this.#ip(line.split(' ')) : this.#fdb(line.split(' ')));
      const error = isRefused ? 'RTNETLINK answers: No buffer space available' : make();
      if (error === '') continue;
      errors.push(`${error}: ${line}`);
      if (!argv.includes('-force')) break;
    }
    return errors.join('\n');
  }
  #ip(words: string[]): string {
    const after = (word: string): string => words[words.indexOf(word) + 1] ?? '';
    const [object, verb, subject = ''] = words;
    if (object === 'link' && words.includes('veth')) {
      for (const name of [subject, after('name')]) this.devices.set(name, { ...device(name), isUp: false });
      return '';
    }
    if (object === 'link' && verb === 'add') {
      if (words.includes('dev') && !this.devices.has(after('dev'))) return 'Cannot find device';
      const vxlan = {
        vni: Number(after('id')),
        port: Number(after('dstport')),
        local: after('local'),
        link: words.includes('dev') ? after('dev') : '',
        learning: false,
        proxy: true,
      };
      this.devices.set(subject, { ...device(subject), isUp: false, learning: true, vxlan });
      return '';
    }
    const name = words.includes('dev') ? after('dev') : subject;
    const found = this.devices.get(name);
    if (!found) return 'Cannot find device';
    switch (object) {
      case 'link':
        if (verb === 'delete') this.#forget(name);
        else if (words.includes('master') && this.loose.has(name)) return 'Cannot find device';
        else this.#setLink(found, words, after);
        return '';
      case 'route':
        return '';
      case 'address':
        if (verb === 'replace') found.addresses = [...new Set([...found.addresses, subject])];
        else if (!found.addresses.includes(subject)) return 'Cannot assign requested address';
        else found.addresses = found.addresses.filter((address) => address !== subject);
        return '';
      default:
        if (verb === 'replace') this.neighbours.set(`${name} ${subject}`, after('lladdr'));
        else if (!this.neighbours.delete(`${name} ${subject}`)) return 'No such file or directory';
        return '';
    }
  }
  #setLink(found: HostDevice, words: readonly string[], after: (word: string) => string): void {
    if (words.includes('mtu')) found.mtu = Number(after('mtu'));
    if (words.includes('master')) found.master = after('master');
    if (words.includes('learning')) found.learning = false;
    if (words.includes('hairpin')) found.hairpin = true;
    if (words.includes('nf_call_iptables')) found.callsIptables = true;
    if (words.includes('address')) found.mac = after('address');
    if (words.at(-1) === 'up') found.isUp = true;
  }
  #fdb(words: string[]): string {
    const [, verb, mac = '', , name = ''] = words;
    const key = `${name} ${mac}`;
    if (!this.devices.has(name)) return 'Cannot find device';
    const isPort = words.includes('master');
    if (verb === 'replace') {
      if (isPort && this.devices.get(name)?.master === '') return 'RTNETLINK answers: Operation not supported';
      if (isPort) this.ports.add(key);
      else this.forwards.set(key, words[words.indexOf('dst') + 1] ?? '');
      return '';
    }
    return (isPort ? this.ports : this.forwards).delete(key) ? '' : 'No such file or directory';
  }
  #forwardsJson(): object[] {
    const parts = (key: string) => ({ ifname: key.split(' ')[0], mac: key.split(' ')[1] });
    return [
      ...[...this.forwards].map(([key, dst]) => ({ ...parts(key), dst, flags: ['self'], state: 'permanent' })),
      ...[...this.ports].map((key) => ({ ...parts(key), flags: [], state: 'static' })),
    ];
  }
  #iptables(program: string, [verb = '', chain = '', ...rule]: readonly string[]): ProgramResult {
    const inputRules = program === 'iptables' ? this.inputRules : this.input6Rules;
    const text = rule.join(' ');
    if (verb === '-S') {
      const lines = [
        ...inputRules.map((each) => `-A INPUT ${each}`),
        ...(program === 'iptables' ? this.rules : []).map((each) => `-A DOCKER-USER ${each}`),
      ];
      return {
        code: 0,
        stdout: ['-P FORWARD DROP', '-N DOCKER-USER', ...lines, '-A DOCKER-USER -j RETURN'].join('\n'),
        stderr: '',
      };
    }
    const rules = { 'DOCKER-USER': this.rules, INPUT: inputRules }[chain];
    if (!rules) return { code: 1, stdout: '', stderr: `iptables: no chain ${chain}` };
    if (verb === '-I') rules.unshift(text);
    else rules.splice(rules.indexOf(text), 1);
    return { code: 0, stdout: '', stderr: '' };
  }

  /** Creates and removes the engine's own bridges. */
  #bridges(): void {
    const { networks } = this.#engine;
    if (!networks) return; // the engine is away, and its bridges stay
    const wanted = new Map(
      networks.flatMap((network) =>
        network.options[BRIDGE_OPTION] ? [[network.options[BRIDGE_OPTION], network]] : [],
      ),
    );
    for (const [name, { id, subnets }] of wanted) {
      const addresses = subnets.map(({ subnet, gateway }) => `${gateway}/${subnet.split('/')[1] ?? ''}`);
      if (!this.devices.has(name) && !this.#lost.has(id)) this.devices.set(name, { ...device(name), addresses });
    }
    for (const name of this.devices.keys()) if (name.startsWith('sw-') && !wanted.has(name)) this.#forget(name);
  }
  #forget(name: string): void {
    this.devices.delete(name);
    this.filters.targets.delete(name);
    this.devices.delete(name.replace(/^icmp-/, ERROR_INLET_PREFIX)); // the other end of a veth pair
    for (const { name: other, vxlan } of [...this.devices.values()]) if (vxlan?.link === name) this.#forget(other);
    const isOf = (key: string): boolean => key.startsWith(`${name} `);
    for (const map of [this.forwards, this.neighbours]) for (const key of map.keys()) if (isOf(key)) map.delete(key);
    for (const key of this.ports) if (isOf(key)) this.ports.delete(key);
  }
}

function device(name: string): HostDevice {
  return {
    name,
    mac: '02:00:00:00:00:01',
    mtu: 1500,
    isUp: true,
    master: '',
    addresses: [],
    vxlan: undefined,
    callsIptables: false,
    hairpin: false,
    learning: false,
  };
}

function linkJson({
  name,
  mac,
  mtu,
  isUp,
  master,
  addresses,
  vxlan,
  callsIptables,
  hairpin,
  learning,
}: HostDevice): object {
  return {
    ifname: name,
    address: mac,
    mtu,
    master,
    flags: isUp ? ['UP'] : [],
    linkinfo: {
      ...(vxlan ? { info_kind: 'vxlan', info_data: { ...vxlan, id: vxlan.vni } } : {}),
      ...(name.startsWith('sw-')
        ? { info_kind: 'bridge', info_data: { nf_call_iptables: Number(callsIptables) } }
        : {}),
      info_slave_data: { hairpin, learning },
    },
    addr_info: addresses.map((address) => {
      const [local, prefixlen] = address.split('/');
      return { family: 'inet', local, prefixlen: Number(prefixlen), scope: 'global' };
    }),
  };
}
