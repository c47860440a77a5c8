/**
 * What the kernel does with queries while our name server does not listen. At first it drops them, since swarmd
 * probably restarts: resolvers repeat a query without an answer, but give up after a refusal. If swarmd stays away, the
 * kernel answers with SERVFAIL, so that clients no longer wait. Its usual refusal by ICMP would not do: that has a rate
 * limit, and the resolver of Engine 20.10 does not pass it on.
 *
 * The rules have a table of their own. `dup` does not exist in the family `inet`, and networks must also work with a
 * kernel that lacks `dup` or `socket`.
 */
import { limits } from '../../../lib/limits.js';
import type { Log } from '../../../lib/log.js';
import type { FaultKind, Faults } from '../../faults.js';
import { attempt, output, outputIfAny, type Commands } from '../commands.js';
import { Complaint } from '../complaint.js';
import { NAME_SERVER_PORT } from '../../../host/network/dns-rules.js';

export const FALLBACK_TABLE = 'ip swarm_names';

/** The flags of a DNS message follow the header of UDP and the id. Their first bit marks a reply. */
const FLAGS = '@th,80,16';
const IS_REPLY = '@th,80,1 1';
const SERVFAIL = '0x8182';

const REMOVAL = `table ${FALLBACK_TABLE}\ndelete table ${FALLBACK_TABLE}\n`;

/**
 * Runs after the chain `input` of ../table.ts, which decides who may ask. `socket` matches only if a socket would
 * receive the packet. The first query that a gateway misses starts its wait, so a crash is covered too. After the wait,
 * the query itself becomes the reply, and `dup` sends it. UDP over IPv4 needs no checksum.
 */
export const FALLBACK_TEXT = `${REMOVAL}table ${FALLBACK_TABLE} {
  set missed { type ipv4_addr; flags dynamic; }
  set awaited { type ipv4_addr; flags dynamic, timeout; timeout ${limits.name_server_wait_ms / 1000}s; }
  chain input {
    type filter hook input priority -5
    iifname "sw-*" udp dport ${NAME_SERVER_PORT} ct status dnat jump query
    iifname "sw-*" tcp dport ${NAME_SERVER_PORT} tcp flags & (syn | ack) == syn ct status dnat jump query
  }
  chain query {
    socket transparent 0 return
    ip daddr != @missed add @awaited { ip daddr } add @missed { ip daddr }
    ip daddr @awaited drop
    meta l4proto tcp return
    ${IS_REPLY} drop
    ip daddr set ct original ip saddr ip saddr set ct original ip daddr
    udp dport set udp sport udp sport set 53
    ${FLAGS} set ${SERVFAIL} udp checksum set 0
    dup to ip daddr drop
  }
}
`;

const MISSING: FaultKind = {
  code: 'degraded',
  text: 'lookups of containers may fail while swarmd restarts',
  advice: 'The kernel needs the modules nft_socket and nft_dup_ipv4',
};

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
    this.#refused = new Complaint(log, MISSING.text);
  }

  /**
   * Creates or repairs the table, which empties its sets, or removes it if there are no gateways. Call it when the name
   * server listens. A failure is only reported.
   */
  async keep(gateways: readonly string[]): Promise<void> {
    const errors: string[] = [];
    await attempt(errors, () => (gateways.length > 0 ? this.#create(gateways) : this.#remove()));
    this.#isRefused = errors.length > 0;
    this.#refused.about(errors.join());
    this.#faults.noteError(MISSING, errors.join());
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
    if (this.#mayExist && (await this.#list()) !== undefined) await output(this.#commands, ['nft', '-f', '-'], REMOVAL);
    this.#mayExist = false;
  }
  /** Undefined: there is no such table. */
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
