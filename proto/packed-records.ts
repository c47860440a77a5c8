/**
 * A dictionary compression that shrinks the network records of endpoints and peers to an eighth
 * (`Assignments.packed_records`). An endpoint is a task in an overlay network, which is `serving` while it gets new
 * connections. A peer is another node. These records are most of what managers send to agents. They consist mostly of
 * ids as text, and of fields that can be derived from others or that many records share.
 *
 * The bytes are a series of items, each beginning with its tag. Shared values are entries ("words") of the dictionary:
 * each is sent once in an agent's session, and records refer to it by number. A word is a node id, or a pattern, which
 * is an endpoint without the fields that differ between tasks. A record's bytes are the same for all sessions of a
 * manager.
 *
 *     node       number, id
 *     pattern    number, NetworkEndpoint: what the tasks of a service share in one network
 *     endpoint   pattern, node, task id, IPv4 address, slot or host, other addresses; `serving` has a tag of its own
 *     peer       node, IPv4 address, IPv4 ingress address, NetworkPeer: its other fields
 */
import protobuf from 'protobufjs/minimal.js';
import { must } from '../lib/assert.js';
import type { NetworkEndpoint } from './gen/swarm/v1/NetworkEndpoint.js';
import type { NetworkPeer } from './gen/swarm/v1/NetworkPeer.js';
import { getCodec } from './messages.js';
import type { ProtoReader, ProtoWriter } from './wire.js';

const TAG = { node: 1, pattern: 2, endpoint: 3, serving: 4, peer: 5 };
const endpointCodec = getCodec<NetworkEndpoint, NetworkEndpoint>('NetworkEndpoint');
const peerCodec = getCodec<NetworkPeer, NetworkPeer>('NetworkPeer');

export interface DictionaryWord {
  number: number;
  /** The encoded item that defines the word. */
  definition: Uint8Array;
}
export interface PackedRecord {
  /** The words that must be sent before `item`. */
  words: readonly DictionaryWord[];
  item: Uint8Array;
}

/**
 * Packs records, and numbers new words from 0. Returns undefined for an unusual record, which must be sent unpacked.
 */
export class RecordPacker {
  readonly #words = new Map<string, DictionaryWord>();

  /** The number of words in the dictionary. */
  get size(): number {
    return this.#words.size;
  }

  packEndpoint(endpoint: NetworkEndpoint): PackedRecord | undefined {
    const { key, network_id, task_id, node_id, name, lasting_names, addresses, mac, serving } = endpoint;
    const [address = '', ...otherAddresses] = addresses;
    const ip = parseIpv4(address);
    if (!ip || !ID_PATTERN.test(task_id) || !ID_PATTERN.test(node_id)) return undefined;
    if (key !== `${task_id}/${network_id}` || mac !== deriveMac(ENDPOINT_MAC, ip)) return undefined;
    if ([name, ...lasting_names].some((value) => PLACEHOLDERS.some((placeholder) => value.includes(placeholder))))
      return undefined;

    /**
     * The DNS label that tells this task from the others of its service: its slot number or, in a global service, its
     * host's name. `lasting_names` are the DNS names that stay when a task is replaced.
     */
    const slotOrHost =
      lasting_names.at(-1)?.split('.')[0] ?? name.split('.').findLast((label) => SLOT.test(label)) ?? '';
    const insertPlaceholders = (text: string): string =>
      replaceLabels(text, [task_id, node_id, slotOrHost], PLACEHOLDERS);
    const names = { name: insertPlaceholders(name), lasting_names: lasting_names.map(insertPlaceholders) };
    const shared = endpointCodec.encode({ ...endpoint, ...BLANK_OWN_FIELDS, ...names });
    const pattern = this.#internWord(TAG.pattern, shared.toString('latin1'), (writer) => writer.bytes(shared));
    const node = this.#internNode(node_id);
    const writer = startItem(serving ? TAG.serving : TAG.endpoint, pattern.number).uint32(node.number);
    writeId(writer, task_id).fixed32(ip.readUInt32LE()).string(slotOrHost).uint32(otherAddresses.length);
    for (const value of otherAddresses) writer.string(value);
    return { words: [pattern, node], item: writer.finish() };
  }

  packPeer(peer: NetworkPeer): PackedRecord | undefined {
    const [ip, ingress] = [parseIpv4(peer.addr), parseIpv4(peer.ingress_address)];
    if (!ip || !ingress || !ID_PATTERN.test(peer.node_id) || peer.ingress_mac !== deriveMac(BRIDGE_MAC, ingress))
      return undefined;
    const node = this.#internNode(peer.node_id);
    const otherFields = peerCodec.encode({ ...peer, node_id: '', addr: '', ingress_address: '', ingress_mac: '' });
    const writer = startItem(TAG.peer, node.number).fixed32(ip.readUInt32LE()).fixed32(ingress.readUInt32LE());
    return { words: [node], item: writer.bytes(otherFields).finish() };
  }

  #internNode(id: string): DictionaryWord {
    return this.#internWord(TAG.node, id, (writer) => writeId(writer, id));
  }
  #internWord(tag: number, text: string, write: (writer: ProtoWriter) => ProtoWriter): DictionaryWord {
    const [key, number] = [`${tag} ${text}`, this.#words.size];
    return this.#words.getOrInsertComputed(key, () => ({ number, definition: write(startItem(tag, number)).finish() }));
  }
}

/** Reads the packed records of one session. A word replaces an earlier one with its number. */
export class RecordUnpacker {
  readonly #nodes = new Map<number, string>();
  readonly #patterns = new Map<number, NetworkEndpoint>();

  /** Adds the records to `changes`. Throws if the bytes are damaged. */
  unpack(bytes: Buffer, changes: { update_endpoints: NetworkEndpoint[]; update_peers: NetworkPeer[] }): void {
    const reader = protobuf.Reader.create(bytes);
    while (reader.pos < reader.len) {
      const [tag, number] = [reader.uint32(), reader.uint32()];
      if (tag === TAG.node) this.#nodes.set(number, readId(reader));
      else if (tag === TAG.pattern) this.#patterns.set(number, endpointCodec.decode(reader.bytes()));
      else if (tag === TAG.peer) changes.update_peers.push(this.#readPeer(reader, number));
      else if (tag === TAG.endpoint || tag === TAG.serving)
        changes.update_endpoints.push(this.#readEndpoint(reader, number, tag === TAG.serving));
      else throw new Error(`a packed record has the unknown tag ${tag}`);
    }
  }

  #readEndpoint(reader: ProtoReader, number: number, serving: boolean): NetworkEndpoint {
    const pattern = must(this.#patterns.get(number), 'the pattern of a packed endpoint');
    const node_id = this.#getNodeId(reader.uint32());
    const [task_id, ip, slotOrHost] = [readId(reader), readBytes(reader, 4), reader.string()];
    const addresses = [ip.join('.')];
    for (let remaining = reader.uint32(); remaining > 0; remaining--) addresses.push(reader.string());
    const fillPlaceholders = (text: string): string =>
      replaceLabels(text, PLACEHOLDERS, [task_id, node_id, slotOrHost]);
    const names = { name: fillPlaceholders(pattern.name), lasting_names: pattern.lasting_names.map(fillPlaceholders) };
    const ownFields = { key: `${task_id}/${pattern.network_id}`, task_id, node_id, addresses, serving };
    return { ...pattern, ...ownFields, ...names, mac: deriveMac(ENDPOINT_MAC, ip) };
  }
  #readPeer(reader: ProtoReader, node: number): NetworkPeer {
    const [ip, ingress] = [readBytes(reader, 4), readBytes(reader, 4)];
    const addresses = { addr: ip.join('.'), ingress_address: ingress.join('.') };
    const otherFields = peerCodec.decode(reader.bytes());
    return {
      ...otherFields,
      ...addresses,
      node_id: this.#getNodeId(node),
      ingress_mac: deriveMac(BRIDGE_MAC, ingress),
    };
  }
  #getNodeId(number: number): string {
    return must(this.#nodes.get(number), 'the node of a packed record');
  }
}

/** Clears the fields that differ between the tasks of a service, which leaves the pattern. */
const BLANK_OWN_FIELDS = { key: '', task_id: '', node_id: '', addresses: [], mac: '', serving: false };
/** In the DNS names of a pattern, these labels stand for the task's id, its node's id, and its slot or host. */
const PLACEHOLDERS = ['\x01', '\x02', '\x03'];
const SLOT = /^\d+$/;
const replaceLabels = (name: string, from: readonly string[], to: readonly string[]): string =>
  name
    .split('.')
    .map((label) => to[from.indexOf(label)] ?? label)
    .join('.');

const startItem = (tag: number, number: number): ProtoWriter => protobuf.Writer.create().uint32(tag).uint32(number);

function readBytes(reader: ProtoReader, count: number): Buffer {
  const { buffer, byteOffset } = reader.buf;
  return Buffer.from(buffer, byteOffset + reader.skip(count).pos - count, count);
}

/**
 * An id has 25 digits in base 36. It is packed into 17 bytes: four groups of six digits take four bytes each, and the
 * last digit takes one.
 */
const ID_PATTERN = /^[0-9a-z]{25}$/;
function writeId(writer: ProtoWriter, id: string): ProtoWriter {
  for (let offset = 0; offset < 24; offset += 6) writer.fixed32(parseInt(id.slice(offset, offset + 6), 36));
  return writer.uint32(parseInt(id.slice(24), 36));
}
function readId(reader: ProtoReader): string {
  const parts = Array.from({ length: 4 }, () => reader.fixed32().toString(36).padStart(6, '0'));
  return [...parts, reader.uint32().toString(36)].join('');
}

/** Returns undefined unless the text is an IPv4 address in canonical form. */
function parseIpv4(address: string): Buffer | undefined {
  const bytes = Buffer.from(address.split('.').map(Number));
  return bytes.length === 4 && bytes.join('.') === address ? bytes : undefined;
}

/** These MAC prefixes are part of the format. A record whose MAC address is derived in another way is not packed. */
const ENDPOINT_MAC = '02:42';
const BRIDGE_MAC = '02:53';
const deriveMac = (prefix: string, ip: Buffer): string => prefix + ip.toString('hex').replace(/../g, ':$&');
