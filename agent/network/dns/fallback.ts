/**
 * Maintains the nftables rules that handle DNS queries while our name server does not listen. At first the kernel drops
 * the queries, since swarmd is probably restarting: resolvers repeat a query without an answer, but give up after a
 * refusal. If swarmd stays down, the kernel answers with SERVFAIL, so that clients no longer wait. The kernel's usual
 * refusal by ICMP would not work: it is rate-limited, and the resolver of Engine 20.10 does not pass it on.
 *
 * The rules have a table of their own. `dup` does not exist in the family `inet`, and networks must also work with a
 * kernel that lacks `dup` or `socket`.
 */
import type { Log } from '../../../lib/log.js';
import { degraded, type Faults } from '../../faults.js';
import { attempt, output, outputIfAny, type Commands } from '../commands.js';
import { Complaint } from '../complaint.js';
import { FALLBACK_REMOVAL, FALLBACK_TABLE, FALLBACK_TEXT } from '../../../host/network/fallback-table.js';
import { OPTIONAL_PARTS } from '../../../host/network/optional-parts.js';

export class Fallback {
  readonly #faults: Faults;
  readonly #commands: Commands;
  readonly #refused: Complaint;
  /** The table as the kernel listed it after this process had created it. */
  #created: string | undefined;
  /** Whether the table may exist, for example from an earlier process. */
  #mayExist = true;
  #isRefused = false;

  constructor({ commands, faults, log }: { commands: Commands; faults: Faults; log: Log }) {
    this.#faults = faults;
    this.#commands = commands;
    this.#refused = new Complaint(log, OPTIONAL_PARTS.names.loss);
  }

  /**
   * Creates or repairs the table, which empties its sets. Removes the table if there are no gateways. Call it when the
   * name server listens. A failure is only reported.
   */
  async keep(gateways: readonly string[]): Promise<void> {
    const errors: string[] = [];
    await attempt(errors, () => (gateways.length > 0 ? this.#create(gateways) : this.#remove()));
    this.#isRefused = errors.length > 0;
    this.#refused.about(errors.join());
    this.#faults.noteError(degraded('names', this.#commands.packaging), errors.join());
  }

  async #create(gateways: readonly string[]): Promise<void> {
    this.#mayExist = true;
    const found = await this.#list();
    if (found !== undefined && found === this.#created) return;
    if (found === undefined && !this.#isRefused) await this.#forgetUnredirected(gateways);
    await output(this.#commands, ['nft', '-f', '-'], FALLBACK_TEXT);
    this.#created = await this.#list();
  }
  async #remove(): Promise<void> {
    if (this.#mayExist && (await this.#list()) !== undefined)
      await output(this.#commands, ['nft', '-f', '-'], FALLBACK_REMOVAL);
    this.#mayExist = false;
  }
  /** Returns undefined if the table does not exist. */
  async #list(): Promise<string | undefined> {
    const { code, stdout } = await this.#commands.run(['nft', 'list', 'table', ...FALLBACK_TABLE.split(' ')]);
    return code === 0 ? stdout : undefined;
  }
  /**
   * If the table is missing, so were the rules that redirect queries: somebody has flushed all rules, or an earlier
   * version ran here. The kernel would keep sending the flows of that time to port 53, for as long as clients use them.
   */
  async #forgetUnredirected(gateways: readonly string[]): Promise<void> {
    const flows = ['-p', 'udp', '--dport', '53', '--reply-port-src', '53'];
    const listing = (await outputIfAny(this.#commands, ['conntrack', '-L', ...flows])) ?? '';
    for (const gateway of gateways.filter((address) => listing.includes(` dst=${address} `)))
      await this.#commands.run(['conntrack', '-D', ...flows, '-d', gateway]); // fails if they have just ended
  }
}
