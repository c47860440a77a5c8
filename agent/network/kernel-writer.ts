/**
 * Reads and writes the kernel's network entries: the elements of our nftables table, neighbours, forwarding entries and
 * bridge addresses. It uses as few commands as possible. It caches what it has written, but reads the kernel again
 * after a failed command. Each entry has a string value and a key of the form "KIND OWNER ITEM", in which OWNER is a
 * network device or an nftables set. In a change, `have` is the current value and `want` the desired one.
 */
import { SwarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import { formatForDisplay } from '../../proto/check.js';
import { diffEntries, toCommandBatches, type CommandBatches, type EntryChange } from './batches.js';
import { runForOutput, type CommandRunner } from './commands.js';
import { getBridgeName, isOwnDevice, isVxlan, parseDeviceVni } from '../../host/network/device-names.js';
import type { KernelEntries } from './kernel-entries.js';
import {
  listAddressEntries,
  parseForwardEntries,
  parseNeighbourEntries,
  parseNftTable,
  type HostDevice,
} from './readback.js';
import { RESETS_REMOVAL_SCRIPT } from '../../host/network/resets-table.js';
import { NFT_LIST, SWARM_TABLE, buildTableScript, TIMEOUTS_PROBE } from '../../host/network/table.js';

export interface KernelSnapshot {
  entries: KernelEntries;
  /** The table's rules and declarations, without elements. Undefined if our table does not exist. */
  structure: string | undefined;
  /** Whether somebody has removed our table or changed its rules. */
  isAltered: boolean;
}

export class KernelWriter {
  readonly #commands: CommandRunner;
  readonly #log: Log;
  /** The cached entries. Undefined if they are unknown. */
  #cachedEntries: KernelEntries | undefined;
  /** The table without its elements, as the kernel listed it after it was created. */
  #expectedStructure: string | undefined;
  #timeoutsError = '';

  constructor(options: { commands: CommandRunner; log: Log }) {
    this.#commands = options.commands;
    this.#log = options.log;
  }

  /** Reads the kernel's entries. `devices` must be up to date. */
  async read(devices: readonly HostDevice[]): Promise<KernelSnapshot> {
    const [forward, neighbours, table] = await Promise.all([
      runForOutput(this.#commands, ['bridge', '-json', 'fdb', 'show']),
      runForOutput(this.#commands, ['ip', '-json', 'neigh', 'show', 'nud', 'permanent']),
      this.#readTable(),
    ]);
    const entries: KernelEntries = new Map([
      ...listAddressEntries(devices),
      ...parseForwardEntries(forward),
      ...parseNeighbourEntries(neighbours),
      ...(table?.entries ?? []),
    ]);
    const isAltered = this.#expectedStructure !== undefined && table?.structure !== this.#expectedStructure;
    return { entries, structure: table?.structure, isAltered };
  }

  /**
   * Reads the kernel, and repairs all differences from `desired`, in the entries and in the table as a whole. Entries
   * of missing devices are skipped until the devices exist. Returns the keys of the entries that another program has
   * changed since they were cached.
   */
  async repair(desired: ReadonlyMap<string, string>, devices: readonly HostDevice[]): Promise<string[]> {
    const cached = this.#cachedEntries;
    const snapshot = await this.read(devices);
    const foreignChanges = cached ? diffEntries(snapshot.entries, cached).map(({ key }) => key) : [];
    const isTableIntact = snapshot.structure !== undefined && snapshot.structure === this.#expectedStructure;
    if (snapshot.isAltered) foreignChanges.push(`table ${SWARM_TABLE}`);
    const current = isTableIntact
      ? snapshot.entries
      : new Map([...snapshot.entries].filter(([key]) => !isNftablesEntry(key)));
    this.#cachedEntries = current;
    const changes = diffEntries(current, filterWritable(desired, devices));
    await this.#applyChanges(changes, toCommandBatches(changes), { isNewTable: !isTableIntact });
    return foreignChanges;
  }

  /**
   * Sets the entries with these keys to their desired values. Does nothing while the current entries are unknown.
   * Throws COMMAND_FAILED, after which `repair` must be called.
   */
  async change(
    keys: Iterable<string>,
    getDesired: (key: string) => string | undefined,
    devices: readonly HostDevice[],
  ): Promise<void> {
    const current = this.#cachedEntries;
    if (!current) return;
    const usableDevices = listUsableDevices(devices);
    const changes: EntryChange[] = [];
    for (const key of keys) {
      const desiredValue = canWriteEntry(key, usableDevices) ? getDesired(key) : undefined;
      if (current.get(key) !== desiredValue) changes.push({ key, have: current.get(key), want: desiredValue });
    }
    if (changes.length > 0) await this.#applyChanges(changes, toCommandBatches(changes));
  }

  /** Drops the cached entries of devices that were removed. */
  forgetDevices(devices: ReadonlySet<string>): void {
    for (const key of this.#cachedEntries?.keys() ?? [])
      if (devices.has(parseEntryDevice(key) ?? '')) this.#cachedEntries?.delete(key);
  }
  /** Whether the current entries are known, so that `change` can be used. */
  get isKnown(): boolean {
    return this.#cachedEntries !== undefined;
  }
  /** Whether the kernel has accepted our table, even if it refused some entries. */
  get hasTable(): boolean {
    return this.#expectedStructure !== undefined;
  }

  /**
   * Why our table lacks its short conntrack timeouts (`ct timeout`), which some kernels do not support; "" if it has
   * them, or there is no table.
   */
  get timeoutsError(): string {
    return this.hasTable ? this.#timeoutsError : '';
  }

  async remove(): Promise<void> {
    this.#cachedEntries = undefined;
    this.#expectedStructure = undefined;
    await runForOutput(
      this.#commands,
      ['nft', '-f', '-'],
      `table ${SWARM_TABLE}\ndelete table ${SWARM_TABLE}\n${RESETS_REMOVAL_SCRIPT}`,
    );
  }

  /**
   * A new table is created with its elements in one transaction: a table without its elements would refuse every
   * connection.
   */
  async #createTable(elements: readonly string[]): Promise<void> {
    const failure = await catchCommandError(this.#runNft([buildTableScript(), ...elements]));
    // If the creation has failed, test separately whether the kernel supports `ct timeout`, and if it does not, create
    // the table without timeouts. The test is needed because nft's error does not distinguish a missing kernel feature
    // from other failures, some of which are temporary.
    const timeoutsError =
      failure && (await catchCommandError(runForOutput(this.#commands, TIMEOUTS_PROBE.argv, TIMEOUTS_PROBE.input)));
    if (failure && !timeoutsError) throw failure;
    if (timeoutsError) await this.#runNft([buildTableScript({ hasTimeouts: false }), ...elements]);
    this.#timeoutsError = timeoutsError?.message ?? '';
    this.#expectedStructure = (await this.#readTable())?.structure;
  }
  #runNft(lines: readonly string[]): Promise<string> {
    return runForOutput(this.#commands, ['nft', '-f', '-'], lines.join('\n') + '\n');
  }
  async #readTable() {
    const { code, stdout, stderr } = await this.#commands.run([...NFT_LIST, 'table', ...SWARM_TABLE.split(' ')]);
    if (code === 0) return parseNftTable(stdout);
    if (!/No such file or directory/.test(stderr))
      this.#log.warn({ err: stderr.trim() }, 'nft does not list our table');
    return undefined;
  }
  /**
   * Runs the commands for the changes, and updates the cache. A failed addition concerns only its own network, so the
   * other commands continue, and the error is thrown at the end. After a failure, the current entries are unknown.
   * `batches.refused` has the keys of entries that are skipped because their text is not safe to put into a command.
   */
  async #applyChanges(
    changes: readonly EntryChange[],
    batches: CommandBatches,
    { isNewTable = false } = {},
  ): Promise<void> {
    const { ipAdd, bridgeAdd, nft, bridgeRemove, ipRemove, refused } = batches;
    if (refused.size > 0)
      this.#log.error({ entries: [...refused].map(formatForDisplay) }, 'skipped entries that cannot be written');
    const current = this.#cachedEntries;
    this.#cachedEntries = undefined;
    const addErrors = await Promise.all([this.#runBatch('ip', ipAdd), this.#runBatch('bridge', bridgeAdd)]);
    if (isNewTable) await this.#createTable(nft);
    else if (nft.length > 0) await this.#runNft(nft);
    const removeErrors = [await this.#runBatch('bridge', bridgeRemove), await this.#runBatch('ip', ipRemove)];
    // A failed removal is only logged, because the entry may have disappeared with its device. If the entry still
    // exists, the next `repair` finds it.
    for (const error of removeErrors)
      if (error) this.#log.debug({ err: error.message }, 'something to remove was gone already');
    for (const error of addErrors) if (error) throw error;
    for (const { key, want } of changes) {
      if (refused.has(key)) continue;
      if (want === undefined) current?.delete(key);
      else current?.set(key, want);
    }
    this.#cachedEntries = current;
  }
  /** Tries every line. Returns the failure, if any. */
  async #runBatch(program: 'ip' | 'bridge', lines: readonly string[]): Promise<SwarmError | undefined> {
    if (lines.length === 0) return undefined;
    return catchCommandError(runForOutput(this.#commands, [program, '-force', '-batch', '-'], lines.join('\n') + '\n'));
  }
}

async function catchCommandError(command: Promise<string>): Promise<SwarmError | undefined> {
  try {
    await command;
  } catch (error) {
    if (error instanceof SwarmError) return error;
    throw error;
  }
  return undefined;
}

/** Returns the device in an entry's key. Undefined for nftables entries, which need none. */
function parseEntryDevice(key: string): string | undefined {
  const [, device = ''] = key.split(' ', 2);
  return isOwnDevice(device) ? device : undefined;
}
/**
 * Returns the devices that accept entries. A VXLAN device that is not a port of its bridge refuses some of them, and
 * one broken network must not stop the batches of all networks.
 */
function listUsableDevices(devices: readonly HostDevice[]): Set<string> {
  const isDetachedVxlan = ({ name, master }: HostDevice): boolean => {
    const vni = parseDeviceVni(name);
    return vni !== undefined && isVxlan(name) && master !== getBridgeName(vni);
  };
  return new Set(devices.filter((device) => !isDetachedVxlan(device)).map(({ name }) => name));
}
const isNftablesEntry = (key: string): boolean => /^(?:chain|element) /.test(key);
function canWriteEntry(key: string, devices: ReadonlySet<string>): boolean {
  const device = parseEntryDevice(key);
  return device === undefined || devices.has(device);
}
function filterWritable(desired: ReadonlyMap<string, string>, devices: readonly HostDevice[]): KernelEntries {
  const usableDevices = listUsableDevices(devices);
  return new Map([...desired].filter(([key]) => canWriteEntry(key, usableDevices)));
}
