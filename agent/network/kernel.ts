/**
 * Reads and writes the kernel's network entries: the elements of our nftables table, neighbours, forwarding entries and
 * bridge addresses. It uses as few commands as possible. It caches what it has written, but reads the kernel again
 * after a failed command.
 */
import { SwarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import { shown } from '../../proto/check.js';
import { changesBetween, toBatches, type Batches, type EntryChange } from './batches.js';
import { output, type Commands } from './commands.js';
import { bridgeOf, isOwnDevice, isVxlan, vniOf } from '../../host/network/names-of-devices.js';
import type { Part } from './program.js';
import { addressEntries, forwardEntries, neighbourEntries, readTable, type Device } from './readback.js';
import { RESETS_REMOVAL } from '../../host/network/resets-table.js';
import { NFT_LIST, TABLE, tableText, TIMEOUTS_PROBE } from '../../host/network/table.js';

export interface KernelRead {
  entries: Part;
  /** The table's rules and declarations, without elements. Undefined if our table does not exist. */
  structure: string | undefined;
  /** Whether somebody has removed our table or changed its rules. */
  isAltered: boolean;
}

export class Kernel {
  readonly #commands: Commands;
  readonly #log: Log;
  /** The cached entries. Undefined if they are unknown. */
  #have: Part | undefined;
  /** The table without its elements, as the kernel listed it after it was created. */
  #structure: string | undefined;
  #timeoutsRefusal = '';

  constructor(options: { commands: Commands; log: Log }) {
    this.#commands = options.commands;
    this.#log = options.log;
  }

  /** Reads the kernel's entries. `devices` must be up to date. */
  async read(devices: readonly Device[]): Promise<KernelRead> {
    const [forward, neighbours, table] = await Promise.all([
      output(this.#commands, ['bridge', '-json', 'fdb', 'show']),
      output(this.#commands, ['ip', '-json', 'neigh', 'show', 'nud', 'permanent']),
      this.#readTable(),
    ]);
    const entries: Part = new Map([
      ...addressEntries(devices),
      ...forwardEntries(forward),
      ...neighbourEntries(neighbours),
      ...(table?.entries ?? []),
    ]);
    const isAltered = this.#structure !== undefined && table?.structure !== this.#structure;
    return { entries, structure: table?.structure, isAltered };
  }

  /**
   * Reads the kernel, and repairs all differences from `desired`, in the entries and in the table as a whole. Entries
   * of missing devices are skipped until the devices exist. Returns the keys that somebody else has changed since the
   * last known state.
   */
  async repair(want: ReadonlyMap<string, string>, devices: readonly Device[]): Promise<string[]> {
    const known = this.#have;
    const found = await this.read(devices);
    const foreign = known ? changesBetween(found.entries, known).map(({ key }) => key) : [];
    const isWhole = found.structure !== undefined && found.structure === this.#structure;
    if (found.isAltered) foreign.push(`table ${TABLE}`);
    const have = isWhole ? found.entries : new Map([...found.entries].filter(([key]) => !isOfTable(key)));
    this.#have = have;
    const changes = changesBetween(have, ofDevices(want, devices));
    await this.#carryOut(changes, toBatches(changes), { isNewTable: !isWhole });
    return foreign;
  }

  /**
   * Sets the entries with these keys to their desired values. Throws COMMAND_FAILED, after which `repair` must be
   * called.
   */
  async change(
    keys: Iterable<string>,
    want: (key: string) => string | undefined,
    devices: readonly Device[],
  ): Promise<void> {
    const have = this.#have;
    if (!have) return;
    const there = usable(devices);
    const changes: EntryChange[] = [];
    for (const key of keys) {
      const wanted = isPossible(key, there) ? want(key) : undefined;
      if (have.get(key) !== wanted) changes.push({ key, have: have.get(key), want: wanted });
    }
    if (changes.length > 0) await this.#carryOut(changes, toBatches(changes));
  }

  /** Drops the cached entries of devices that were removed. */
  forget(devices: ReadonlySet<string>): void {
    for (const key of this.#have?.keys() ?? []) if (devices.has(deviceOf(key) ?? '')) this.#have?.delete(key);
  }
  /** Whether the current entries are known, so that `change` can be used. */
  get isKnown(): boolean {
    return this.#have !== undefined;
  }
  /** Whether the kernel has accepted our table, even if it refused some entries. */
  get hasTable(): boolean {
    return this.#structure !== undefined;
  }

  /** Why our table has no `ct timeout`; "" if it has one, or there is no table. */
  get timeoutsRefusal(): string {
    return this.hasTable ? this.#timeoutsRefusal : '';
  }

  async remove(): Promise<void> {
    this.#have = undefined;
    this.#structure = undefined;
    await output(this.#commands, ['nft', '-f', '-'], `table ${TABLE}\ndelete table ${TABLE}\n${RESETS_REMOVAL}`);
  }

  /** A new table is created with its elements in one transaction: without them, every connection would be refused. */
  async #createTable(elements: readonly string[]): Promise<void> {
    const failure = await failureOf(this.#load([tableText(), ...elements]));
    // nft's error does not distinguish a missing kernel feature from other failures, some of which are temporary.
    const refusal = failure && (await failureOf(output(this.#commands, TIMEOUTS_PROBE.argv, TIMEOUTS_PROBE.input)));
    if (failure && !refusal) throw failure;
    if (refusal) await this.#load([tableText({ hasTimeouts: false }), ...elements]);
    this.#timeoutsRefusal = refusal?.message ?? '';
    this.#structure = (await this.#readTable())?.structure;
  }
  #load(lines: readonly string[]): Promise<string> {
    return output(this.#commands, ['nft', '-f', '-'], lines.join('\n') + '\n');
  }
  async #readTable() {
    const { code, stdout, stderr } = await this.#commands.run([...NFT_LIST, 'table', ...TABLE.split(' ')]);
    if (code === 0) return readTable(stdout);
    if (!/No such file or directory/.test(stderr))
      this.#log.warn({ err: stderr.trim() }, 'nft does not list our table');
    return undefined;
  }
  /**
   * Runs the commands for the changes, and updates the cache. A failed addition concerns only its own network, so the
   * other commands continue, and the error is thrown at the end. After a failure, the current entries are unknown.
   */
  async #carryOut(changes: readonly EntryChange[], batches: Batches, { isNewTable = false } = {}): Promise<void> {
    const { ipAdd, bridgeAdd, nft, bridgeRemove, ipRemove, refused } = batches;
    if (refused.size > 0)
      this.#log.error({ entries: [...refused].map(shown) }, 'skipped entries that cannot be written');
    const have = this.#have;
    this.#have = undefined;
    const added = await Promise.all([this.#batch('ip', ipAdd), this.#batch('bridge', bridgeAdd)]);
    if (isNewTable) await this.#createTable(nft);
    else if (nft.length > 0) await this.#load(nft);
    const removed = [await this.#batch('bridge', bridgeRemove), await this.#batch('ip', ipRemove)];
    // The entry may have been removed with its device, which is not a failure. If it still exists, the next check finds
    // it.
    for (const error of removed)
      if (error) this.#log.debug({ err: error.message }, 'something to remove was gone already');
    for (const error of added) if (error) throw error;
    for (const { key, want } of changes) {
      if (refused.has(key)) continue;
      if (want === undefined) have?.delete(key);
      else have?.set(key, want);
    }
    this.#have = have;
  }
  /** Tries every line. Returns the failure, if any. */
  async #batch(program: 'ip' | 'bridge', lines: readonly string[]): Promise<SwarmError | undefined> {
    if (lines.length === 0) return undefined;
    return failureOf(output(this.#commands, [program, '-force', '-batch', '-'], lines.join('\n') + '\n'));
  }
}

async function failureOf(command: Promise<string>): Promise<SwarmError | undefined> {
  try {
    await command;
  } catch (error) {
    if (error instanceof SwarmError) return error;
    throw error;
  }
  return undefined;
}

/** Returns the device in an entry's key. Undefined for nftables entries, which need none. */
function deviceOf(key: string): string | undefined {
  const [, device = ''] = key.split(' ', 2);
  return isOwnDevice(device) ? device : undefined;
}
/**
 * Returns the devices that accept entries. A VXLAN device that is not a port of its bridge refuses some of them, and
 * one broken network must not stop the batches of all networks.
 */
function usable(devices: readonly Device[]): Set<string> {
  const isLoose = ({ name, master }: Device): boolean => {
    const vni = vniOf(name);
    return vni !== undefined && isVxlan(name) && master !== bridgeOf(vni);
  };
  return new Set(devices.filter((device) => !isLoose(device)).map(({ name }) => name));
}
const isOfTable = (key: string): boolean => /^(?:chain|element) /.test(key);
function isPossible(key: string, devices: ReadonlySet<string>): boolean {
  const device = deviceOf(key);
  return device === undefined || devices.has(device);
}
function ofDevices(want: ReadonlyMap<string, string>, devices: readonly Device[]): Part {
  const there = usable(devices);
  return new Map([...want].filter(([key]) => isPossible(key, there)));
}
