/**
 * Checks whether tasks in overlay networks can start on this host. Administrators may remove or install a required
 * program or kernel module at any time. While one is missing, managers place these tasks on other nodes.
 *
 * A "trial" tests the kernel by creating the rules and devices of a network in a scratch namespace. The applier is the
 * component that sets up the real networks, and its `tableError` says why the kernel has rejected our nftables table.
 */
import { adviseModules, adviseTool, type Tool } from '../../host/distributions.js';
import {
  adviseOnRefusal,
  buildTrialScript,
  ESSENTIAL_PARTS,
  parseTrialResult,
  REJECTION_MESSAGES,
  TRIAL_COMMAND,
} from '../../host/network/trial.js';
import { BRIDGE_FILTER_MISSING, type KnownNodeFault } from '../../model/node/faults.js';
import { pause, type Clock, type Millis } from '../../lib/clock.js';
import type { Log } from '../../lib/log.js';
import { SingleFlight } from '../../lib/single-flight.js';
import type { NetworkApplier } from './applier.js';
import { collectError, canRun, type CommandRunner } from './commands.js';
import { DedupedWarning } from './deduped-warning.js';
import type { WireguardDevice } from './wireguard.js';

const CHECK_INTERVAL: Millis = 30_000;

interface RequiredProgram {
  argv: readonly [Tool, string];
  /** Set if networks do not work without this program. */
  isEssential?: true;
}
const PROGRAMS: readonly RequiredProgram[] = [
  { argv: ['nft', '--version'], isEssential: true },
  { argv: ['ip', '-Version'], isEssential: true },
  { argv: ['sysctl', '--version'], isEssential: true },
  { argv: ['iptables', '--version'] },
  { argv: ['conntrack', '--version'] },
];

export interface NetworkCapabilityOptions {
  commands: CommandRunner;
  wireguard: Pick<WireguardDevice, 'recheck' | 'problem' | 'publicKey'>;
  applier: Pick<NetworkApplier, 'tableError' | 'clearTableError' | 'isWorking' | 'hasFailed'>;
  /** Called when a result has changed, but not for the first one. */
  onChange: () => void;
  clock: Clock;
  log: Log;
}

export class NetworkCapabilityChecker {
  readonly #options: NetworkCapabilityOptions;
  /** Programs that do not run. */
  readonly #missingPrograms = new Set<RequiredProgram>();
  readonly #networkWarning: DedupedWarning;
  readonly #encryptionWarning: DedupedWarning;
  readonly #checks = new SingleFlight(() => this.#check());
  /** What the kernel has rejected in the last trial (see `runTrial`); "" for nothing. */
  #trialProblem = '';
  /** Why br_netfilter cannot be loaded; "" once it is loaded. Undefined: not known yet. */
  #bridgeFilterError: string | undefined;
  #lastReported: string | undefined;

  constructor(options: NetworkCapabilityOptions) {
    this.#options = options;
    this.#networkWarning = new DedupedWarning(options.log, 'no task in an overlay network can start here');
    this.#encryptionWarning = new DedupedWarning(
      options.log,
      'no task in an encrypted network can start here any more',
    );
  }

  /** Why no task in an overlay network can start here; "" if tasks can. */
  get problem(): string {
    const { commands, applier } = this.#options;
    const missing = [...this.#missingPrograms].flatMap(({ argv: [name], isEssential }) =>
      isEssential ? [`${name} does not run: ${adviseTool(commands.packaging, name)}`] : [],
    );
    // If real networks work on this host, a failed trial is ignored.
    return missing.join('; ') || (applier.isWorking ? '' : this.#trialProblem) || applier.tableError;
  }
  /**
   * Reports a missing br_netfilter module to the managers as a node fault, which lets them decide whether the node
   * still gets tasks. It is not part of `problem`, because that would keep away all tasks in overlay networks, although
   * those that use no virtual IP still work.
   */
  get faults(): KnownNodeFault[] {
    if (!this.#bridgeFilterError) return [];
    const text = 'virtual addresses do not work there, because the kernel lacks the module br_netfilter';
    const advice = `To fix it: ${adviseModules(this.#options.commands.packaging)}`;
    return [{ code: BRIDGE_FILTER_MISSING, text, detail: this.#bridgeFilterError, advice }];
  }

  /**
   * Runs a trial of the two parts that every overlay network needs (ESSENTIAL_PARTS): its rules and its devices. Only a
   * rejection by the kernel counts against the host. If the trial itself cannot run, the error is ignored.
   */
  async runTrial(): Promise<void> {
    const { commands, applier } = this.#options;
    await collectError([], async () => {
      const { stdout } = await commands.run(TRIAL_COMMAND, buildTrialScript(ESSENTIAL_PARTS));
      const refusals = ESSENTIAL_PARTS.flatMap((part) => {
        const { verdict, detail } = parseTrialResult(stdout, part);
        return verdict === 'refused' ? [`${REJECTION_MESSAGES[part]}: ${detail}`] : [];
      });
      this.#trialProblem =
        refusals.length > 0
          ? `${refusals.join('; ')} (to fix it: ${adviseOnRefusal(refusals.join(), commands.packaging)})`
          : '';
      applier.clearTableError();
    });
    this.reportChanges();
  }

  check(): Promise<void> {
    return this.#checks.request();
  }
  async #check(): Promise<void> {
    const { commands, wireguard, applier } = this.#options;
    const checkProgram = async (program: RequiredProgram): Promise<void> => {
      const isRunnable = await canRun(commands, program.argv);
      if (isRunnable === true) this.#missingPrograms.delete(program);
      else if (isRunnable === false) this.#missingPrograms.add(program);
    };
    await Promise.all([...PROGRAMS.map(checkProgram), this.#loadBridgeFilter(), wireguard.recheck()]);
    if (applier.isWorking) this.#trialProblem = '';
    else if (this.#trialProblem !== '' || applier.hasFailed) await this.runTrial();
    this.reportChanges();
  }
  /** Loads the kernel module br_netfilter if it is not loaded yet, and records the error if that fails. */
  async #loadBridgeFilter(): Promise<void> {
    if (this.#bridgeFilterError === '') return;
    const { commands } = this.#options;
    await collectError([], async () => {
      const isLoaded = (await commands.run(['sysctl', '-n', 'net.bridge.bridge-nf-call-iptables'])).code === 0;
      if (!isLoaded && (await canRun(commands, ['sysctl', '--version'])) !== true) return;
      const loading = isLoaded ? undefined : await commands.run(['modprobe', 'br_netfilter']);
      this.#bridgeFilterError = loading?.code ? loading.stderr.trim() || `exit code ${loading.code}` : '';
    });
  }
  /** Call it when `wireguard` or `applier` may have a new result. Reports changes. */
  reportChanges(): void {
    const { wireguard, onChange } = this.#options;
    const missing = [...this.#missingPrograms].map(({ argv: [name] }) => name);
    const summary = [
      ...missing,
      this.problem,
      this.#bridgeFilterError ?? '',
      wireguard.publicKey,
      wireguard.problem,
    ].join('\n');
    if (summary === this.#lastReported) return;
    const isFirst = this.#lastReported === undefined;
    this.#lastReported = summary;
    this.#networkWarning.update(this.problem);
    if (wireguard.publicKey !== '') this.#encryptionWarning.update(wireguard.problem);
    if (!isFirst) onChange();
  }

  /** Checks periodically until `signal` is aborted. */
  async watch(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    while (!signal.aborted) {
      await pause(clock, CHECK_INTERVAL, signal);
      if (!signal.aborted) await this.check();
    }
  }
}
