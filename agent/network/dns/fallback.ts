/**
 * Maintains the nftables rules that handle DNS queries while our name server does not listen. At first the kernel drops
 * the queries, since swarmd is probably restarting: resolvers repeat a query without an answer, but give up after a
 * refusal. If swarmd stays down, the kernel answers with SERVFAIL, so that clients no longer wait. The kernel's usual
 * refusal by ICMP would not work: it is rate-limited, and the resolver of Engine 20.10 does not pass it on.
 *
 * The rules have a table of their own. They use nftables' `dup`, which does not exist in the family `inet` of our main
 * table, and networks must also work with a kernel that lacks `dup` or `socket`.
 */
import type { Log } from '../../../lib/log.js';
import { createDegradedFault, type FaultTracker } from '../../faults.js';
import { collectError, runForOutput, runIfInstalled, type CommandRunner } from '../commands.js';
import { DedupedWarning } from '../deduped-warning.js';
import {
  FALLBACK_REMOVAL_SCRIPT,
  FALLBACK_TABLE,
  FALLBACK_TABLE_SCRIPT,
} from '../../../host/network/fallback-table.js';
import { OPTIONAL_PARTS } from '../../../host/network/optional-parts.js';

export class DnsFallback {
  /** Reports this node's network problems to the managers. */
  readonly #faults: FaultTracker;
  readonly #commands: CommandRunner;
  /**
   * Logs that these rules cannot be installed. Networking still works without them, so they are listed in
   * OPTIONAL_PARTS, under the key `names` (for DNS names). `impact` is the text that says what does not work then.
   */
  readonly #warning: DedupedWarning;
  /** The table as the kernel listed it after this process had created it. */
  #createdListing: string | undefined;
  /** Whether the table may exist, for example from an earlier process. */
  #mayExist = true;
  #hasFailed = false;

  constructor({ commands, faults, log }: { commands: CommandRunner; faults: FaultTracker; log: Log }) {
    this.#faults = faults;
    this.#commands = commands;
    this.#warning = new DedupedWarning(log, OPTIONAL_PARTS.names.impact);
  }

  /**
   * Creates or repairs the table; that also empties its nftables sets. `gateways` are the addresses to which containers
   * send DNS queries. If there are none, removes the table. Call this method once our name server listens. It does not
   * throw: an error is reported to the log and to the managers.
   */
  async reconcile(gateways: readonly string[]): Promise<void> {
    const errors: string[] = [];
    await collectError(errors, () => (gateways.length > 0 ? this.#ensureTable(gateways) : this.#removeTable()));
    this.#hasFailed = errors.length > 0;
    this.#warning.update(errors.join());
    this.#faults.reportError(createDegradedFault('names', this.#commands.packaging), errors.join());
  }

  async #ensureTable(gateways: readonly string[]): Promise<void> {
    this.#mayExist = true;
    const currentListing = await this.#listTable();
    if (currentListing !== undefined && currentListing === this.#createdListing) return;
    if (currentListing === undefined && !this.#hasFailed) await this.#deleteUnredirectedFlows(gateways);
    await runForOutput(this.#commands, ['nft', '-f', '-'], FALLBACK_TABLE_SCRIPT);
    this.#createdListing = await this.#listTable();
  }
  async #removeTable(): Promise<void> {
    if (this.#mayExist && (await this.#listTable()) !== undefined)
      await runForOutput(this.#commands, ['nft', '-f', '-'], FALLBACK_REMOVAL_SCRIPT);
    this.#mayExist = false;
  }
  /** Returns undefined if the table does not exist. */
  async #listTable(): Promise<string | undefined> {
    const { code, stdout } = await this.#commands.run(['nft', 'list', 'table', ...FALLBACK_TABLE.split(' ')]);
    return code === 0 ? stdout : undefined;
  }
  /**
   * Deletes the conntrack entries of DNS queries that were not redirected from port 53 to our name server's port. Such
   * entries can exist if our table is missing, because the redirect rules were then missing too: somebody has flushed
   * all rules. With such an entry, the kernel would keep sending a client's queries to port 53, for as long as the
   * client uses that flow.
   */
  async #deleteUnredirectedFlows(gateways: readonly string[]): Promise<void> {
    const flowFilter = ['-p', 'udp', '--dport', '53', '--reply-port-src', '53'];
    const listing = (await runIfInstalled(this.#commands, ['conntrack', '-L', ...flowFilter])) ?? '';
    for (const gateway of gateways.filter((address) => listing.includes(` dst=${address} `)))
      await this.#commands.run(['conntrack', '-D', ...flowFilter, '-d', gateway]); // fails if they have just ended
  }
}
