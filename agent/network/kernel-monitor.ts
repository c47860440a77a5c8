/**
 * Follows the kernel's notifications about changes in this host's networks, with `nft monitor` and `ip monitor`. That
 * needs no CPU time while nothing changes, whereas reading the state starts a dozen programs.
 */
import { Backoff } from '../../lib/backoff.js';
import { pause, type Clock, type Millis } from '../../lib/clock.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import { runIfInstalled, type CommandRunner } from './commands.js';
import { DedupedWarning } from './deduped-warning.js';
import { mayHaveOurRules } from './firewall.js';
import { isOwnDevice } from '../../host/network/device-names.js';
import { isDynamicChain, SWARM_TABLE } from '../../host/network/table.js';

/**
 * What a line of a monitor program means. `loss`: some of swarmd's firewall rules may be gone, as after a reload of the
 * firewall, and published ports do not work until they are back. `change`: any other relevant change.
 */
type EventKind = 'loss' | 'change' | 'nothing';

interface MonitorProgram {
  argv: readonly string[];
  classify: (line: string) => EventKind;
  /** The warning that is logged when the program does not run. */
  failureMessage: string;
}

const MONITORS: readonly MonitorProgram[] = [
  {
    // Newer versions of nft cannot be asked for deletions alone. If it also prints the elements of sets, it can crash.
    argv: ['nft', 'monitor', 'rules'],
    classify: (line) => (mayMeanLostRules(line) ? 'loss' : 'change'),
    failureMessage: 'cannot watch the firewall: only the regular checks find deleted rules',
  },
  {
    argv: ['ip', '-oneline', 'monitor', 'label', 'link', 'address', 'route', 'rule', 'neigh', 'netconf'],
    classify: (line) => (isIrrelevantNeighbour(line) ? 'nothing' : 'change'),
    failureMessage: 'cannot watch the devices: checking them more often',
  },
];
/**
 * nft keeps about 300 bytes for each element that is added to any set while it runs, so the monitors are restarted
 * regularly.
 */
const MONITOR_LIFETIME: Millis = 600_000;
const RESTART_BACKOFF: { first: Millis; most: Millis } = { first: 1_000, most: 60_000 };

export interface KernelMonitorOptions {
  commands: CommandRunner;
  clock: Clock;
  random: Random;
  log: Log;
  /** Called when rules of ours may be gone, often many times for one change. */
  onRulesLost: () => void;
  /** Called when an IPv4 route was added or deleted. */
  onRoute: () => void;
}

export class KernelMonitor {
  readonly #options: KernelMonitorOptions;
  readonly #running = new Set<MonitorProgram>();
  #hasChanged = true;
  /** Whether the host may use iptables-legacy, about whose rules the kernel sends no notifications. */
  #mayUseLegacyIptables = true;

  constructor(options: KernelMonitorOptions) {
    this.#options = options;
  }

  /**
   * Whether the host's networks may have changed since the last call: the kernel has reported a change, or a change
   * could have gone unreported.
   */
  consumeChange(): boolean {
    const hasChanged = this.#hasChanged;
    this.#hasChanged = this.#running.size < MONITORS.length;
    return hasChanged || this.#hasChanged || this.#mayUseLegacyIptables;
  }

  /**
   * Runs the monitor programs until `signal` is aborted. Does nothing on a simulated host, which lacks
   * `commands.follow`.
   */
  async watch(signal: AbortSignal): Promise<void> {
    if (!this.#options.commands.follow) return;
    await Promise.all([this.#detectLegacyIptables(), ...MONITORS.map((monitor) => this.#keepRunning(monitor, signal))]);
  }

  async #detectLegacyIptables(): Promise<void> {
    this.#mayUseLegacyIptables = await runIfInstalled(this.#options.commands, ['iptables', '--version']).then(
      (version) => version !== undefined && !version.includes('nf_tables'),
      () => true,
    );
  }

  async #keepRunning(monitor: MonitorProgram, signal: AbortSignal): Promise<void> {
    const { commands, clock, random, log, onRulesLost, onRoute } = this.#options;
    const backoff = new Backoff({ ...RESTART_BACKOFF, random });
    const warning = new DedupedWarning(log, monitor.failureMessage);
    const onLine = (line: string): void => {
      const kind = monitor.classify(line);
      this.#hasChanged ||= kind !== 'nothing';
      if (kind === 'loss') onRulesLost();
      if (/^\[ROUTE\](Deleted )?\d+\./.test(line)) onRoute();
    };
    while (commands.follow && !signal.aborted) {
      const monitorProcess = new AbortController();
      const end = (): void => monitorProcess.abort();
      const cancel = clock.after(MONITOR_LIFETIME, end);
      signal.addEventListener('abort', end);
      this.#running.add(monitor);
      const reason = await commands.follow(monitor.argv, onLine, monitorProcess.signal);
      this.#running.delete(monitor);
      this.#hasChanged = true;
      signal.removeEventListener('abort', end);
      cancel();
      if (monitorProcess.signal.aborted) backoff.reset();
      else {
        warning.update(reason);
        await pause(clock, backoff.next(), signal);
      }
    }
  }
}

/**
 * Whether a line such as "delete rule inet swarm pre handle 70" may mean that swarmd's rules are gone. Deleted chains
 * and tables are covered too, since the kernel reports each of their rules. Two routine deletions do not count: in the
 * chains that choose a backend, which swarmd itself adds and removes (`isDynamicChain`), and of the rules that the
 * engine removes with each container.
 */
function mayMeanLostRules(line: string): boolean {
  const [, table, chain] = /^delete rule (\S+ \S+) (\S+)/.exec(line) ?? [];
  if (chain === undefined) return line.includes('lost some netlink events');
  return table === SWARM_TABLE ? !isDynamicChain(chain) : mayHaveOurRules(chain);
}

/**
 * Checks a line such as "[NEIGH]10.0.0.3 dev eth0 lladdr 02:00:00:00:00:01 STALE". Dynamic neighbours, and those of
 * other programs' devices, change all the time.
 */
function isIrrelevantNeighbour(line: string): boolean {
  const [, device] = /^\[NEIGH\].*\bdev (\S+)/.exec(line) ?? [];
  return device !== undefined && (!isOwnDevice(device) || /\b(REACHABLE|STALE|DELAY|PROBE)\b/.test(line));
}
