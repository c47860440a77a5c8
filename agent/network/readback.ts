/**
 * Parses the JSON output of ip, bridge and nft into the host's devices and the kernel's current entries. An entry is a
 * bridge address, a neighbour, a forwarding entry, or an nftables chain or set element, as a string key with a string
 * value. So they can be compared with the desired entries (kernel-entries.ts). Pure.
 */
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { canonicalizeAddress } from '../../lib/ip.js';
import { isVxlan, parseDeviceVni, WIREGUARD_DEVICE } from '../../host/network/device-names.js';
import { entryKey, type KernelEntries } from './kernel-entries.js';
import {
  buildChainRules,
  hasBackendIndex,
  isDynamicChain,
  isSetName,
  SETS,
  type SetName,
} from '../../host/network/table.js';

/** A network device of the host. */
export interface HostDevice {
  name: string;
  mac: string;
  mtu: number;
  isUp: boolean;
  /** The bridge of which this device is a port; "" for none. */
  master: string;
  /** Global addresses, such as "10.0.1.1/24". For the WireGuard device, also link-local addresses. */
  addresses: string[];
  /** Set for a VXLAN device. `link` is the only device that sends its packets; "" allows every device. */
  vxlan: { vni: number; port: number; local: string; link: string; learning: boolean; proxy: boolean } | undefined;
  /** For a bridge: whether bridged packets pass the firewall's IP rules (nf_call_iptables). */
  callsIptables: boolean;
  /** `hairpin` and `learning` are the settings of a bridge port. */
  hairpin: boolean;
  learning: boolean;
}

interface IpLinkJson {
  ifname: string;
  flags: string[];
  mtu: number;
  master?: string;
  address?: string;
  linkinfo?: {
    info_kind?: string;
    info_data?: {
      id?: number;
      port?: number;
      local?: string;
      local6?: string;
      link?: string;
      learning?: boolean;
      proxy?: boolean;
      nf_call_iptables?: number | boolean;
    };
    info_slave_data?: { hairpin?: boolean; learning?: boolean };
  };
  addr_info?: { family: string; local: string; prefixlen: number; scope: string }[];
}

/** Parses all devices of the host from the output of `ip -json -details address show`. */
export function parseDevices(json: string): HostDevice[] {
  // Some versions of the tool print {} for devices that they leave out.
  return parseToolOutput('ip address', json, [], (links: IpLinkJson[]) =>
    links.filter((link) => 'ifname' in link).map(toHostDevice),
  );
}

function toHostDevice(link: IpLinkJson): HostDevice {
  const { info_kind: kind, info_data: data, info_slave_data: port } = link.linkinfo ?? {};
  const vxlan = kind === 'vxlan' && data ? data : undefined;
  return {
    name: link.ifname,
    mac: link.address ?? '',
    mtu: link.mtu,
    isUp: link.flags.includes('UP'),
    master: link.master ?? '',
    addresses: (link.addr_info ?? [])
      .filter(({ scope }) => scope === 'global' || link.ifname === WIREGUARD_DEVICE)
      .map(({ local, prefixlen }) => `${local}/${String(prefixlen)}`),
    vxlan: vxlan && {
      vni: vxlan.id ?? 0,
      port: vxlan.port ?? 0,
      local: vxlan.local ?? vxlan.local6 ?? '',
      link: vxlan.link ?? '',
      learning: vxlan.learning ?? false,
      proxy: vxlan.proxy ?? false,
    },
    callsIptables: kind === 'bridge' && Boolean(data?.nf_call_iptables),
    hairpin: port?.hairpin ?? false,
    learning: port?.learning ?? false,
  };
}

const isBridge = (device: string): boolean => device.startsWith('sw-') && parseDeviceVni(device) !== undefined;

/**
 * Returns the addresses of our bridges with a full-length prefix: the virtual IPs, and this node's address in the
 * ingress network.
 */
export function listAddressEntries(devices: readonly HostDevice[]): KernelEntries {
  const bridges = devices.filter(({ name }) => isBridge(name));
  const hostAddresses = bridges.flatMap(({ name, addresses }) =>
    addresses
      .filter((address) => /\/(32|128)$/.test(address))
      .map((address) => [entryKey.address(name, address), ''] as const),
  );
  return new Map(hostAddresses);
}

interface FdbEntryJson {
  mac: string;
  ifname?: string;
  dst?: string;
  flags: string[];
  state?: string;
}

/** Parses the output of `bridge -json fdb show`. */
export function parseForwardEntries(json: string): KernelEntries {
  return parseToolOutput('bridge fdb', json, [], (parsed: FdbEntryJson[]) => {
    const entries: KernelEntries = new Map();
    for (const { mac, ifname = '', dst, flags, state } of parsed) {
      if (!isVxlan(ifname)) continue;
      if (dst !== undefined && flags.includes('self'))
        entries.set(entryKey.forward(ifname, mac), canonicalizeAddress(dst));
      else if (state === 'static') entries.set(entryKey.port(ifname, mac), '');
    }
    return entries;
  });
}

interface NeighbourJson {
  dst: string;
  dev: string;
  lladdr?: string;
}

/** Parses the output of `ip -json neigh show nud permanent`. */
export function parseNeighbourEntries(json: string): KernelEntries {
  return parseToolOutput('ip neigh', json, [], (parsed: NeighbourJson[]) => {
    const entries: KernelEntries = new Map();
    for (const { dst, dev, lladdr } of parsed)
      if (isVxlan(dev) && lladdr !== undefined) entries.set(entryKey.neighbour(dev, canonicalizeAddress(dst)), lladdr);
    return entries;
  });
}

export interface ParsedNftTable {
  entries: KernelEntries;
  /** Rules, chains and declarations of sets, in a form that differs only if somebody has changed them. */
  structure: string;
}

type NftValue =
  | string
  | number
  | { concat: NftValue[] }
  | { prefix: { addr: string; len: number } }
  | { range: [NftValue, NftValue] }
  | { elem: { val: NftValue } };
type NftVerdict = { goto: { target: string } };
type NftElement = NftValue | [NftValue, NftValue | NftVerdict];
interface NftObject {
  set?: NftSetJson;
  map?: NftSetJson;
  chain?: { name: string; handle?: number };
  rule?: { chain: string; handle?: number };
}
interface NftSetJson {
  name: string;
  handle?: number;
  elem?: NftElement[];
}

/** Parses the output of `nft -j -s -n list table inet swarm`. */
export function parseNftTable(json: string): ParsedNftTable {
  return parseToolOutput('nft list table', json, { nftables: [] }, toParsedTable);
}

/**
 * The chains that we add and remove at runtime (`isDynamicChain`) are entries, and not part of the structure. The value
 * of such an entry is "" if the chain has the expected number of rules. Otherwise it is the actual number, so that the
 * entry differs from the desired one.
 */
function toParsedTable({ nftables }: { nftables: NftObject[] }): ParsedNftTable {
  const entries: KernelEntries = new Map();
  const structure: string[] = [];
  const ruleCounts = new Map<string, number>();
  for (const object of nftables) {
    const set = object.set ?? object.map;
    if (set) {
      if (isSetName(set.name)) for (const element of set.elem ?? []) addElement(entries, set.name, element);
      structure.push(JSON.stringify({ ...set, elem: undefined, handle: undefined }));
    }
    const chain = object.chain?.name ?? object.rule?.chain ?? '';
    if (isDynamicChain(chain)) ruleCounts.set(chain, (ruleCounts.get(chain) ?? 0) + (object.rule ? 1 : 0));
    else if (object.chain ?? object.rule)
      structure.push(JSON.stringify({ ...(object.chain ?? object.rule), handle: undefined }));
  }
  for (const [chain, rules] of ruleCounts)
    entries.set(entryKey.chain(chain), rules === buildChainRules(chain).length ? '' : `${String(rules)} rules`);
  return { entries, structure: structure.join('\n') };
}

function addElement(entries: KernelEntries, set: SetName, element: NftElement): void {
  const [key, value] = Array.isArray(element) ? [element[0], formatValue(element[1])] : [element, ''];
  const text = formatKey(key, findProtocolPart(set));
  entries.set(entryKey.element(set, hasBackendIndex(set) ? text.replace(/[^ ]+$/, parseBackendIndex) : text), value);
}

/** Returns the index of the protocol in the set's keys, or -1. */
const findProtocolPart = (set: SetName): number =>
  SETS[set].declaration.split(' . ').findIndex((part) => part.endsWith('inet_proto'));

/** On a system without a list of protocols, nft prints their numbers. */
const PROTOCOLS: Record<string, string> = { '6': 'tcp', '17': 'udp', '132': 'sctp' };

/**
 * Our load-balancing maps number the tasks behind an address (its backends), and store that index in nft's type for
 * packet priorities. nft prints this type as "none" for 0, and otherwise as two hexadecimal halves.
 */
function parseBackendIndex(text: string): string {
  if (text === 'none') return '0';
  const [high = '', low] = text.split(':');
  return low === undefined ? text : String(parseInt(high, 16) * 0x10000 + parseInt(low, 16));
}

function formatKey(value: NftValue, protocolPart?: number): string {
  if (typeof value === 'string') return value;
  if (typeof value === 'number') return String(value);
  if ('elem' in value) return formatKey(value.elem.val, protocolPart);
  if ('prefix' in value) return `${value.prefix.addr}/${String(value.prefix.len)}`;
  if ('range' in value) return value.range.map((end) => formatKey(end)).join('-'); // our nftables sets have no ranges
  const parts = value.concat.map((part) => formatKey(part));
  return parts.map((part, i) => (i === protocolPart ? (PROTOCOLS[part] ?? part) : part)).join(' . ');
}

const formatValue = (value: NftValue | NftVerdict): string =>
  typeof value === 'object' && 'goto' in value ? `goto ${value.goto.target}` : formatKey(value);

/**
 * Parses a tool's JSON output, and converts it with `convert`. An empty output, as older versions print it, counts as
 * `emptyValue`. Throws COMMAND_FAILED if the output is not valid JSON, which happens with some versions for rare kinds
 * of devices, or if `convert` fails: no tool's output may crash the daemon.
 */
export function parseToolOutput<T, R>(command: string, json: string, emptyValue: T, convert: (parsed: T) => R): R {
  const createError = (what: string, cause: unknown): Error =>
    swarmError('COMMAND_FAILED', { command, detail: `its answer is ${what}: ${getErrorMessage(cause)}` }, { cause });
  let parsed = emptyValue;
  try {
    if (json.trim() !== '') parsed = JSON.parse(json) as T;
  } catch (error) {
    throw createError('not valid JSON', error);
  }
  try {
    return convert(parsed);
  } catch (error) {
    throw createError('in an unexpected format', error);
  }
}
