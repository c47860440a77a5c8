/**
 * Checks whether tasks in overlay networks can start on this host. Administrators may remove a necessary program, or
 * install it, at any time. Without it, managers place these tasks on other nodes.
 */
import type { Clock, Millis } from '../../lib/clock.js';
import type { Log } from '../../lib/log.js';
import { SingleFlight } from '../../lib/single-flight.js';
import { pause } from '../pause.js';
import type { Applier } from './apply.js';
import { runs, type Commands } from './commands.js';
import { Complaint } from './complaint.js';
import type { Wireguard } from './wireguard.js';

const PERIOD: Millis = 30_000;

interface Program {
  argv: readonly [string, string];
  /** Debian package of the program. Set if networks do not work without it. */
  needs?: string;
}
const PROGRAMS: readonly Program[] = [
  { argv: ['nft', '--version'], needs: 'nftables' },
  { argv: ['ip', '-Version'], needs: 'iproute2' },
  { argv: ['sysctl', '--version'], needs: 'procps' },
  { argv: ['iptables', '--version'] },
  { argv: ['conntrack', '--version'] },
];

export interface AbilityOptions {
  commands: Commands;
  wireguard: Pick<Wireguard, 'lookAgain' | 'problem' | 'publicKey'>;
  applier: Pick<Applier, 'refusal' | 'retryRefused'>;
  /** Called when a result has changed, but not for the first one. */
  onChange: () => void;
  clock: Clock;
  log: Log;
}

export class Ability {
  readonly #options: AbilityOptions;
  /** Programs that do not run. */
  readonly #missing = new Set<Program>();
  readonly #ofNetworks: Complaint;
  readonly #ofEncrypted: Complaint;
  readonly #looks = new SingleFlight(() => this.#look());
  #known: string | undefined;

  constructor(options: AbilityOptions) {
    this.#options = options;
    this.#ofNetworks = new Complaint(options.log, 'no task in an overlay network can start here');
    this.#ofEncrypted = new Complaint(options.log, 'no task in an encrypted network can start here any more');
  }

  /** Why no task in an overlay network can start here; "" if tasks can. */
  get problem(): string {
    const missing = [...this.#missing].flatMap(({ argv: [name], needs }) =>
      needs === undefined ? [] : [`${name} does not run: install ${needs}`],
    );
    return missing.join('; ') || this.#options.applier.refusal;
  }

  look(): Promise<void> {
    return this.#looks.ask();
  }
  async #look(): Promise<void> {
    const { commands, wireguard, applier } = this.#options;
    const look = async (program: Program): Promise<void> => {
      const isThere = await runs(commands, program.argv);
      if (isThere === true) this.#missing.delete(program);
      else if (isThere === false) this.#missing.add(program);
    };
    await Promise.all([...PROGRAMS.map(look), applier.retryRefused(), wireguard.lookAgain()]);
    this.tell();
  }
  /** Call it when `wireguard` or `applier` may have a new result. Reports changes. */
  tell(): void {
    const { wireguard, applier, onChange } = this.#options;
    const missing = [...this.#missing].map(({ argv: [name] }) => name);
    const now = [...missing, applier.refusal, wireguard.publicKey, wireguard.problem].join('\n');
    if (now === this.#known) return;
    const isFirst = this.#known === undefined;
    this.#known = now;
    this.#ofNetworks.about(this.problem);
    if (wireguard.publicKey !== '') this.#ofEncrypted.about(wireguard.problem);
    if (!isFirst) onChange();
  }

  /** Checks periodically until `signal` is aborted. */
  async watch(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    while (!signal.aborted) {
      await pause(clock, PERIOD, signal);
      if (!signal.aborted) await this.look();
    }
  }
}
