/**
 * Converts changes to the kernel's network state into input for the programs that apply them: `ip -batch`, `bridge
 * -batch` and `nft -f`. Pure. `safeLine` and `toSafeWord` throw if a value has characters that are unsafe in a command.
 *
 * The state is a map of entries, with keys of the form "KIND DEVICE-OR-SET ITEM". The kinds are:
 * - `address`: an IP address of a bridge
 * - `neighbour`: an ARP or NDP entry
 * - `forward`, `port`: a MAC address in the forwarding database of a VXLAN device, or of its bridge
 * - `chain`, `element`: an nftables chain, or an element of an nftables set
 */
import { swarmError } from '../../lib/errors.js';
import { formatForDisplay } from '../../proto/check.js';
import { safeLine, catchUnsafeWord, toSafeWord } from '../../host/network/safe-line.js';
import { WIREGUARD_DEVICE } from '../../host/network/device-names.js';
import { buildChainRules, isSetName, SETS, SWARM_TABLE } from '../../host/network/table.js';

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
export interface CommandBatches {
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

export function diffEntries(current: ReadonlyMap<string, string>, desired: ReadonlyMap<string, string>): EntryChange[] {
  const changes: EntryChange[] = [];
  for (const [key, value] of current) if (!desired.has(key)) changes.push({ key, have: value, want: undefined });
  for (const [key, value] of desired)
    if (current.get(key) !== value) changes.push({ key, have: current.get(key), want: value });
  return changes;
}

export function toCommandBatches(changes: readonly EntryChange[]): CommandBatches {
  const batches: CommandBatches = {
    ipAdd: [],
    bridgeAdd: [],
    nft: [],
    bridgeRemove: [],
    ipRemove: [],
    refused: new Set(),
  };
  const transaction = new NftTransaction();
  for (const change of changes) {
    if (change.have === change.want) continue;
    if (catchUnsafeWord(() => addChange(batches, transaction, change)) !== undefined) batches.refused.add(change.key);
  }
  batches.nft.push(...transaction.toLines());
  return batches;
}

function addChange(batches: CommandBatches, transaction: NftTransaction, { key, have, want }: EntryChange): void {
  const [kind = '', deviceOrSet = '', ...itemWords] = key.split(' ');
  const item = itemWords.join(' ');
  switch (kind) {
    case 'address':
      // `nodad` skips IPv6 duplicate address detection, which would make the address unusable for a second. No other
      // host has the address.
      if (want !== undefined)
        batches.ipAdd.push(safeLine`address replace ${item} dev ${deviceOrSet}` + (item.includes(':') ? ' nodad' : ''));
      else batches.ipRemove.push(safeLine`address del ${item} dev ${deviceOrSet}`);
      break;
    case 'neighbour':
      if (want !== undefined)
        batches.ipAdd.push(safeLine`neigh replace ${item} lladdr ${want} dev ${deviceOrSet} nud permanent`);
      else batches.ipRemove.push(safeLine`neigh del ${item} dev ${deviceOrSet}`);
      break;
    case 'forward':
      if (want !== undefined)
        batches.bridgeAdd.push(
          `${safeLine`fdb replace ${item} dev ${deviceOrSet} dst ${want}`}${formatViaOption(want)} self permanent`,
        );
      else
        batches.bridgeRemove.push(
          `${safeLine`fdb del ${item} dev ${deviceOrSet} dst ${have ?? ''}`}${formatViaOption(have)} self`,
        );
      break;
    case 'port':
      if (want !== undefined) batches.bridgeAdd.push(safeLine`fdb replace ${item} dev ${deviceOrSet} master static`);
      else batches.bridgeRemove.push(safeLine`fdb del ${item} dev ${deviceOrSet} master`);
      break;
    case 'chain':
      transaction.changeChain(toSafeWord(deviceOrSet), want !== undefined);
      break;
    case 'element':
      transaction.changeElement(deviceOrSet, item, { have, want });
      break;
  }
}

/**
 * Returns the option that names the device of a link-local VXLAN endpoint address (`vtep`). Such addresses are used
 * inside the WireGuard tunnel between nodes, and are meaningless without their device.
 */
const formatViaOption = (vtep: string | undefined): string =>
  vtep?.startsWith('fe80:') ? ` via ${WIREGUARD_DEVICE}` : '';

/**
 * Collects the lines of one nftables transaction. Elements are deleted before the chains that they refer to, and added
 * after them.
 */
class NftTransaction {
  readonly #removed = new Map<string, string[]>();
  readonly #added = new Map<string, string[]>();
  readonly #newChains: string[] = [];
  readonly #oldChains: string[] = [];

  changeElement(set: string, key: string, { have, want }: Pick<EntryChange, 'have' | 'want'>): void {
    const [removed, added] = [have, want].map((value) => value !== undefined && formatElement(set, key, value));
    if (removed) this.#removed.getOrInsert(set, []).push(removed);
    if (added) this.#added.getOrInsert(set, []).push(added);
  }
  changeChain(name: string, shouldExist: boolean): void {
    (shouldExist ? this.#newChains : this.#oldChains).push(name);
  }
  toLines(): string[] {
    const formatElements = (verb: string, sets: Map<string, string[]>): string[] =>
      [...sets].map(([set, items]) => `${verb} element ${SWARM_TABLE} ${set} { ${items.join(', ')} }`);
    return [
      ...formatElements('delete', this.#removed),
      ...this.#newChains.flatMap((name) => [
        `add chain ${SWARM_TABLE} ${name}`,
        `flush chain ${SWARM_TABLE} ${name}`,
        ...buildChainRules(name).map((rule) => `add rule ${SWARM_TABLE} ${name} ${rule}`),
      ]),
      ...formatElements('add', this.#added),
      ...this.#oldChains.flatMap((name) => [
        `flush chain ${SWARM_TABLE} ${name}`,
        `delete chain ${SWARM_TABLE} ${name}`,
      ]),
    ];
  }
}

function formatElement(set: string, key: string, value: string): string {
  if (!isSetName(set)) throw swarmError('WORD_REFUSED', { word: formatForDisplay(set) });
  /** The indexes of the key's parts that are interface names, which need quotes. */
  const interfaceParts: readonly number[] = SETS[set].names;
  const parts = key
    .split(' . ')
    .map((part, i) => (interfaceParts.includes(i) ? `"${toSafeWord(part)}"` : toSafeWord(part)));
  if (!SETS[set].isMap) return parts.join(' . ');
  const [, chain] = /^goto (.*)$/s.exec(value) ?? [];
  return `${parts.join(' . ')} : ${chain === undefined ? toSafeWord(value) : `goto ${toSafeWord(chain)}`}`;
}
