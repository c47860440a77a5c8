/**
 * Converts changes of kernel entries into input for the programs that write them: `ip -batch`, `bridge -batch` and `nft
 * -f`. An entry's key begins with its kind, followed by its device or nftables set. Pure.
 */
import { swarmError } from '../../lib/errors.js';
import { shown } from '../../proto/check.js';
import { line, refusal, word } from '../../host/network/line.js';
import { WIREGUARD } from '../../host/network/names-of-devices.js';
import { chainRules, isSetName, SETS, TABLE } from '../../host/network/table.js';

export interface EntryChange {
  key: string;
  /** The current value in the kernel. Undefined if there is no entry. */
  have: string | undefined;
  /** The desired value. Undefined if there must be no entry. */
  want: string | undefined;
}

/**
 * Commands, in the order in which they must run: a destination is added before packets are sent there, and removed only
 * afterwards.
 */
export interface Batches {
  /** Additions for ip and bridge. */
  ipAdd: string[];
  bridgeAdd: string[];
  /** The lines of one nftables transaction. */
  nft: string[];
  bridgeRemove: string[];
  ipRemove: string[];
  /** The keys of entries that were skipped, because they contain characters that are unsafe in a command. */
  refused: Set<string>;
}

export function changesBetween(have: ReadonlyMap<string, string>, want: ReadonlyMap<string, string>): EntryChange[] {
  const changes: EntryChange[] = [];
  for (const [key, value] of have) if (!want.has(key)) changes.push({ key, have: value, want: undefined });
  for (const [key, value] of want) if (have.get(key) !== value) changes.push({ key, have: have.get(key), want: value });
  return changes;
}

export function toBatches(changes: readonly EntryChange[]): Batches {
  const batches: Batches = {
    ipAdd: [],
    bridgeAdd: [],
    nft: [],
    bridgeRemove: [],
    ipRemove: [],
    refused: new Set(),
  };
  const elements = new Elements();
  for (const change of changes) {
    if (change.have === change.want) continue;
    if (refusal(() => addChange(batches, elements, change)) !== undefined) batches.refused.add(change.key);
  }
  batches.nft.push(...elements.lines());
  return batches;
}

function addChange(batches: Batches, elements: Elements, { key, have, want }: EntryChange): void {
  const [kind = '', a = '', ...rest] = key.split(' ');
  const b = rest.join(' ');
  switch (kind) {
    case 'address':
      // `nodad`: no other host has the address. With duplicate detection, the kernel would not use an IPv6 address for
      // a second.
      if (want !== undefined)
        batches.ipAdd.push(line`address replace ${b} dev ${a}` + (b.includes(':') ? ' nodad' : ''));
      else batches.ipRemove.push(line`address del ${b} dev ${a}`);
      break;
    case 'neighbour':
      if (want !== undefined) batches.ipAdd.push(line`neigh replace ${b} lladdr ${want} dev ${a} nud permanent`);
      else batches.ipRemove.push(line`neigh del ${b} dev ${a}`);
      break;
    case 'forward':
      if (want !== undefined)
        batches.bridgeAdd.push(`${line`fdb replace ${b} dev ${a} dst ${want}`}${via(want)} self permanent`);
      else batches.bridgeRemove.push(`${line`fdb del ${b} dev ${a} dst ${have ?? ''}`}${via(have)} self`);
      break;
    case 'port':
      if (want !== undefined) batches.bridgeAdd.push(line`fdb replace ${b} dev ${a} master static`);
      else batches.bridgeRemove.push(line`fdb del ${b} dev ${a} master`);
      break;
    case 'chain':
      elements.chain(word(a), want !== undefined);
      break;
    case 'element':
      elements.change(a, b, { have, want });
      break;
  }
}

/** A link-local address, as used within the WireGuard tunnel, is meaningless without its device. */
const via = (end: string | undefined): string => (end?.startsWith('fe80:') ? ` via ${WIREGUARD}` : '');

/**
 * Collects the lines of one nftables transaction. Elements are deleted before the chains that they refer to, and added
 * after them.
 */
class Elements {
  readonly #removed = new Map<string, string[]>();
  readonly #added = new Map<string, string[]>();
  readonly #newChains: string[] = [];
  readonly #oldChains: string[] = [];

  change(set: string, key: string, { have, want }: Pick<EntryChange, 'have' | 'want'>): void {
    const [removed, added] = [have, want].map((value) => value !== undefined && written(set, key, value));
    if (removed) push(this.#removed, set, removed);
    if (added) push(this.#added, set, added);
  }
  chain(name: string, isWanted: boolean): void {
    (isWanted ? this.#newChains : this.#oldChains).push(name);
  }
  lines(): string[] {
    const elements = (verb: string, sets: Map<string, string[]>): string[] =>
      [...sets].map(([set, items]) => `${verb} element ${TABLE} ${set} { ${items.join(', ')} }`);
    return [
      ...elements('delete', this.#removed),
      ...this.#newChains.flatMap((name) => [
        `add chain ${TABLE} ${name}`,
        `flush chain ${TABLE} ${name}`,
        ...chainRules(name).map((rule) => `add rule ${TABLE} ${name} ${rule}`),
      ]),
      ...elements('add', this.#added),
      ...this.#oldChains.flatMap((name) => [`flush chain ${TABLE} ${name}`, `delete chain ${TABLE} ${name}`]),
    ];
  }
}

function push(lists: Map<string, string[]>, key: string, item: string): void {
  const list = lists.get(key);
  if (list) list.push(item);
  else lists.set(key, [item]);
}

function written(set: string, key: string, value: string): string {
  if (!isSetName(set)) throw swarmError('WORD_REFUSED', { word: shown(set) });
  const names: readonly number[] = SETS[set].names;
  const parts = key.split(' . ').map((part, i) => (names.includes(i) ? `"${word(part)}"` : word(part)));
  if (!SETS[set].isMap) return parts.join(' . ');
  const [, chain] = /^goto (.*)$/s.exec(value) ?? [];
  return `${parts.join(' . ')} : ${chain === undefined ? word(value) : `goto ${word(chain)}`}`;
}
