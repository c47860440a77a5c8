/**
 * Checks whether tasks in overlay networks can start on this host. Administrators may remove or install a required
 * program or kernel module at any time. While one is missing, managers place these tasks on other nodes.
 */
import { adviseModules, adviseTool, type Tool } from '../../host/distributions.js';
import {
  adviseOnRefusal,
  buildTrialScript,
  ESSENTIAL_PARTS,
  readTrial,
  REFUSALS,
  TRIAL_COMMAND,
} from '../../host/network/trial.js';
import { BRIDGE_FILTER_MISSING, type Fault } from '../../model/node/faults.js';
import { pause, type Clock, type Millis } from '../../lib/clock.js';
import type { Log } from '../../lib/log.js';
import { SingleFlight } from '../../lib/single-flight.js';
import type { Applier } from './apply.js';
import { attempt, runs, type Commands } from './commands.js';
import { Complaint } from './complaint.js';
import type { Wireguard } from './wireguard.js';

const PERIOD: Millis = 30_000;

interface Program {
  argv: readonly [Tool, string];
  /** Set if networks do not work without this program. */
  isEssential?: true;
}
const PROGRAMS: readonly Program[] = [
  { argv: ['nft', '--version'], isEssential: true },
  { argv: ['ip', '-Version'], isEssential: true },
  { argv: ['sysctl', '--version'], isEssential: true },
  { argv: ['iptables', '--version'] },
  { argv: ['conntrack', '--version'] },
];

export interface AbilityOptions {
  commands: Commands;
  wireguard: Pick<Wireguard, 'lookAgain' | 'problem' | 'publicKey'>;
  applier: Pick<Applier, 'refusal' | 'forgetRefusal' | 'isWorking' | 'hasFailed'>;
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
  /** What the kernel has rejected in the last trial (see `runTrial`); "" for nothing. */
  #trialProblem = '';
  /** Why br_netfilter cannot be loaded; "" once it is loaded. Undefined: not known yet. */
  #bridgeFilterError: string | undefined;
  #known: string | undefined;

  constructor(options: AbilityOptions) {
    this.#options = options;
    this.#ofNetworks = new Complaint(options.log, 'no task in an overlay network can start here');
    this.#ofEncrypted = new Complaint(options.log, 'no task in an encrypted network can start here any more');
  }

  /** Why no task in an overlay network can start here; "" if tasks can. */
  get problem(): string {
    const { commands, applier } = this.#options;
    const missing = [...this.#missing].flatMap(({ argv: [name], isEssential }) =>
      isEssential ? [`${name} does not run: ${adviseTool(commands.packaging, name)}`] : [],
    );
    // A working network overrides a failed trial.
    return missing.join('; ') || (applier.isWorking ? '' : this.#trialProblem) || applier.refusal;
  }
  /**
   * A missing br_netfilter is reported as a fault, not as `problem`: tasks that use no virtual IP still work, so the
   * managers decide whether the node gets tasks.
   */
  get faults(): Fault[] {
    if (!this.#bridgeFilterError) return [];
    const text = 'virtual addresses do not work there, because the kernel lacks the module br_netfilter';
    const advice = `To fix it: ${adviseModules(this.#options.commands.packaging)}`;
    return [{ code: BRIDGE_FILTER_MISSING, text, detail: this.#bridgeFilterError, advice }];
  }

  /**
   * Tries to create the rules and devices of a network in a scratch namespace. Only an actual rejection counts against
   * the host, not a trial that cannot run.
   */
  async tryNetworks(): Promise<void> {
    const { commands, applier } = this.#options;
    await attempt([], async () => {
      const { stdout } = await commands.run(TRIAL_COMMAND, buildTrialScript(ESSENTIAL_PARTS));
      const refusals = ESSENTIAL_PARTS.flatMap((part) => {
        const { verdict, detail } = readTrial(stdout, part);
        return verdict === 'refused' ? [`${REFUSALS[part]}: ${detail}`] : [];
      });
      this.#trialProblem =
        refusals.length > 0
          ? `${refusals.join('; ')} (to fix it: ${adviseOnRefusal(refusals.join(), commands.packaging)})`
          : '';
      applier.forgetRefusal();
    });
    this.tell();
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
    await Promise.all([...PROGRAMS.map(look), this.#loadBridgeFilter(), wireguard.lookAgain()]);
    if (applier.isWorking) this.#trialProblem = '';
    else if (this.#trialProblem !== '' || applier.hasFailed) await this.tryNetworks();
    this.tell();
  }
  async #loadBridgeFilter(): Promise<void> {
    if (this.#bridgeFilterError === '') return;
    const { commands } = this.#options;
    await attempt([], async () => {
      const isLoaded = (await commands.run(['sysctl', '-n', 'net.bridge.bridge-nf-call-iptables'])).code === 0;
      if (!isLoaded && (await runs(commands, ['sysctl', '--version'])) !== true) return;
      const loading = isLoaded ? undefined : await commands.run(['modprobe', 'br_netfilter']);
      this.#bridgeFilterError = loading?.code ? loading.stderr.trim() || `exit code ${loading.code}` : '';
    });
  }
  /** Call it when `wireguard` or `applier` may have a new result. Reports changes. */
  tell(): void {
    const { wireguard, onChange } = this.#options;
    const missing = [...this.#missing].map(({ argv: [name] }) => name);
    const now = [...missing, this.problem, this.#bridgeFilterError ?? '', wireguard.publicKey, wireguard.problem].join(
      '\n',
    );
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
